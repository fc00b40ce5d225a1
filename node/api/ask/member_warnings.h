// The entries of a reply's field `warnings` about members that fail, or whose answers are too long.
// A member that still retries has signed nothing, so only the node's status has its error.
#pragma once

#include <string>

#include "node/api/round_result.h"
#include "node/council/council.h"
#include "node/proof/verify.h"
#include "node/questions/report/json.h"

namespace decentd {

// One entry for each member that the round has not waited for, and that reports an error. Also one
// for each asked member whose budget has cut or delayed its latest call.
Json MemberWarnings(const NodeStatus& status, const CheckedBundle& proof);
// The same for all members of a running round.
Json MemberWarnings(const NodeStatus& status, const RoundSummary& round);
// The cause of each judge's abstention, or else the error that its node now reports.
JudgeErrors ErrorsOfJudges(const NodeStatus& status, const CheckedBundle& proof);

// The messages, each behind "; ", for the end of an error's message.
std::string MemberErrorsInWords(const Json& warnings);

}  // namespace decentd
