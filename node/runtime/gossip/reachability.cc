#include "node/runtime/gossip/reachability.h"

#include <algorithm>
#include <limits>

#include "node/core/council_size.h"

namespace decentd {
namespace {
constexpr int64_t kNever = std::numeric_limits<int64_t>::min() / 2;
// A heartbeat for each new link would cost n waves when all links come up together.
constexpr int64_t kWavesBetweenTicks = 8;
// A busy node's interval grows with the council, so that it verifies about so many in a second.
constexpr int kHeartbeatsPerSecond = 8;
}  // namespace

int64_t Reachability::PacedMs(const Roster& roster, int64_t ms) {
  return roster.Allows(Feature::kRareHeartbeats) ? StretchedMs(ms, roster.n()) : ms;
}

Reachability::Reachability(const Roster& roster, NodeIndex self, int64_t now_ms)
    : roster_(roster),
      self_(self),
      window_ms_(PacedMs(roster, kWindowMs)),
      heard_ms_(roster.n(), kNever),
      unlinked_ms_(roster.n(), now_ms) {}

void Reachability::OnLinkUp(NodeIndex peer, int64_t now_ms) {
  linked_.Add(peer);
  heard_ms_[peer.value] = now_ms;
  relays_.erase(peer);
  next_tick_ms_ = std::min(next_tick_ms_, std::max(now_ms, earliest_tick_ms_));
  heartbeat_ms_.reset();
}

void Reachability::OnLinkDown(NodeIndex peer, int64_t now_ms) {
  linked_.Remove(peer);
  reports_.erase(peer);
  unlinked_ms_[peer.value] = now_ms;
  heartbeat_ms_.reset();
}

void Reachability::OnReport(NodeIndex peer, const NodeSet& links) {
  if (linked_.Has(peer)) reports_[peer] = links;
}

bool Reachability::OnHeartbeat(NodeIndex from, const Verified<Heartbeat>& heartbeat,
                               int64_t now_ms) {
  const NodeIndex author = heartbeat.author();
  if (author == self_) return false;
  auto [it, first] = latest_.try_emplace(author, *heartbeat);
  const auto newer = [](const Heartbeat& a, const Heartbeat& b) {
    return std::pair(a.boot, a.counter) > std::pair(b.boot, b.counter);
  };
  if (!first && !newer(*heartbeat, it->second)) return false;
  it->second = *heartbeat;
  heard_ms_[author.value] = now_ms;
  fresh_[author] = heartbeat.envelope();
  if (from != author && !linked_.Has(author)) relays_[author] = from;
  return true;
}

NodeSet Reachability::Reachable(int64_t now_ms) const {
  NodeSet nodes;
  for (uint16_t i = 0; i < roster_.n(); ++i) {
    if (NodeIndex{i} == self_ || now_ms - heard_ms_[i] <= window_ms_) nodes.Add(NodeIndex{i});
  }
  return nodes;
}

NodeSet Reachability::Connected(int64_t now_ms) const {
  NodeSet nodes = Reachable(now_ms);
  for (NodeIndex node{0}; node.value < roster_.n(); ++node.value) {
    if (node != self_ && !linked_.Has(node) && !relays_.contains(node)) nodes.Remove(node);
  }
  return nodes;
}

bool Reachability::IsFullMesh() const {
  const int peers = roster_.n() - 1;
  const auto has_all = [&](const auto& report) { return report.second.Size() >= peers; };
  return std::ssize(reports_) == peers && std::ranges::all_of(reports_, has_all);
}

bool Reachability::HasQuorum(int64_t now_ms) const {
  return Reachable(now_ms).Size() >= roster_.needed_voters();
}

std::optional<NodeIndex> Reachability::RelayOf(NodeIndex node, int64_t now_ms) const {
  const auto relay = relays_.find(node);
  if (relay == relays_.end() || now_ms - heard_ms_[node.value] > window_ms_) return std::nullopt;
  return relay->second;
}

NodeSet Reachability::Unlinked(int64_t now_ms) const {
  NodeSet nodes;
  for (uint16_t i = 0; i < roster_.n(); ++i) {
    const NodeIndex node{i};
    if (node == self_ || linked_.Has(node) || RelayOf(node, now_ms)) continue;
    if (now_ms - unlinked_ms_[i] >= roster_.parameters().absent_after_ms) nodes.Add(node);
  }
  return nodes;
}

std::optional<int64_t> Reachability::NextChangeMs(int64_t now_ms) const {
  std::optional<int64_t> next;
  const auto consider = [&](int64_t at) {
    if (at > now_ms && (!next || at < *next)) next = at;
  };
  for (uint16_t i = 0; i < roster_.n(); ++i) {
    if (NodeIndex{i} == self_) continue;
    if (!linked_.Has(NodeIndex{i})) {
      consider(unlinked_ms_[i] + roster_.parameters().absent_after_ms);
    }
    if (heard_ms_[i] != kNever) consider(heard_ms_[i] + window_ms_ + 1);
  }
  return next;
}

bool Reachability::TakeTick(int64_t now_ms) {
  if (now_ms < next_tick_ms_) return false;
  next_tick_ms_ = now_ms + PacedMs(roster_, kHeartbeatMs);
  earliest_tick_ms_ = now_ms + kWavesBetweenTicks * WaveMs(roster_.n());
  return true;
}

std::optional<uint64_t> Reachability::TakeHeartbeat(int64_t now_ms) {
  const bool idle = now_ms >= busy_until_ms_;
  const int64_t busy_ms = kHeartbeatMs * (roster_.n() / kHeartbeatsPerSecond);
  const int64_t interval_ms = idle ? kIdleHeartbeatMs : std::min(busy_ms, kIdleHeartbeatMs);
  // In whole ticks, so that rounding cannot postpone a heartbeat to the next one.
  const int64_t paced_ms = interval_ms / kHeartbeatMs * PacedMs(roster_, kHeartbeatMs);
  if (heartbeat_ms_ && now_ms - *heartbeat_ms_ < paced_ms) return std::nullopt;
  heartbeat_ms_ = now_ms;
  return ++heartbeats_;
}

std::map<NodeIndex, Reachability::Heartbeats> Reachability::TakeRelays() {
  std::map<NodeIndex, Heartbeats> relays;
  for (const auto& [author, envelope] : fresh_) {
    linked_.ForEach([&, author = author, envelope = envelope](NodeIndex peer) {
      const auto report = reports_.find(peer);
      const bool direct = report != reports_.end() && report->second.Has(author);
      if (peer != author && !direct) relays[peer].push_back(envelope);
    });
  }
  fresh_.clear();
  return relays;
}

}  // namespace decentd
