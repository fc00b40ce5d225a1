// The words of `status`, `doctor` and `members` about the council's last rounds. They state a count
// and accuse nobody, because a faulty member can get an honest one outvoted.
#pragma once

#include <string>

#include "node/council/council.h"
#include "tools/decentctl/base/invocation.h"

namespace decentd {

// "was outvoted in 16 of its last 20 compared rounds"
std::string OutvotedInWords(const RecentComparisons& recent);
// The command that shows the last of these rounds, or all members if the node does not name it.
std::string CommandForOutvoted(const RecentComparisons& recent, const Invocation& invocation);
// "11 of the last 20 answers were withheld"
std::string WithheldInWords(const RecentAnswers& recent);

}  // namespace decentd
