// A quorum of nodes can run while all evaluators, or most workers, are stopped. A round would then
// pay the other role, and wait for its hard deadline. Pure, thread-safe.
#pragma once

#include <string>

#include "node/core/roster.h"
#include "node/council/council.h"

namespace decentd {

// Names each role of `panels` whose running members cannot reach its gate, as the node with this
// status sees them. Empty if there is none, and also without a quorum, which is the deeper cause.
std::string StoppedRoles(const NodeStatus& status, const Roster& panels, bool needs_judges = true);

}  // namespace decentd
