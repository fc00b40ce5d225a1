// Finds the files that would prevent the start of a node.
#pragma once

#include "node/config/node_check.h"

namespace decentd {

// CheckNode, and the content of the models' scripts and prompts, which the daemon reads later.
NodeCheck CheckNodeFiles(const NodeConfig& config);

}  // namespace decentd
