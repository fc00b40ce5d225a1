// Plays a drawn round with the real wait for judges, rule, veto, level and outcome of a check.
#pragma once

#include <optional>
#include <vector>

#include "node/core/assurance.h"
#include "node/core/confidence.h"
#include "node/core/veto.h"
#include "node/questions/report/check_report.h"
#include "tests/selection/promises/drawn_round.h"

namespace decentd::promises {

// A decided round, as its client sees it. It points into the drawn round.
struct PlayedRound {
  const DrawnRound* drawn = nullptr;
  std::vector<const DrawnSheet*> sheets{};  // those of the proof
  size_t winner = 0;                        // its position among the answers
  double score = 0;                         // of the winner, in points
  Confidence confidence{};
  Veto veto = Veto::kNone;
  bool keeps_first_winner = false;
  std::optional<Assurance> calls{};
  std::optional<CheckOutcome> check{};
};

// No value if the round fails.
std::optional<PlayedRound> Play(const DrawnRound& drawn);

}  // namespace decentd::promises
