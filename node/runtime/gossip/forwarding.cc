#include "node/runtime/gossip/forwarding.h"

namespace decentd {

NodeSet Forwarding::Dependants(NodeIndex author) const {
  NodeSet peers;
  if (author == self_) return peers;
  for (const auto& [peer, links] : reachability_.reports()) {
    if (peer == author || links.Has(author)) continue;
    if (BetterSources(author, links) <= roster_.f()) peers.Add(peer);
  }
  return peers;
}

// Counts the nodes between the author and the peer that rank before this node. One of
// f + 1 is honest. The ranks begin after the author, which spreads the work over all candidates.
int Forwarding::BetterSources(NodeIndex author, const NodeSet& links_of_peer) const {
  const int n = roster_.n();
  const auto rank = [&](NodeIndex node) { return (node.value - author.value + n) % n; };
  const int own = reachability_.linked().Has(author) ? rank(self_) : n;
  int count = 0;
  for (const auto& [node, links] : reachability_.reports()) {
    const bool between = links_of_peer.Has(node) && links.Has(author);
    count += between && node != author && rank(node) < own;
  }
  return count;
}

NodeSet Forwarding::TakeTargets(NodeIndex author, std::optional<NodeIndex> from, size_t bytes,
                                int64_t now_ms) {
  NodeSet peers = Dependants(author);
  if (from) peers.Remove(*from);
  if (peers.Empty() || !allowances_[author].HasAny(now_ms)) return {};
  allowances_[author].Use(bytes, now_ms);
  return peers;
}

}  // namespace decentd
