// Decides when to dial again, and when to block a peer. No I/O: callers pass the time and random
// numbers.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <vector>

namespace decentd {

using SteadyTime = std::chrono::steady_clock::time_point;
using std::chrono::milliseconds;

// The wait before the next attempt to dial. It doubles up to a maximum. A random part prevents that
// all nodes of a restarted cluster dial at the same time.
class Backoff {
 public:
  Backoff(milliseconds first, milliseconds cap) : first_(first), cap_(cap), next_(first) {}

  // `random` is in [0, 1). The wait is between half of the current step and the whole step.
  milliseconds Next(double random) {
    const milliseconds step = next_;
    next_ = std::min(next_ * 2, cap_);
    return milliseconds(
        static_cast<int64_t>(static_cast<double>(step.count()) * (0.5 + random / 2)));
  }
  void Reset() { next_ = first_; }

 private:
  milliseconds first_, cap_, next_;
};

inline constexpr int kMaxSlowness = 4;

// By how much a node extends the limits of its handshakes, from 1 to 4. `recent` has the durations
// of successful ones, at most one for each peer. If most are slow, the machines are busy, and a
// repeated handshake would only add work.
inline int Slowness(std::vector<milliseconds> recent, milliseconds slow) {
  if (recent.empty()) return 1;
  const auto median = recent.begin() + (std::ssize(recent) - 1) / 2;
  std::ranges::nth_element(recent, median);
  int factor = 1;
  while (factor < kMaxSlowness && *median > factor * slow) ++factor;
  return factor;
}

// Detects a link that is lost repeatedly.
class LossHistory {
 public:
  static constexpr std::chrono::minutes kWindow{10};
  static constexpr size_t kUnstable = 4;  // losses within the window

  void Add(SteadyTime now) {
    losses_.push_back(now);
    if (losses_.size() > kUnstable) losses_.pop_front();
  }
  bool Unstable(SteadyTime now) const {
    return losses_.size() == kUnstable && now - losses_.front() < kWindow;
  }

 private:
  std::deque<SteadyTime> losses_;  // the latest ones
};

// Detects two processes that use one peer's key. After a restart, the earlier process stays silent,
// whereas two running ones take turns.
class DaemonTurns {
 public:
  static constexpr std::chrono::seconds kWindow{30};
  // One late hello of an ended process causes two returns.
  static constexpr size_t kMinReturns = 4;

  // Call it for each hello, and for each frame of the link. `process` identifies the sender.
  void OnSignOfLife(uint64_t process, SteadyTime now) {
    if (!processes_.empty() && processes_.back() == process) return;
    if (std::erase(processes_, process) > 0) returns_.push_back(now);
    processes_.push_back(process);
    if (processes_.size() > kMaxProcesses) processes_.pop_front();
    if (returns_.size() > kMinReturns) returns_.pop_front();
  }
  bool HasSecondDaemon(SteadyTime now) const {
    return returns_.size() == kMinReturns && now - returns_.front() < kWindow;
  }

 private:
  static constexpr size_t kMaxProcesses = 8;

  std::deque<uint64_t> processes_;  // the latest one last
  std::deque<SteadyTime> returns_;  // of a process, after another one
};

// Counts faults with a token bucket. An empty bucket blocks the peer. If a block starts within a
// day after the last one, it takes twice as long.
class FaultBudget {
 public:
  FaultBudget(int per_minute, milliseconds first_block, milliseconds longest_block)
      : per_minute_(per_minute),
        first_block_(first_block),
        longest_block_(longest_block),
        tokens_(per_minute) {}

  // Returns true if this fault blocks the peer.
  bool Count(SteadyTime now) {
    if (Blocked(now)) return false;
    const double elapsed = std::chrono::duration<double>(now - refilled_).count();
    if (refilled_ != SteadyTime{}) {
      tokens_ = std::min<double>(per_minute_, tokens_ + elapsed * per_minute_ / 60);
    }
    refilled_ = now;
    tokens_ -= 1;
    if (tokens_ >= 0) return false;
    tokens_ = per_minute_;
    const bool again =
        blocked_until_ != SteadyTime{} && now - blocked_until_ < std::chrono::hours(24);
    block_ = again ? std::min(block_ * 2, longest_block_) : first_block_;
    blocked_until_ = now + block_;
    return true;
  }
  bool Blocked(SteadyTime now) const { return now < blocked_until_; }
  SteadyTime blocked_until() const { return blocked_until_; }
  milliseconds block() const { return block_; }

 private:
  int per_minute_;
  milliseconds first_block_, longest_block_;
  double tokens_;
  SteadyTime refilled_{};
  SteadyTime blocked_until_{};
  milliseconds block_{0};
};

}  // namespace decentd
