// The warnings and results in the output for a pipe, whose words are stable. A terminal gets the
// summary instead.
#pragma once

#include <string>
#include <vector>

#include "node/report/disagreement.h"
#include "node/report/round_report.h"
#include "tools/decentctl/view/member_names.h"

namespace decentd {

// The result in a few words. Empty for a long text without a claim.
std::string PositionOf(const HeldResult& result);
// One line. Example: "- gpt-5, qwen3: 1648".
std::string DescribePosition(const HeldResult& result, const MemberNames& names);

// One printable line for each judge that objects, and one for the differing fields of JSON.
std::vector<std::string> ObjectionLines(const RoundReport& report, const MemberNames& names);

// What a reader must know before the answer: a level of low or rejected, and each objection. The
// first line is the heading. Empty for other answers.
std::vector<std::string> WarningLines(const RoundReport& report);

}  // namespace decentd
