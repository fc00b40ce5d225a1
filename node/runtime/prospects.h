// What an open round can still reach. Local views: they affect waits and costs, never safety. Pure.
#pragma once

#include "node/core/round.h"
#include "node/council/council.h"

namespace decentd {

// Whether this node's model is still working, and the present phase can do without it.
bool OthersSuffice(const Round& round);

// Why the present phase cannot reach its minimum, unless an `absent` member returns.
Obstacle ShortfallOf(const Round& round, const NodeSet& absent);

}  // namespace decentd
