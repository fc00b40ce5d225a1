#include "node/core/aggregate.h"

#include <algorithm>
#include <set>

#include "node/core/aggregate/guarded_duels.h"
#include "node/core/aggregate/ranking.h"
#include "node/core/aggregate/rules.h"
#include "node/core/aggregate/score_table.h"
#include "node/core/aggregate/support.h"
#include "node/core/check.h"

namespace decentd {
namespace aggregate {

std::vector<Score> ScoresBy(Rule rule, const ScoreTable& table) {
  switch (rule) {
    case Rule::kGeometricMedian:
      return GeometricMedianScores(table);
    case Rule::kCentredGeometricMedian:
      return CentredGeometricMedianScores(table);
    case Rule::kDuels:
      return DuelScores(table);
    case Rule::kCoordinateMedian:
      return CoordinateMedianScores(table);
    case Rule::kTrimmedMean:
      return TrimmedMeanScores(table);
    case Rule::kMedianOfTotals:
      return MedianOfTotalsScores(table);
    case Rule::kKrum:
      return KrumScores(table);
    case Rule::kUnsafeMean:
      return UnsafeMeanScores(table);
    case Rule::kGuardedDuels:
      break;
  }
  Require(false, "an aggregation rule is one of the enum");
  return {};
}

}  // namespace aggregate

Digest TextDigest(const Answer& answer) {
  const Digest text = Sha256(answer.text);
  if (answer.tool_calls.empty()) return text;
  std::string parts(text.View());
  for (const ToolCall& call : answer.tool_calls) {
    parts += Sha256(call.name).View();
    parts += Sha256(call.arguments).View();
  }
  return Sha256(parts);
}

namespace {

AggregateResult ByGuardedDuels(const Roster& roster, const AggregateInput& input,
                               const aggregate::ScoreTable& table) {
  const aggregate::GuardedDuels duels(roster, input, table);
  AggregateResult result;
  result.ranking = duels.ranking();
  const size_t winner = result.ranking.front();
  result.shown_scores = aggregate::ShownScores(Rule::kMedianOfTotals, table,
                                               aggregate::MedianOfTotalsScores(table), winner);
  std::set<Digest> best{input.answers[winner].result};
  for (size_t i = 0; i < input.answers.size(); ++i) {
    result.losses.push_back(duels.LossOf(i));
    if (result.losses.back() == Loss::kLot) best.insert(input.answers[i].result);
  }
  result.tie = best.size() > 1 ? static_cast<int>(best.size()) : 0;
  if (table.faulty() > 0) result.contested = !duels.IsSettled(table.faulty());
  result.digest = aggregate::ResultDigest(Rule::kGuardedDuels, duels.scores(), result.ranking);
  return result;
}

AggregateResult ByScores(Rule rule, const AggregateInput& input,
                         const aggregate::ScoreTable& table) {
  const std::vector<aggregate::Score> scores = aggregate::ScoresBy(rule, table);
  AggregateResult result;
  result.ranking = aggregate::Rank(input, scores);
  const size_t winner = result.ranking.front();
  result.shown_scores = aggregate::ShownScores(rule, table, scores, winner);
  std::set<Digest> best;
  std::vector<size_t> rivals;
  for (size_t i = 0; i < scores.size(); ++i) {
    const Digest& text = input.answers[i].text;
    if (scores[i] == scores[winner]) best.insert(text);
    if (text != input.answers[winner].text) rivals.push_back(i);
  }
  result.tie = best.size() > 1 ? static_cast<int>(best.size()) : 0;
  if (rule == Rule::kDuels && table.faulty() > 0) {
    result.contested = aggregate::DuelsContested(table, winner, rivals);
  }
  result.losses.assign(scores.size(), Loss::kNone);
  result.digest = aggregate::ResultDigest(rule, scores, result.ranking);
  return result;
}

}  // namespace

AggregateResult Aggregate(const Roster& roster, Rule rule, const AggregateInput& input) {
  const aggregate::ScoreTable table(roster, input);
  AggregateResult result = rule == Rule::kGuardedDuels ? ByGuardedDuels(roster, input, table)
                                                       : ByScores(rule, input, table);
  result.sheet_distance = aggregate::SheetDistances(table, result.shown_scores);
  result.support = aggregate::Support(input);
  return result;
}

}  // namespace decentd
