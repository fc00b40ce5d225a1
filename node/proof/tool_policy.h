// The requirements for the calls of tools, as requests, API keys and nodes name them. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "node/core/message.h"

namespace decentd {

// In names of tools, '*' stands for any characters.
struct ToolPolicy {
  std::vector<std::string> require_agreed{};  // "pay"
  std::vector<std::string>
      prose_arguments{};                     // "pay.memo": equal calls may differ in this argument
  std::vector<std::string> always_judged{};  // "shell": equal calls still need judges
  std::vector<std::string> guard{};          // "shell": one objection holds a call
};

// Whether the entry has the signs of a regular expression, a list, or a rule such as shell(rm:*).
bool IsOtherSyntax(std::string_view pattern);

// INVALID_ARGUMENT names the first entry with a wrong form.
absl::Status CheckToolPolicy(const ToolPolicy& policy);

// The same, and each entry without '*' must name one of these tools. A misspelt name would
// otherwise leave its tool without protection.
absl::Status CheckToolPolicy(const ToolPolicy& policy, const std::vector<std::string>& tools);

// Adds the policy to the tools. If it requires a tool, only the prose arguments that it names
// itself remain. No policy can therefore weaken the requirement of another one. `guard`: the
// guard of the tools that the policy names, unless they have a stricter one.
void ApplyToolPolicy(const ToolPolicy& policy, ToolOffer& offer, Guard guard = Guard::kAllJudges);

}  // namespace decentd
