// The result of `ask` for a person: a warning if needed, the answer, and its summary. A check
// has only its findings.
#pragma once

#include <string>
#include <vector>

#include "node/report/round_report.h"
#include "tools/decentctl/base/invocation.h"
#include "tools/decentctl/view/screen.h"

namespace decentd {

// Safe to print on a terminal. Outside a frame, members' texts never begin in the first column.
// `more`: the command or flag that shows the judges' reasons. `has_text`: as for DescribeAnswers.
std::string ShortReport(const RoundReport& report, const Screen& screen, std::string more,
                        const Invocation& invocation, bool has_text = false);
// Only the line below the answer, the missing members, and the objections.
std::string ReportFooter(const RoundReport& report, const Screen& screen);
// Only the warnings of that footer which a board lacks, such as the errors of members.
std::string WarningsOfRound(const RoundReport& report, const Screen& screen);
// Only that line and the missing members. `outcome` replaces the winner and the level.
// REQUIRES: `outcome` is printable, and has an element.
std::string FooterWithOutcome(const RoundReport& report, const Screen& screen,
                              std::vector<std::string> outcome);

}  // namespace decentd
