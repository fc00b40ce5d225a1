// The agreed scores as input of the aggregation rules: m judges (rows), k answers and d criteria,
// all in slot order. Also tells which judges have ties to which answers.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

#include "node/core/aggregate.h"
#include "node/core/roster.h"

namespace decentd::aggregate {

// The relation of a judge to the author of an answer. Judges with a relation can be dropped, in
// this order.
enum class Tie : uint8_t { kNone = 0, kOwnAnswer = 1, kSameOwner = 2, kSameFamily = 3 };

class ScoreTable {
 public:
  // REQUIRES: the same as Aggregate(). Otherwise the process ends.
  ScoreTable(const Roster& roster, const AggregateInput& input);

  size_t judges() const { return judges_; }
  size_t answers() const { return answers_; }
  size_t criteria() const { return criteria_; }
  size_t faulty() const { return faulty_; }  // f_E: the maximum number of faulty judges

  // A score for one criterion, and the sum over all criteria, in milli-points.
  int64_t Mark(size_t judge, size_t answer, size_t criterion) const {
    return marks_[Cell(judge, answer) * criteria_ + criterion];
  }
  int64_t Total(size_t judge, size_t answer) const { return totals_[Cell(judge, answer)]; }

  // The judges whose scores for this answer count, ascending. The author of the answer is dropped
  // first, then judges with the author's owner, then judges with the author's model family. The
  // roster enables the last two. Each group is dropped only as a whole, and only if at least
  // 2 f_E + 1 judges remain.
  const std::vector<size_t>& Counted(size_t answer) const { return counted_[answer]; }

  std::vector<size_t> UntiedToPair(size_t a, size_t b) const;  // without ties to either answer

  // The judges who compare two answers, ascending. These are all judges without ties to either
  // answer, or all judges if fewer than 2 f_E + 1 + `missing` have no ties.
  std::vector<size_t> CountedForPair(size_t a, size_t b, size_t missing = 0) const;

  // How many of the judges of CountedForPair prefer each answer.
  struct Preferences {
    size_t judges = 0, for_a = 0, for_b = 0;
  };
  Preferences Compare(size_t a, size_t b) const;

  // Determines the order of judges that are equal by a rule.
  const Digest& JudgeLot(size_t judge) const { return judge_lots_[judge]; }

 private:
  // The judges of one answer are adjacent, because each duel reads them all.
  size_t Cell(size_t judge, size_t answer) const { return answer * judges_ + judge; }
  Tie TieOf(size_t judge, size_t answer) const { return ties_[Cell(judge, answer)]; }
  std::vector<size_t> CountJudgesOf(size_t answer) const;

  size_t judges_, answers_, criteria_, faulty_;
  std::vector<int32_t> marks_, totals_;
  std::vector<Tie> ties_;
  std::vector<std::vector<size_t>> counted_;
  std::vector<Digest> judge_lots_;
};

}  // namespace decentd::aggregate
