// Tells an answer that differs from the winner from one that the round could not compare with it.
// Both are outside the winner's support, but only the first is a disagreement. Pure.
#pragma once

#include <cstddef>
#include <vector>

#include "node/proof/verify.h"

namespace decentd {

// The texts outside the winner's support that can still have its result: most sheets that compare
// the two note one result, or no sheet compares them. An older roster ignores the sheets of
// separate evaluators, and any round can lack sheets. Ascending positions in the input.
// Empty without judges that read, because the level then has a basis of its own.
// REQUIRES: a decided round.
std::vector<size_t> UncomparedAnswers(const CheckedBundle& proof);

}  // namespace decentd
