// decentctl explain
#pragma once

#include <string>

#include "tools/decentctl/asking/stored_round.h"
#include "tools/decentctl/base/online_setup.h"

namespace decentd {

struct ExplainOptions : OnlineOptions {
  std::string id = kLastRound, answer;
  bool details = false;
};
ExitCode ExplainRound(const Context& context, const ExplainOptions& options,
                      const OnlineSetup& setup);

void AddExplainCommand(CLI::App& app, Context& context);

}  // namespace decentd
