// The confidence of an answer for people on a terminal.
#pragma once

#include <string>
#include <vector>

#include "node/report/disagreement.h"
#include "node/report/round_report.h"
#include "tools/decentctl/view/member_names.h"
#include "tools/decentctl/view/screen.h"

namespace decentd {

// The winner's result, and those that contradict it. Empty if none does, as with essays and
// greetings. After a merge, these are results of the first pass.
std::vector<HeldResult> DisputedResults(const RoundReport& report);

// The result in a few words. Empty for a long text without a claim.
std::string PositionOf(const HeldResult& result);
// One line. Example: "- gpt-5, qwen3: 1648".
std::string DescribePosition(const HeldResult& result, const MemberNames& names);

// One printable line for each judge that objects.
std::vector<std::string> ObjectionLines(const RoundReport& report, const MemberNames& names);

// What a reader must know before the answer: a level of low or rejected, and each objection. The
// first line is the heading. Empty for other answers.
std::vector<std::string> WarningLines(const RoundReport& report);
// These lines, and an empty one. Empty for a pipe.
std::string WarningAbove(const RoundReport& report, const Screen& screen);

// Example: medium confidence: 2 of 3 agree on "yes". Empty without a level.
std::string LevelInWords(const RoundReport& report);

}  // namespace decentd
