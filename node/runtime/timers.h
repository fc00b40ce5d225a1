// The timers of all open rounds. Deadlines only run while a quorum is reachable, so that a
// partition does not use them up. Other timers always run (SPEC.md, section 6). Not
// thread-safe.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include "node/core/effect.h"
#include "node/core/ids.h"

namespace decentd {

class Timers {
 public:
  // Moves the time forward to now_ms (monotonic). `quorum`: a quorum was reachable since the
  // previous call.
  void Advance(int64_t now_ms, bool quorum);
  void Set(const RoundId& round, const TimerRequest& request);
  void Cancel(const RoundId& round, const TimerKey& key);
  void CancelRound(const RoundId& round);
  // Removes and returns the timers that are due, the earliest first.
  std::vector<std::pair<RoundId, TimerKey>> TakeDue();
  // The clock of the deadlines.
  int64_t quorum_ms() const { return quorum_ms_; }
  // When the next timer is due, if the quorum stays as given. Nothing if no timer runs.
  std::optional<int64_t> NextDueMs(bool quorum) const;

 private:
  using Queue = std::set<std::tuple<int64_t, RoundId, TimerKey>>;
  static bool NeedsQuorum(TimerType type);

  int64_t now_ms_ = 0;
  int64_t quorum_ms_ = 0;  // the clock that only runs with a quorum
  bool started_ = false;
  Queue always_, with_quorum_;
};

}  // namespace decentd
