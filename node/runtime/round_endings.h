// Reports the ends of rounds to the operator: a line for each in the log, and the count behind the
// alert DecentdQuestionsFailing. Pure, not thread-safe.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "node/core/round.h"
#include "node/council/council.h"

namespace decentd {

// The OutcomeName of a round with these events, or "undecided".
std::string OutcomeOfEvents(const std::vector<RoundEvent>& events);

// Example: "; no answer from dave; no scores from carol, dave". Only for phases that have ended.
std::string DescribeMissingMembers(const Round& round);

// Counts the rounds that have failed for lack of working members, since the last decided round.
// A rate would not show such an outage: its rounds stay open, and then clients reach their limits.
//
// Questions to chosen members tell little about the council, so they count in neither way.
class FailureStreak {
 public:
  // The round stays open, but its client has received an error. Idempotent.
  void OnBlocked(const Round& round, int64_t started_unix_ms, const NodeSet& absent);
  // REQUIRED for each round, also an undecided one.
  void OnEnded(const Round& round, int64_t started_unix_ms, bool decided);

  uint64_t rounds() const { return rounds_; }

 private:
  void Count(const Round& round, int64_t started_unix_ms, Phase phase, const NodeSet& absent);

  uint64_t rounds_ = 0;
  std::set<RoundId> counted_;          // only open rounds
  int64_t decided_start_unix_ms_ = 0;  // older rounds can still fail after a repair
};

}  // namespace decentd
