// Restarts the nodes of compose.yaml whose settings have changed. Compose cannot do this, because a
// node's service depends on no key.
//
// At each start, a node's command copies node.yaml to a record, and listens on a named pipe. A line
// in the pipe stops the node, and Docker starts it again. A node is outdated while its record
// differs from node.yaml, so the next setup completes the restarts of an interrupted one.
#pragma once

#include <ostream>

#include "absl/status/status.h"
#include "tools/decentctl/up/plan.h"

namespace decentd::up {

// Empties the record of each node whose settings or keys the plan changes.
// REQUIRES: the plan has all its other changes.
void MarkOutdatedNodes(const Site& site, Plan& plan);

// Returns when each outdated node that runs has begun again. The other nodes are not interrupted.
absl::Status RestartOutdatedNodes(const Site& site, size_t nodes, std::ostream& progress);

}  // namespace decentd::up
