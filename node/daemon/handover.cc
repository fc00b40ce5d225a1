#include "node/daemon/handover.h"

#include <utility>

namespace decentd {

NodeSet RemovedMembers(const Roster& old, const Roster& next) {
  NodeSet removed;
  for (NodeIndex member{0}; member.value < old.n(); ++member.value) {
    if (!next.FindKey(old.node(member).key)) removed.Add(member);
  }
  return removed;
}

Handover::Step Handover::Next(const Facts& facts, int64_t now) {
  if (!facts.switched) {
    switched_ms_.reset();
    return facts.accepted && facts.new_has_quorum ? Step::kSwitch : Step::kWait;
  }
  if (!switched_ms_) switched_ms_ = last_round_ms_ = last_quorum_ms_ = now;
  const bool finished_one = std::exchange(ended_rounds_, facts.ended_rounds) != facts.ended_rounds;
  // Without the new quorum, this node can be the one that is cut off, and can miss old rounds.
  if (finished_one || facts.open_rounds > 0 || !facts.new_has_quorum) last_round_ms_ = now;
  if (facts.old_has_quorum || !facts.new_has_quorum) last_quorum_ms_ = now;
  const int64_t quiet = now - last_round_ms_;
  if (!facts.closing) {
    return quiet >= kQuietMs || now - *switched_ms_ >= kMaxActiveMs ? Step::kClose : Step::kWait;
  }
  const bool ends = quiet >= (facts.all_switched ? kQuietMs : kPatienceMs) ||
                    now - last_quorum_ms_ >= kPatienceMs;
  return ends ? Step::kEnd : Step::kWait;
}

}  // namespace decentd
