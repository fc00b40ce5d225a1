// Tracks the nodes that this node can reach, by its links and by signed heartbeats that other nodes
// relay. Two nodes that only share a neighbour therefore reach each other (SPEC.md, section
// 6). All times are monotonic, in ms. Not thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "node/core/roster.h"
#include "node/core/verified.h"

namespace decentd {

class Reachability {
 public:
  static constexpr int64_t kHeartbeatMs = 1000;  // interval of a node's own heartbeats
  // The interval is longer if the node has had no open round for kIdleAfterMs.
  static constexpr int64_t kIdleHeartbeatMs = 3000, kIdleAfterMs = 10'000;
  static constexpr int64_t kWindowMs = 5000;     // a node without a newer heartbeat is unreachable

  // An interval or a timeout for signs of life, as it applies in this council. Each heartbeat is a
  // wave. The roster decides, because a peer with a shorter window would miss rare heartbeats.
  static int64_t PacedMs(const Roster& roster, int64_t ms);

  // The roster must outlive this object.
  Reachability(const Roster& roster, NodeIndex self, int64_t now_ms);

  void OnLinkUp(NodeIndex peer, int64_t now_ms);
  void OnLinkDown(NodeIndex peer, int64_t now_ms);
  // A peer reports its links with its heartbeats.
  void OnReport(NodeIndex peer, const NodeSet& links);
  void OnOpenRound(int64_t now_ms) { busy_until_ms_ = now_ms + kIdleAfterMs; }
  // Returns true if the heartbeat is newer than the latest one of its author.
  bool OnHeartbeat(NodeIndex from, const Verified<Heartbeat>& heartbeat, int64_t now_ms);

  // This node, and all nodes with a link or a new heartbeat within the window.
  NodeSet Reachable(int64_t now_ms) const;
  // The reachable nodes, without those whose link has just ended.
  NodeSet Connected(int64_t now_ms) const;
  // True if n - f nodes are reachable, including this node.
  bool HasQuorum(int64_t now_ms) const;
  // True if each node has a link with each other one, by the latest reports.
  bool IsFullMesh() const;
  // The peer that has relayed the latest heartbeat of the node, if this happened within the window
  // and after the node's own link ended.
  std::optional<NodeIndex> RelayOf(NodeIndex node, int64_t now_ms) const;
  // The nodes without a link for at least the roster's absent_after, and without a relay.
  NodeSet Unlinked(int64_t now_ms) const;
  // When time alone changes one of these results next, or nothing.
  std::optional<int64_t> NextChangeMs(int64_t now_ms) const;

  // True once in kHeartbeatMs, and soon after a link came up. The caller then sends the results
  // of TakeHeartbeat and TakeRelays.
  bool TakeTick(int64_t now_ms);
  int64_t next_tick_ms() const { return next_tick_ms_; }
  // The counter of the heartbeat that this node signs now, or nothing if it omits this one.
  std::optional<uint64_t> TakeHeartbeat(int64_t now_ms);
  const std::map<NodeIndex, NodeSet>& reports() const { return reports_; }  // of linked peers
  const NodeSet& linked() const { return linked_; }
  // The newest heartbeats of other nodes since the previous call, for each peer that has no link with
  // their authors. Peers report their links.
  using Heartbeats = std::vector<std::shared_ptr<const Envelope>>;
  std::map<NodeIndex, Heartbeats> TakeRelays();

 private:
  const Roster& roster_;
  const NodeIndex self_;
  const int64_t window_ms_;
  NodeSet linked_;
  std::map<NodeIndex, NodeSet> reports_;
  std::map<NodeIndex, NodeIndex> relays_;  // by node without a link
  std::vector<int64_t> heard_ms_;     // by node; kNever without a sign of life
  std::vector<int64_t> unlinked_ms_;  // by node: since when it has no link
  std::map<NodeIndex, Heartbeat> latest_;
  std::map<NodeIndex, std::shared_ptr<const Envelope>> fresh_;
  uint64_t heartbeats_ = 0;
  int64_t next_tick_ms_ = 0, earliest_tick_ms_ = 0, busy_until_ms_ = 0;
  std::optional<int64_t> heartbeat_ms_;  // of the latest one, unless the links have changed since
};

}  // namespace decentd
