// Decides when a node moves from its old roster to the one that its operator has approved (SPEC.md,
// "Changing the roster"). Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "node/core/roster.h"
#include "node/membership/seating.h"

namespace decentd {

// A linked node that does not vote, as after a restored backup, still takes part in a change.
bool HasQuorum(const NodeStatus& status);
// Whether the seat reaches this member, and the member votes.
bool Reaches(const ServedRoster& served, const PublicKey& member);

// One node's knowledge of a change at one moment. Invariant: the epoch of `next` is the higher one.
struct Transition {
  const ServedRoster& old;
  const ServedRoster& next;
  // By their index in the old roster: the members that have signed an approval, or `switched`.
  NodeSet approved{}, switched{};

  // Whether a quorum of the old members serves or has approved the new roster. Two such quorums
  // share an honest member, so an epoch has only one roster.
  bool IsAccepted() const;
  // The names of the added members without which the new roster would withstand fewer stops than
  // the old one. Empty if the change removes a member, whose access must end.
  std::vector<std::string> AwaitedNewcomers() const;
};

// The timers of one change. A restart begins them again.
class Handover {
 public:
  // Local clients that have just read the old file can still ask.
  static constexpr int64_t kQuietMs = 3'000;
  // Clients with the old roster cannot keep it active for longer.
  static constexpr int64_t kMaxActiveMs = 60'000;
  // For members that have not switched, and for rounds that have lost their quorum.
  static constexpr int64_t kPatienceMs = 30'000;
  // After a start or an outage, the links of the old roster can come up later than the new ones.
  static constexpr int64_t kLinkingMs = 15'000;

  enum class Step { kWait, kSwitch, kClose, kEnd };

  // `has_switched`: new questions use the new roster.
  Step Next(const Transition& change, bool has_switched, int64_t monotonic_ms);

 private:
  bool AwaitsNewcomers(const Transition& change, int64_t monotonic_ms);
  Step AfterSwitch(const Transition& change, bool awaits_newcomers, int64_t monotonic_ms);

  std::optional<int64_t> switched_ms_;
  std::optional<int64_t> only_new_decides_since_ms_;
  int64_t last_round_ms_ = 0, last_quorum_ms_ = 0;
  uint64_t ended_rounds_ = 0;
};

}  // namespace decentd
