// Reads the conversations of `ask` in the forms of earlier releases.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "crypto/signer.h"
#include "node/core/message.h"
#include "tools/decentctl/base/online_setup.h"

namespace decentd {

// Up to release 0.12, each place had a record or marks of its last question. Returns the round of
// this question, if its answer is not stored.
std::optional<RoundId> OpenRoundOfMarks(const std::string& stem);
void RemoveMarks(const std::string& stem);

// Up to release 0.5, a council had a single conversation, beside the present folders of councils.
// Moves it to the latest place in `folder`.
void AdoptSingleConversation(const std::filesystem::path& folder, const PublicKey& client,
                             const OnlineSetup& setup);

}  // namespace decentd
