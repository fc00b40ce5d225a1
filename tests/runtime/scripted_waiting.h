// A Waiting whose tests name the events of a phase, without running a round.
#pragma once

#include <cstdint>

#include "node/runtime/waiting.h"

namespace decentd::testing {

class ScriptedWaiting : public Waiting {
 public:
  using Waiting::Waiting;

  void OnStarted(const RoundId& round, Phase phase, int64_t now_ms) {
    OnNotice({round, phase}, {.type = Notice::Type::kPhaseStarted}, now_ms);
  }
  void OnDelivery(const RoundId& round, Phase phase, NodeIndex member, int64_t now_ms) {
    const auto type =
        phase == Phase::kAnswer ? Notice::Type::kAnswerCertified : Notice::Type::kSheetCertified;
    OnNotice({round, phase}, {.type = type, .node = member}, now_ms);
  }
  // `in_vain`: this node waited for the missing members until now.
  void OnEnded(const RoundId& round, Phase phase, bool in_vain, int64_t now_ms,
               const NodeSet& expected = {}, const NodeSet& usable = {}) {
    const Closed closed = in_vain ? Closed::kSoft : Closed::kNone;
    OnNotice({round, phase, expected, usable},
             {.type = Notice::Type::kPhaseClosed, .closed = closed}, now_ms);
  }
  // The gate holds. Returns the end of the wait. REQUIRES: no other round waits.
  int64_t EndMs(const RoundId& round, Phase phase, const NodeSet& missing, int64_t now_ms,
                bool certain = false) {
    PhaseProgress progress{.round = round, .phase = phase, .awaited = missing};
    progress.is_winner_certain = [certain] { return certain; };
    Update(progress, now_ms);
    return NextEndMs().value_or(-1);
  }
};

}  // namespace decentd::testing
