// The summary of a round for a person, and the warnings that stand beside it.
#pragma once

#include <string>
#include <vector>

#include "node/questions/report/round_report.h"
#include "tools/decentctl/base/invocation.h"
#include "tools/decentctl/base/screen.h"
#include "tools/decentctl/view/summary_layout.h"

namespace decentd {

// The outcome, the brief findings, and the commands that show and revise the round.
Summary SummaryOfRound(const RoundReport& report, const Screen& screen,
                       const Invocation& invocation);

// The facts that end the first line of each summary, such as the cost.
std::vector<std::string> AccountOf(const RoundReport& report);

// Printable lines about cuts, failing members, and the limits of the level.
// `with_absent`: also the members that are missing without an error.
std::vector<std::string> WarningsOf(const RoundReport& report, bool with_absent);

// For a report: these warnings.
std::string WarningsOfRound(const RoundReport& report, const Screen& screen);
// For a report without a board: the outcome, the warnings, and the whole findings.
std::string ReportFooter(const RoundReport& report, const Screen& screen);

}  // namespace decentd
