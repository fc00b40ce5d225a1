// Decides when a node moves from its old roster to the one that its operator has approved. Pure.
#pragma once

#include <cstdint>
#include <optional>

#include "node/core/roster.h"

namespace decentd {

// The members of `old` whose keys `next` lacks.
NodeSet RemovedMembers(const Roster& old, const Roster& next);

class Handover {
 public:
  // Local clients that have just read the old file can still ask.
  static constexpr int64_t kQuietMs = 3'000;
  // Clients with the old roster cannot keep it active for longer.
  static constexpr int64_t kMaxActiveMs = 60'000;
  // For members that have not switched, and for rounds that have lost their quorum.
  static constexpr int64_t kPatienceMs = 30'000;

  struct Facts {
    bool switched = false;  // new questions use the new roster
    bool closing = false;   // the old roster accepts no questions
    bool accepted = false;  // enough old members serve or approve the new roster
    bool new_has_quorum = false, old_has_quorum = false;
    bool all_switched = false;  // each member that stays has signed this
    // Of the old roster, without those that only removed members sponsor.
    uint64_t open_rounds = 0, ended_rounds = 0;
  };
  enum class Step { kWait, kSwitch, kClose, kEnd };

  Step Next(const Facts& facts, int64_t monotonic_ms);

 private:
  std::optional<int64_t> switched_ms_;
  int64_t last_round_ms_ = 0, last_quorum_ms_ = 0;
  uint64_t ended_rounds_ = 0;
};

}  // namespace decentd
