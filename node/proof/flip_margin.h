// The value `flip_margin` of reports, which programs of release 31b3fe3 read. Pure, thread-safe.
#pragma once

#include <cstddef>
#include <optional>

#include "node/proof/verify.h"

namespace decentd {

// The number of score sheets that must give 0 to the winner of `result` and full points to a rival,
// so that the rival ranks higher. One more than all sheets if no rival can. The sheets that favour
// the winner most change first. No value without scores, or if the round is too large to search.
std::optional<size_t> FlipMargin(const CheckedBundle& bundle, Rule rule,
                                 const std::optional<AggregateResult>& result);

}  // namespace decentd
