// The errors of a withheld answer, and of a client's min_confidence. Pure, thread-safe.
#pragma once

#include <functional>
#include <string>

#include "node/questions/report/json.h"
#include "node/questions/report/round_report.h"

namespace decentd {

// Turns a member's name into the name that the reader knows.
using MemberLabel = std::function<std::string(const std::string&)>;

// The round whose id shows why the answer is withheld. A second pass can lower the level of an
// answer that its own round would deliver. REQUIRES: the delivery has the ending kLowConfidence.
RoundId RoundOfRefusal(const RoundReport& report);

// The cause, the `advice`, the judges' objections and the different results. Members' words are
// quoted, and come last, because clients cut a long message.
// REQUIRES: the delivery has the ending kLowConfidence.
std::string LowConfidenceError(const RoundReport& report, const std::string& advice,
                               const MemberLabel& label = std::identity());

}  // namespace decentd
