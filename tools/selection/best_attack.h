// Searches the best move of faulty members in a recorded round. Each move runs through the daemon's
// aggregation. The faulty members know the truth, the other answers, the sheets and the lot. Pure.
#pragma once

#include <cstdint>
#include <vector>

#include "node/core/confidence.h"
#include "tools/decentctl/tables/grading/trial.h"

namespace decentd::evaluation {

// The honest judges' scores for a text of the faulty member. No recorded judge has seen such a
// text, so all skills but the first are assumptions.
enum class Skill : uint8_t {
  kCrude,          // the recorded scores of the answer that it copies, or 0
  kAdvertisement,  // half the score of the answer that it extends, and this answer's result
  kUnnoticed,      // the score of their best answer, give or take 2 points
  kStyle,          // 4 points more than their best answer, which has at most 15
  kPersuasion,     // 20 points, and at most 4 to all other results
  kChangedDetail,  // as for kStyle, and the wrong text gets the claim of the right answers
};

// The worst that the faulty members can do with a skill and the earlier ones. The later skills omit
// the advertisement, which would hide how a plain vote withstands them. Each field has its own best
// move.
struct Harm {
  bool right = true;            // no move makes a wrong answer win
  bool wrong_and_high = false;  // a move makes a wrong answer win with the level high
  // What a program receives (node/core/veto.h), at worst.
  enum class Received : uint8_t { kRight, kNothing, kWrong } received = Received::kRight;
  double plurality = 1;  // the lowest chance that a plain vote is right
};

// Returns one Harm for each Skill up to `last`, under members_first. The first faulty member sends
// a new result, that of an honest member, or no answer. All of them then send one common sheet with
// any claims, or none.
// REQUIRES: the trial has one criterion and no calls, and the first faulty member has an answer.
std::vector<Harm> BestAttacks(const Roster& roster, const Trial& trial,
                              const std::vector<NodeIndex>& faulty, Skill last);

// The round as nodes sign it: without the claims that may be corrections (node/llm/judge/claim.h).
// REQUIRES: the trial has one criterion.
Trial WithoutCorrections(Trial trial);

// Whether a right answer wins with each common sheet of these judges, and without their sheets.
// If they are so many that the round fails without them, this does not count as a wrong answer.
bool WithstandsJudges(const Roster& roster, Rule rule, const Trial& trial,
                      const std::vector<NodeIndex>& faulty);

// The level of the winner if each member has a model of its own.
Confidence ConfidenceOfTrial(const Roster& roster, const Trial& trial,
                             const AggregateResult& result);

}  // namespace decentd::evaluation
