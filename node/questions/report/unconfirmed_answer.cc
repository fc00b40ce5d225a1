#include "node/questions/report/unconfirmed_answer.h"

#include <algorithm>
#include <tuple>
#include <utility>
#include <variant>

#include "node/base/text/text.h"
#include "node/core/aggregate/support.h"
#include "node/core/canonical_arguments.h"
#include "node/core/nonce_marks.h"
#include "node/core/points.h"
#include "node/proof/facts.h"
#include "node/proof/merge.h"

namespace decentd {
namespace {

bool IsAnotherText(const CheckedBundle& second, size_t position) {
  const Answer& answer = AnswerAt(second, position);
  return answer.tool_calls.empty() &&
         second.input->answers[position].form != AggregateAnswer::Form::kInvalid &&
         !Trim(answer.text).empty() && Trim(answer.text) != Trim(second.query.parent->winner);
}

// Two texts in which no judge finds a result cannot differ in it.
bool ChangesSharedResult(const CheckedBundle& second, size_t position) {
  const Parent& parent = second.query.parent.value();
  if (!parent.shared) return false;
  // A CLAIM names only the main part of a value, so any other value can be a change.
  if (second.input->answers[position].form == AggregateAnswer::Form::kValue) {
    return CanonicalValue(AnswerAt(second, position).text) != CanonicalValue(parent.winner);
  }
  const auto finds_result = [&](const auto& slot) {
    const auto* sheet = std::get_if<Sheet>(&slot.second.payload);
    return sheet != nullptr && sheet->parent_winner &&
           !(sheet->parent_winner->claim.empty() && sheet->entries[position].claim.empty());
  };
  return std::ranges::count(AnswersWithFirstResult(second), position) == 0 &&
         std::ranges::any_of(second.sheets, finds_result);
}

// One element for each judge that has read both texts, and finds a fault only in the first.
std::vector<UnconfirmedAnswer> RepairsSeenIn(const CheckedBundle& second, size_t position) {
  const auto was_read = [](const SheetEntry& entry) { return !entry.declined && !entry.partial; };
  const std::string& author = second.roster.node(second.input->answers[position].author).name;
  std::vector<UnconfirmedAnswer> repairs;
  for (const auto& [judge, propose] : second.sheets) {
    const auto* sheet = std::get_if<Sheet>(&propose.payload);
    if (sheet == nullptr || !sheet->parent_winner || RanksOnly(*sheet)) continue;
    const SheetEntry &first = *sheet->parent_winner, &fresh = sheet->entries[position];
    if (!was_read(first) || !was_read(fresh)) continue;
    const double before = PointsUnder(second.roster, first);
    const double after = PointsUnder(second.roster, fresh);
    if (before >= kGoodPoints || after < kGoodPoints) continue;
    repairs.push_back({author, {second.roster.node(judge).name, after, fresh.reason}, before});
  }
  return repairs;
}

}  // namespace

Preferences PreferencesIn(const CheckedBundle& second) {
  std::vector<const Sheet*> sheets;
  for (const auto& [judge, propose] : second.sheets) {
    if (const auto* sheet = std::get_if<Sheet>(&propose.payload)) sheets.push_back(sheet);
  }
  return PreferencesOf(second.roster, second.query, *second.input, WinnerIn(*second.aggregate),
                       sheets);
}

std::optional<UnconfirmedAnswer> UnconfirmedAnswerOf(const CheckedBundle& second) {
  if (!IsMergePass(second.query) || !KeepsFirstWinner(second.reply)) return std::nullopt;
  // An answer without a level cannot meet a minimum.
  if (MinConfidenceOf(second.query) || PreferencesIn(second).for_first > 0) return std::nullopt;
  const size_t best = WinnerIn(*second.aggregate);
  if (!IsAnotherText(second, best) || ChangesSharedResult(second, best)) return std::nullopt;
  const std::vector<UnconfirmedAnswer> repairs = RepairsSeenIn(second, best);
  if (repairs.empty()) return std::nullopt;

  // Judges favour their own member's answer, so any other judge is the better witness.
  UnconfirmedAnswer answer = std::ranges::min(repairs, {}, [](const UnconfirmedAnswer& one) {
    return std::tuple(one.judged_by_author(), one.first_points);
  });
  std::vector<JudgeRemark> objections = ScoresOfAnswer(second, best);
  std::erase_if(objections, [](const JudgeRemark& one) { return one.points >= kGoodPoints; });
  std::ranges::stable_sort(objections, {}, &JudgeRemark::points);
  const size_t shown = std::min(objections.size(), aggregate::MinSheets(second.roster));
  answer.more_objections = objections.size() - shown;
  objections.resize(shown);
  answer.objections = std::move(objections);
  return answer;
}

Json UnconfirmedAnswerJson(const std::optional<UnconfirmedAnswer>& answer) {
  if (!answer) return {};
  Json objections = Json::array();
  for (const JudgeRemark& one : answer->objections) objections.push_back(RemarkJson(one));
  return {{"agent", answer->author},
          {"remark", RemarkJson(answer->remark)},
          {"first_score", answer->first_points},
          {"judged_by_author", answer->judged_by_author()},
          {"objections", std::move(objections)},
          {"more_objections", answer->more_objections}};
}

}  // namespace decentd
