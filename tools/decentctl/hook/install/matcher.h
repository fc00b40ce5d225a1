// Checks the expression by which an agent selects the tools for a hook. The agents accept any text
// silently, and then never start the hook. Pure.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/decentctl/hook/event.h"

namespace decentd::hook {

// INVALID_ARGUMENT if it matches no tool. Otherwise the listed names that are unknown: each one is
// a mistake, or a tool of a newer version.
absl::StatusOr<std::vector<std::string>> CheckMatcher(const std::string& matcher, Agent agent);

}  // namespace decentd::hook
