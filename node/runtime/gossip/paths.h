// The paths from this node to the other members, for people. A node knows only its own links and
// those that its peers report. Pure function.
#pragma once

#include <cstdint>
#include <map>

#include "node/core/ids.h"
#include "node/runtime/gossip/reachability.h"

namespace decentd {

struct Paths {
  // For each other reachable member, the peers that forward its messages. Empty for a direct link.
  std::map<NodeIndex, NodeSet> through{};
  // Without one of these members, some others certainly have no path between them.
  NodeSet hubs{};
};

Paths FindPaths(const Reachability& reachability, NodeIndex self, int64_t now_ms);

}  // namespace decentd
