// Decides to which peers this node forwards a message of another member (SPEC.md, section 10).
// Times are monotonic, in ms. Not thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>

#include "node/core/allowance.h"
#include "node/core/roster.h"
#include "node/runtime/gossip/reachability.h"

namespace decentd {

class Forwarding {
 public:
  // The messages of one author: 8 MiB at once, and about 2 MiB in each second. A faulty author
  // therefore cannot displace the others. Peers request the rest after their next comparison.
  static constexpr int64_t kAtOnceBytes = 8 << 20, kBytesPerMs = 2 << 10;

  // Both references must outlive this object.
  Forwarding(const Roster& roster, NodeIndex self, const Reachability& reachability)
      : roster_(roster), self_(self), reachability_(reachability) {}

  // The peers that report no link with the author, and do not have f + 1 better sources.
  NodeSet Dependants(NodeIndex author) const;
  // The same without the peer that sent the message, or none beyond the author's allowance.
  NodeSet TakeTargets(NodeIndex author, std::optional<NodeIndex> from, size_t bytes,
                      int64_t now_ms);

 private:
  int BetterSources(NodeIndex author, const NodeSet& links_of_peer) const;

  const Roster& roster_;
  const NodeIndex self_;
  const Reachability& reachability_;
  std::map<NodeIndex, Allowance<kAtOnceBytes, kBytesPerMs>> allowances_;
};

}  // namespace decentd
