#include "tests/sim/phase_clock.h"

#include <algorithm>
#include <functional>
#include <limits>
#include <vector>

#include "node/runtime/gossip/reachability.h"

namespace decentd::sim {
namespace {

// A step can leave some messages for the next one.
constexpr int64_t kWindowLongerMs = 500;
// Repeated messages can arrive late.
constexpr int64_t kWindowShorterMs = 2'000;

}  // namespace

void PhaseClock::OnStart(int64_t now_ms) {
  possible_ = certain_ = {};
  stepped_ms_ = now_ms;
}

void PhaseClock::OnSign(NodeIndex peer, bool certain) {
  possible_.arrived.Add(peer);
  if (certain) certain_.arrived.Add(peer);
}

void PhaseClock::OnStepped(const Roster& roster, int64_t now_ms) {
  const int others = roster.n() - roster.f() - 1;
  const int64_t window_ms = Reachability::PacedMs(roster, Reachability::kWindowMs);
  const int64_t end_ms = std::min(now_ms, possible_.EndMs(others, window_ms + kWindowLongerMs));
  max_ms_ += std::max<int64_t>(0, end_ms - stepped_ms_);
  previous_min_ms_ = min_ms_;
  if (certain_.EndMs(others, window_ms - kWindowShorterMs) >= now_ms) {
    min_ms_ += now_ms - stepped_ms_;
  }
  stepped_ms_ = now_ms;
  possible_.Process(now_ms);
  certain_.Process(now_ms);
}

// When fewer than `others` nodes remain reachable, without further signs of life.
int64_t PhaseClock::Signs::EndMs(int others, int64_t window_ms) const {
  if (others == 0) return std::numeric_limits<int64_t>::max();
  std::vector<int64_t> heard;
  for (const auto& [peer, ms] : heard_ms) heard.push_back(ms);
  if (static_cast<int>(heard.size()) < others) return 0;
  std::ranges::nth_element(heard, heard.begin() + (others - 1), std::greater<>());
  return heard[static_cast<size_t>(others - 1)] + window_ms;
}

void PhaseClock::Signs::Process(int64_t now_ms) {
  arrived.ForEach([&](NodeIndex peer) { heard_ms[peer] = now_ms; });
  arrived = {};
}

void ClockChecker::OnStart(const Node& node) { clocks_[node.self()].OnStart(world_.now_ms()); }

void ClockChecker::OnLink(const Node& node, NodeIndex peer, bool up) {
  if (up) clocks_[node.self()].OnSign(peer, /*certain=*/true);
}

void ClockChecker::OnDelivered(const Node& node, NodeIndex from, const peer::v1::Frame& frame) {
  for (const types::v1::Envelope& envelope : frame.envelopes().envelopes()) {
    if (envelope.kind() != types::v1::KIND_HEARTBEAT) continue;
    if (envelope.author() >= static_cast<uint32_t>(world_.roster().n())) continue;
    const NodeIndex author{static_cast<uint16_t>(envelope.author())};
    if (author != node.self())
      clocks_[node.self()].OnSign(author, author == from && Trusted(author));
  }
}

void ClockChecker::OnStepped(const Node& node) {
  clocks_[node.self()].OnStepped(world_.roster(), world_.now_ms());
}

}  // namespace decentd::sim
