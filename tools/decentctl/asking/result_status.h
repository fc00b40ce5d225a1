// The exit status of a question that has a result, so that it serves as a gate.
#pragma once

#include <optional>
#include <string>

#include "node/questions/report/round_report.h"
#include "tools/decentctl/base/reporter.h"

namespace decentd {

// The conditions that a command sets for its success.
struct Gates {
  std::optional<double> min_score{};
  std::string fail_on{};  // of a check
};

// Reports the cause of a failure. `shows_withheld`: the user has read a withheld answer, and the
// judges' reasons below it.
ExitCode ExitCodeFor(const Reporter& reporter, const RoundReport& report, const Gates& gates,
                     bool shows_withheld = false);

// The command that shows this round of the same council.
std::string ExplainCommand(const RoundReport& report, const Invocation& invocation);

}  // namespace decentd
