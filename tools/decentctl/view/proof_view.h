// The short report of a verified round, for `verify` and `rounds show`. Safe to print.
#pragma once

#include <cstddef>
#include <string>

#include "node/questions/report/round_report.h"
#include "tools/decentctl/base/screen.h"

namespace decentd {

// "Valid: 4 of 4 nodes of your council signed this." It begins with "Valid" only if
// `authenticated`, and never for the roster of a local round.
std::string SignaturesInWords(size_t signers, const Roster& roster, bool authenticated,
                              const Screen& screen);

// That line, and all messages and options of the question.
std::string DescribeSignedQuestion(const RoundReport& report, const Screen& screen);

// Whether the round has an answer to show: no review, no check, and nothing that it withholds.
bool HasShownAnswer(const RoundReport& report);

// The delivered answer with its author and confidence, or else why there is none. Each doubt and
// each warning follows. `details` has DescribeRound instead. `has_text`: the caller prints the
// answer.
std::string DescribeSignedResult(const RoundReport& report, const Screen& screen, bool details,
                                 bool has_text = false);

}  // namespace decentd
