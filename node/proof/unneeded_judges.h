// Separates the judges that a round did not need from those that it missed. Pure, thread-safe.
#pragma once

#include "node/core/ids.h"
#include "node/proof/verify.h"

namespace decentd {

// The absent judges for which the nodes did not wait, because the winner was certain
// (node/runtime/waiting.cc). A member whose answer is absent too can be offline, and is not one.
NodeSet UnneededJudges(const CheckedBundle& proof);

}  // namespace decentd
