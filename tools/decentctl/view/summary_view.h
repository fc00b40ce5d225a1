// The summary of an answer on a terminal. The first two columns belong to decentctl, so a judge's
// reason cannot imitate the entry of another judge.
#pragma once

#include <string>
#include <string_view>

#include "node/report/round_report.h"
#include "node/report/summary.h"
#include "tools/decentctl/view/member_names.h"
#include "tools/decentctl/view/screen.h"

namespace decentd {

// One entry of limited height. `mark` has one column. `words` can be untrusted.
std::string RemarkEntry(const std::string& mark, const std::string& words, const Screen& screen);

// gpt-5 on this answer (10 of 20): It locks the table. The result is untrusted.
std::string RemarkOn(std::string_view subject, const JudgeRemark& remark, const MemberNames& names,
                     bool is_overall = false);

// The line above an answer whose level is low or rejected, and an empty one. Empty for a pipe.
std::string WarningAbove(const RoundReport& report, const Screen& screen);

// The objections with the other judges' scores, or a judge's reason for a long answer. Empty for a
// pipe. For a check, these are its findings, which a pipe also receives.
std::string RemarksBelow(const RoundReport& report, const Screen& screen);

// The other results, shortened until they fit on one screen with the lines `beside` them.
std::string OtherResultsBelow(const RoundReport& report, const Screen& screen,
                              std::string_view beside);

}  // namespace decentd
