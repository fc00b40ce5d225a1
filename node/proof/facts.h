// The facts of a round that all readers of a proof need. Pure.
#pragma once

#include <cstddef>
#include <string>

#include "node/core/aggregate.h"
#include "node/core/points.h"
#include "node/core/verdict.h"

namespace decentd {

// gpt-5 (alice). Screens name a member by its model, and commands by its name.
inline std::string ModelAndName(const RosterNode& member) {
  const std::string& model = member.model_family;
  if (model.empty()) return member.name;
  return model.substr(model.rfind('/') + 1) + " (" + member.name + ")";
}

// The winner's position in the input of the aggregation.
inline size_t WinnerIn(const AggregateResult& result) { return result.ranking.front(); }

// The judges are not asked if answers are missing, or if equal answers have decided the round.
inline bool PhaseRan(const Verdict& verdict, Phase phase) {
  if (verdict.outcome == Outcome::kCancelled && phase == Phase::kSheet) {
    return verdict.sheets != DigestOfSet({});
  }
  return phase == Phase::kAnswer ||
         (verdict.outcome != Outcome::kTooFewAnswers && !verdict.unjudged());
}

}  // namespace decentd
