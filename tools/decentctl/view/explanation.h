// Describes why the winner of a round won. The texts are safe to print on a terminal.
// REQUIRES of all functions: the round is decided.
#pragma once

#include <string>

#include "nlohmann/json.hpp"
#include "node/proof/objections.h"
#include "node/questions/report/round_report.h"
#include "tools/decentctl/base/invocation.h"
#include "tools/decentctl/view/member_names.h"

namespace decentd {

// The calls of an answer, or else the beginning of its text, on one line.
std::string ExcerptOf(Answer answer);
std::string DescribeObjection(const JudgeObjection& objection, const MemberNames& names);

// The level of the winner's tool calls. If they are withheld, also the cause and all proposals.
// Empty without calls.
std::string DescribeAssurance(const RoundReport& report, const Screen& screen);

// Each result with its members, and why it lost. Empty if the members agree.
std::string DescribeResults(const RoundReport& report, const Screen& screen);

// Why programs do not receive the answer. Empty if they do.
std::string DescribeVeto(const RoundReport& report, const Screen& screen);

// The level with its sentence. Empty without a level, as in a failed round.
std::string DescribeConfidence(const RoundReport& report, const Screen& screen);

// Each answer with the cause of its rank and the judges' reasons. Without a board, also the
// supporters and dissenters. `explain`: the command that shows an answer whole. With it, a
// council's long texts are omitted.
std::string DescribeReasons(const RoundReport& report, const Screen& screen,
                            const Invocation& invocation, const std::string& explain = "");

// The scoreboard, the confidence and the number of objections. Empty without a board.
std::string DescribeDecision(const RoundReport& report, const Screen& screen);

// For each answer, best first: each judge's scores by criterion, and their geometric median. Empty
// under other rules than geometric_median, and for any round without scores.
nlohmann::ordered_json CriteriaAsJson(const RoundReport& report);

// The answers of a failed round, for which the user has paid.
std::string UnjudgedAnswers(const RoundReport& report, const Screen& screen);

}  // namespace decentd
