// Removes the user's stored conversations that a deletion concerns.
#pragma once

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "node/council/deletion.h"

namespace decentd {

// Clears each file, of any council, that has one of these rounds or the text. The text can be
// empty.
absl::Status ClearDeletedConversations(const std::vector<SelectedRound>& rounds,
                                       const std::string& containing);

}  // namespace decentd
