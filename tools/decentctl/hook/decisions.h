// Finds the user's decisions in the results of calls: approved plans, answers to questions, and
// reasons for a rejection. A tool can print any text, so these functions also check which tool was
// called, and the members that only the agent's program writes. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "nlohmann/json.hpp"
#include "tools/decentctl/hook/transcript/entry.h"

namespace decentd::hook {

struct RecordedCall {
  std::string tool{};  // empty if the call is unknown
  nlohmann::json input{};
};

// `line` contains `result`. Empty for an ordinary result.
std::vector<Entry> ClaudeDecisions(const RecordedCall& call, const nlohmann::json& line,
                                   const Entry& result);
std::vector<Entry> CodexDecisions(const RecordedCall& call, const Entry& result);

// The entries for the body of a command or skill that the user has named.
std::vector<Entry> ApprovedCommand(std::string_view body);

}  // namespace decentd::hook
