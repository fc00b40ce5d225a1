#include "tools/selection/leaders.h"

#include <vector>

#include "node/core/points.h"
#include "tools/decentctl/tables/grading/statistics.h"

namespace decentd::evaluation {

double LeaderIsRight(const Trial& trial, size_t quorum, bool chooses) {
  const std::vector<AggregateSheet>& sheets = trial.input.sheets;
  const auto points = [&](size_t judge, size_t answer) -> double {
    return Points(sheets[judge].entries[answer], Reading::kCriteria);
  };
  const size_t members = trial.grades.size();
  Sample right;
  for (size_t first = 0; first < members; ++first) {
    size_t winner = 0, most_votes = 0;
    for (size_t turn = 0; turn < members && most_votes < quorum; ++turn) {
      const size_t leader = (first + turn) % members;
      size_t proposal = leader, votes = 0;
      for (size_t i = 0; chooses && i < members; ++i) {
        if (points(leader, i) > points(leader, proposal)) proposal = i;
      }
      for (size_t i = 0; i < members; ++i) votes += i == leader || points(i, proposal) > 10;
      if (votes <= most_votes) continue;
      most_votes = votes;
      winner = proposal;
    }
    right.push_back(trial.grades[winner].right);
  }
  return Mean(right);
}

}  // namespace decentd::evaluation
