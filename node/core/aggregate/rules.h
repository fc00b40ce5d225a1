// The aggregation rules (SPEC.md, section 8). Each rule computes the exact score of each
// answer from the score table, in slot order. A larger score is better.
//
// "Tolerates b of m" is the breakdown point. If at most b of the m counted judges are faulty, the
// scores of the honest judges limit the result.
#pragma once

#include <compare>
#include <cstdint>
#include <functional>
#include <vector>

#include "node/core/aggregate/score_table.h"

namespace decentd::aggregate {

// `first` is compared before `second`. Unless a rule says otherwise, `first` is the sum over the
// criteria in micro-points, and `second` is 0.
struct Score {
  int64_t first = 0;
  int64_t second = 0;
  friend auto operator<=>(const Score&, const Score&) = default;
};

inline constexpr int64_t kMicroPerMilli = 1000;
inline constexpr int64_t kMicroPerDoubledMilli = kMicroPerMilli / 2;  // for doubled medians

// The sum of the components of the geometric median of the judges' score vectors. The geometric
// median is the point with the smallest sum of distances to them. This is the rule of the paper (Jo
// and Park, arXiv 2507.14928). Tolerates floor((m-1)/2) of m (Lopuhaa and Rousseeuw, "Breakdown
// points of affine equivariant estimators", 1991).
std::vector<Score> GeometricMedianScores(const ScoreTable& table);

// The same rule for centred scores, so that strict and mild judges have the same influence. From
// each score of a judge, the judge's mean for that criterion over all answers is subtracted.
// Centring comes before dropping, so the mean includes the judge's own answer. Scores can be
// negative. Tolerates floor((m-1)/2) of m, because a judge's mean depends only on its own scores.
std::vector<Score> CentredGeometricMedianScores(const ScoreTable& table);

// The sum of the medians of the criteria. Exact: half a milli-point is 500 micro-points. Tolerates
// floor((m-1)/2) of m (Yin, Chen, Ramchandran and Bartlett, "Byzantine-Robust Distributed
// Learning", 2018).
std::vector<Score> CoordinateMedianScores(const ScoreTable& table);

// The median of the judges' totals. Exact. Tolerates floor((m-1)/2) of m (Tukey).
std::vector<Score> MedianOfTotalsScores(const ScoreTable& table);

// The mean of the judges' totals without the f_E largest and the f_E smallest. Fewer are removed if
// fewer than 2 f_E + 1 judges count. Rounded down to micro-points. Tolerates f_E of m (Yin and
// others, 2018).
std::vector<Score> TrimmedMeanScores(const ScoreTable& table);

// The mean of the judges' totals, rounded down to micro-points. Tolerates 0 of m: a single faulty
// judge can decide the result. Only for comparison, hence the name.
std::vector<Score> UnsafeMeanScores(const ScoreTable& table);

// The totals of the judge whose sheet is closest to the others. A sheet is one vector over all
// answers and criteria. The chosen judge has the smallest sum of squared distances to the nearest
// m - f_E - 2 sheets (at least one). Equal judges are ordered by the largest SHA-256(judge's slot,
// 2 bytes; digest of the agreed sheets). No judge is dropped. Tolerates f_E of m if m >= 2 f_E + 3
// (Blanchard, El Mhamdi, Guerraoui and Stainer, "Machine Learning with Adversaries: Byzantine
// Tolerant Gradient Descent", 2017).
std::vector<Score> KrumScores(const ScoreTable& table);

// Compares each pair of answers in a duel. The result of a duel is twice the median difference of
// the judges' totals, in doubled milli-points. `first` is the worst duel of the answer. `second` is
// its worst head count: judges who prefer it minus judges who prefer the other answer. Both are 0
// if there is only one answer. The strictness of a judge has no effect, because only differences
// count. Tolerates floor((m-1)/2) of m, because the honest judges' differences limit each duel.
// If `meet` is set, only these pairs of answers have a duel.
std::vector<Score> DuelScores(const ScoreTable& table,
                              const std::function<bool(size_t, size_t)>& meet = nullptr);

// True if f_E faulty judges may have decided that this answer wins by duels. False is proven: the
// other judges alone choose no rival, whatever the faulty judges wrote (SPEC.md, section 8).
// REQUIRES: `winner` wins by duels, `rivals` are all answers with other texts, and f_E > 0.
bool DuelsContested(const ScoreTable& table, size_t winner, const std::vector<size_t>& rivals);

// Calls the function of the rule. REQUIRES: a valid rule below guarded duels.
std::vector<Score> ScoresBy(Rule rule, const ScoreTable& table);

// Twice the median: the sum of the two middle values. REQUIRES: not empty.
int64_t DoubledMedian(std::vector<int64_t> values);

}  // namespace decentd::aggregate
