#include "node/runtime/gossip/paths.h"

#include <algorithm>
#include <iterator>
#include <optional>

namespace decentd {
namespace {

using LinkGraph = std::map<NodeIndex, NodeSet>;

// Two members without a report may have a link, so the graph contains it.
LinkGraph PossibleLinks(const Reachability& reachability, NodeIndex self, const NodeSet& members) {
  LinkGraph known{{self, reachability.linked()}};
  for (const auto& [peer, links] : reachability.reports()) {
    if (members.Has(peer)) (known[peer] = links).Add(self);
  }
  NodeSet unknown = members;
  for (const auto& [node, links] : known) unknown.Remove(node);
  LinkGraph graph = known;
  unknown.ForEach([&](NodeIndex node) {
    NodeSet& links = graph[node] = unknown;
    for (const auto& [other, theirs] : known) {
      if (theirs.Has(node)) links.Add(other);
    }
  });
  for (auto& [node, links] : graph) {
    links = links - (links - members);
    links.Remove(node);
  }
  return graph;
}

// The members that `start` reaches without passing `without`.
NodeSet Component(const LinkGraph& graph, NodeIndex start, std::optional<NodeIndex> without) {
  NodeSet reached, expanded;
  reached.Add(start);
  while (reached != expanded) {
    (reached - expanded).ForEach([&](NodeIndex node) {
      expanded.Add(node);
      reached = reached | graph.at(node);
    });
    if (without) reached.Remove(*without);
  }
  return reached;
}

NodeSet FindHubs(const LinkGraph& graph, NodeIndex self) {
  NodeSet hubs;
  // If each member has links with half of all members, a cycle passes through all of them.
  const auto sparse = [&](const auto& one) { return 2 * one.second.Size() < std::ssize(graph); };
  if (std::ranges::none_of(graph, sparse)) return hubs;
  const NodeSet connected = Component(graph, self, std::nullopt);
  connected.ForEach([&](NodeIndex candidate) {
    NodeSet others = connected;
    others.Remove(candidate);
    std::optional<NodeIndex> start;
    others.ForEach([&](NodeIndex node) { start = start.value_or(node); });
    if (start && !Component(graph, *start, candidate).ContainsAll(others)) hubs.Add(candidate);
  });
  return hubs;
}

}  // namespace

Paths FindPaths(const Reachability& reachability, NodeIndex self, int64_t now_ms) {
  Paths paths;
  NodeSet members;
  members.Add(self);
  reachability.Reachable(now_ms).ForEach([&](NodeIndex node) {
    NodeSet through;
    if (!reachability.linked().Has(node)) {
      const std::optional<NodeIndex> relay = reachability.RelayOf(node, now_ms);
      if (!relay) return;
      for (const auto& [peer, links] : reachability.reports()) {
        if (links.Has(node)) through.Add(peer);
      }
      if (through.Empty()) through.Add(*relay);
    }
    members.Add(node);
    paths.through[node] = through;
  });
  paths.hubs = FindHubs(PossibleLinks(reachability, self, members), self);
  return paths;
}

}  // namespace decentd
