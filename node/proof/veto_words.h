// The cause of a round's veto or rejection, for errors and reports. Pure.
#pragma once

#include <string>

#include "node/proof/verify.h"

namespace decentd {

// A sentence that begins in lower case, without words of a member. Empty without a veto.
std::string WhyVetoed(const CheckedBundle& proof);

// Example: "the judges are split, 2 against 2". Empty unless the judges that have read the winner
// reject it, although at least as many accept it. REQUIRES: the round is decided.
std::string SplitOfJudges(const CheckedBundle& proof);

}  // namespace decentd
