// The tools of `decentctl mcp`. Thread-safe.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "nlohmann/json.hpp"
#include "node/core/message.h"
#include "tools/decentctl/base/online_setup.h"

namespace decentd {

struct McpOptions : OnlineOptions {
  // An agent can send only files in these folders, because a text that it reads can mislead it.
  std::vector<std::string> folders;
  std::vector<std::string> members;  // of the flag, from which `member_limit` follows
};

// The list for tools/list.
nlohmann::ordered_json McpTools();

// The result of tools/call, when the round has ended. Wrong arguments give a result with `isError`,
// so that the calling model can correct them. `tool`: an element of McpTools. `on_round`: as in
// AskOptions.
nlohmann::ordered_json CallMcpTool(const McpOptions& online, const Invocation& invocation,
                                   const nlohmann::ordered_json& tool,
                                   nlohmann::ordered_json arguments,
                                   std::function<void(const RoundId&)> on_round);

}  // namespace decentd
