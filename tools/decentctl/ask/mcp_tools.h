// The tools of `decentctl mcp`. Thread-safe.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "nlohmann/json.hpp"
#include "node/core/message.h"
#include "node/questions/client/client.h"
#include "tools/decentctl/base/online_setup.h"

namespace decentd {

struct McpOptions : OnlineOptions {
  // An agent can send only files in these folders, because a text that it reads can mislead it.
  std::vector<std::string> folders;
  std::vector<std::string> members;  // of the flag, from which `member_limit` follows
};

// The list for tools/list.
nlohmann::ordered_json McpTools();

// The caller's part in a call. Its deadline is the default of --timeout.
struct McpCall {
  nlohmann::ordered_json tool;  // an element of McpTools
  nlohmann::ordered_json arguments;
  std::function<void(const RoundId&)> on_round = [](const RoundId&) {};  // as in Waiting
  std::function<bool()> cancels = [] { return false; };
};

// The result of tools/call, when the round has ended. Wrong arguments give a result with `isError`,
// so that the calling model can correct them. `client`: in place of that of the options' nodes.
nlohmann::ordered_json CallMcpTool(const McpOptions& options, const Invocation& invocation,
                                   McpCall call, Client* client = nullptr);

}  // namespace decentd
