// The judges' findings about an answer or a checked text, as entries of a summary.
#pragma once

#include <string>
#include <vector>

#include "node/questions/report/round_report.h"
#include "node/questions/report/summary.h"
#include "tools/decentctl/base/screen.h"
#include "tools/decentctl/view/member_names.h"
#include "tools/decentctl/view/summary_layout.h"

namespace decentd {

// gpt-5, 10/20: It locks the table. The result is untrusted.
std::string RemarkWords(const JudgeRemark& remark, const MemberNames& names);

// The lowest objections, of more judges than can be faulty, and the best other results. The last
// entry counts all others. Empty for a round that has neither an answer nor a checked text.
std::vector<SummaryEntry> BriefFindings(const RoundReport& report);

// The same findings for a report, with all results and with whole reasons.
std::string RemarksBelow(const RoundReport& report, const Screen& screen);

// The line above an answer whose level is low or rejected, and an empty one.
std::string WarningAbove(const RoundReport& report, const Screen& screen);

}  // namespace decentd
