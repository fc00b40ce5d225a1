// Protects a roster file that a node or a client uses. After a change of this file alone, the
// council would reject the client's questions, and the node would leave it at its next start.
#pragma once

#include <string>

#include "absl/status/status.h"

namespace decentd {

// The roster file of the client that commands use by default. Empty if there is none.
std::string DefaultClientsRoster();

// The step that replaces a change of the file.
struct OtherStep {
  std::string proposal{};  // options of `roster propose`
  std::string up{};        // options of `up`
};

// FAILED_PRECONDITION, with the step that works there, if the file belongs to the default client,
// or to a node or client in the file's folder or in the current one.
absl::Status CheckRosterNotInUse(const std::string& file, const OtherStep& step);

}  // namespace decentd
