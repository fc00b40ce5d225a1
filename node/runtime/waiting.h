// Decides when this node stops waiting for the missing members of a phase (SPEC.md, section
// 6). This is a local policy: it affects latency, never safety. Pure, not thread-safe. All times
// are on the clock of the deadlines, which only runs while a quorum is reachable.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "node/core/round.h"
#include "node/council/council.h"
#include "node/runtime/delivery_statistics.h"
#include "node/runtime/patience.h"

namespace decentd {

struct PhaseProgress {
  RoundId round;
  Phase phase = Phase::kAnswer;
  NodeSet expected{}, usable{};
  NodeSet awaited{};  // the missing members, while the end of the soft deadline would exclude them
  bool wait_for_all = false;
  bool others_gave_up = false;  // for each awaited member
  // Only for score sheets. They run the aggregation, so they are called only after a change.
  std::function<bool()> is_winner_certain{}, has_enough_sheets{}, would_be_high{};
  std::function<bool()> is_winner_free_text{};
  bool guarded = false;   // one objection counts, so each judge gets the maximum wait
  bool demanded = false;  // the client's minimum of confidence needs a missing answer
};

// The result refers to `round`.
PhaseProgress ProgressOf(const Round& round, Phase phase);

class Waiting {
 public:
  explicit Waiting(const Roster& roster) : roster_(roster), members_(roster.nodes().size()) {}

  void OnNotice(const PhaseProgress& progress, const Notice& notice, int64_t now_ms);
  // Call it for the current phase after each change. Only the soft deadline ends a wait that has no
  // end here.
  void Update(const PhaseProgress& progress, int64_t now_ms);
  // Whether the judges disagreed at the latest Update. Patience then does not end the wait.
  bool IsDisputed(const RoundId& round) const;
  std::optional<int64_t> NextEndMs() const;
  // The phases whose soft deadline passes early.
  std::vector<std::pair<RoundId, Phase>> TakeEnded(int64_t now_ms);
  void Forget(const RoundId& round);

  MemberPace PaceOf(NodeIndex node) const;
  // The latest rounds whose phase has ended with neither a reply nor an abstention of the member.
  uint64_t SilentRounds(NodeIndex node, Phase phase) const;

 private:
  struct Member {
    Patience patience;
    std::array<DeliveryStatistics, 2> statistics;  // by phase
  };
  struct Wait {  // of one phase
    std::optional<int64_t> started_ms, gate_ms;
    WaitLimits limits;
    double waited_ms = 0;
    bool demanded = false;                     // as in PhaseProgress, at any time
    std::map<NodeIndex, double> allowed_ms;    // after the gate, for members without a delivery
    std::map<NodeIndex, int64_t> received_ms;  // the certificate can follow seconds later
    NodeSet abstained;
    NodeSet checked_awaited, checked_usable;  // when the next values were computed
    bool certain_winner = false, needs_each_sheet = false, enough_sheets = true;
  };

  // Rosters before version 4 keep the waits of their release.
  bool limits_all_waits() const { return roster_.Allows(Feature::kMembersFirst); }
  WaitLimits LimitsOf(double phase_ms, const Wait& answers) const;
  void OnGate(const PhaseProgress& progress, const Wait& answers, Wait& wait, int64_t now_ms);
  void OnEachSheetNeeded(const NodeSet& judges, Wait& wait) const;
  void OnEnded(const PhaseProgress& progress, Closed closed, Wait& wait, int64_t now_ms);

  const Roster& roster_;
  std::vector<Member> members_;                   // by node index
  std::map<RoundId, std::array<Wait, 2>> waits_;  // by phase
  std::map<RoundId, std::pair<int64_t, Phase>> ends_;
  int64_t recovered_ms_ = 0;
};

}  // namespace decentd
