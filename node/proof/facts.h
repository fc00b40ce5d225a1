// The facts of a round that all readers of a proof need. Pure.
#pragma once

#include <cstddef>
#include <numeric>

#include "node/core/aggregate.h"
#include "node/core/verdict.h"

namespace decentd {

// The winner's position in the input of the aggregation.
inline size_t WinnerIn(const AggregateResult& result) { return result.ranking.front(); }

// The judges are not asked if answers are missing, or if equal answers have decided the round.
inline bool PhaseRan(const Verdict& verdict, Phase phase) {
  return phase == Phase::kAnswer ||
         (verdict.outcome != Outcome::kTooFewAnswers && !verdict.unjudged());
}

// The mean of the criteria, from 0 to 20.
inline double MeanPoints(const SheetEntry& entry) {
  const double total = std::accumulate(entry.scores.begin(), entry.scores.end(), 0.0);
  return entry.scores.empty() ? 0 : total / (1e3 * static_cast<double>(entry.scores.size()));
}

// The judge's score of an answer, from 0 to 20, as the rule reads it (aggregate::AsReadBy).
inline double PointsUnder(Rule rule, const SheetEntry& entry) {
  return rule == Rule::kMembersFirst && entry.overall ? *entry.overall / 1e3 : MeanPoints(entry);
}

}  // namespace decentd
