#include <algorithm>

#include "node/core/aggregate/rules.h"

namespace decentd::aggregate {
namespace {

// Compares answer `a` with answer `b` by the scores of these judges. Duel(b, a) is the negative.
Score Duel(const ScoreTable& table, size_t a, size_t b, const std::vector<size_t>& judges) {
  std::vector<int64_t> differences;
  int64_t head_count = 0;
  for (size_t e : judges) {
    const int64_t difference = table.Total(e, a) - table.Total(e, b);
    differences.push_back(difference);
    head_count += (difference > 0) - (difference < 0);
  }
  return {DoubledMedian(std::move(differences)), head_count};
}

}  // namespace

std::vector<Score> DuelScores(const ScoreTable& table,
                              const std::function<bool(size_t, size_t)>& meet) {
  std::vector<Score> scores;
  for (size_t i = 0; i < table.answers(); ++i) {
    Score worst;
    bool fought = false;
    for (size_t j = 0; j < table.answers(); ++j) {
      if (j == i || (meet && !meet(i, j))) continue;
      const Score duel = Duel(table, i, j, table.CountedForPair(i, j));
      // The worst head count can come from another duel than the worst median.
      worst.first = fought ? std::min(worst.first, duel.first) : duel.first;
      worst.second = fought ? std::min(worst.second, duel.second) : duel.second;
      fought = true;
    }
    scores.push_back(worst);
  }
  return scores;
}

bool DuelsContested(const ScoreTable& table, size_t winner, const std::vector<size_t>& rivals) {
  const size_t faulty = table.faulty();
  for (size_t rival : rivals) {
    // Without the sheets of the faulty judges, judges with ties to one of the two answers may count
    // again.
    for (size_t missing : {size_t{0}, faulty}) {
      const std::vector<size_t> judges = table.CountedForPair(winner, rival, missing);
      const int64_t lead = Duel(table, winner, rival, judges).second;
      if (lead <= static_cast<int64_t>(faulty)) return true;
    }
  }
  return false;
}

}  // namespace decentd::aggregate
