// A round whose answers are graded, and the same round under other conditions. Pure.
#pragma once

#include <optional>
#include <vector>

#include "node/core/aggregate.h"
#include "tools/decentctl/tables/grading/grading.h"

namespace decentd::evaluation {

struct Trial {
  AggregateInput input{};       // without sheets if the round failed or needed no judges
  std::vector<Grade> grades{};  // one for each answer
  bool decided = true;
  uint32_t committee = 0;  // as in Query
  // Set if the round precedes the council's roster. Its members have the same positions in both.
  const Roster* earlier = nullptr;

  const Roster& OwnRoster(const Roster& council) const { return earlier ? *earlier : council; }
  Roster Asked(const Roster& council) const {
    return OwnRoster(council).Committee(input.round, committee);
  }
  std::optional<size_t> AnswerOf(NodeIndex member) const;
  const AggregateSheet* SheetOf(NodeIndex member) const;
};

// Whether the client receives a right answer. A failed round and a withheld call are wrong.
bool CouncilIsRight(const Roster& council, Rule rule, const Trial& trial);

// The chance that a random answer with a most frequent result is right.
double PluralityIsRight(const Trial& trial);

// The round without the member's answer and sheet. It fails if too few remain.
Trial Without(const Roster& council, Trial trial, NodeIndex member);

// Replaces the answer at `to`. All judges score the copy like the original.
void CopyAnswer(Trial& trial, size_t from, size_t to);

// The first member copies the most frequent wrong answer, and the other judges score the copy like
// the original. All `members` give the copy full points, and other answers 0. If the first one has
// no answer, they favour the original. If all answers are right, the round stays unchanged.
Trial TurnedFaulty(Trial trial, const std::vector<NodeIndex>& members);

}  // namespace decentd::evaluation
