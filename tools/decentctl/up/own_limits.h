// A node's default limits protect it from the clients of other people. The only client of `up` is
// its owner, who asks thousands of questions with `decentctl batch`. Pure.
#pragma once

#include <string>

#include "absl/status/statusor.h"

namespace decentd::up {

// Adds the higher limits that a node.yaml does not set. `file` is the name in errors.
absl::StatusOr<std::string> WithOwnLimits(std::string text, const std::string& file);

}  // namespace decentd::up
