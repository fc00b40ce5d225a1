#include "node/proof/comparison.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "node/core/aggregate/same_result.h"
#include "node/core/aggregate/support.h"
#include "node/core/candidates.h"
#include "node/core/second_pass.h"

namespace decentd::members {
namespace {

using aggregate::SameResults;

// Each pair of these answers has a confirmed result, so a vague answer joins no two results.
std::vector<size_t> ConfirmedGroupOf(const SameResults& results, size_t first, size_t answers) {
  std::vector<size_t> group{first};
  for (size_t next = 0; next < answers; ++next) {
    const auto confirms = [&](size_t one) { return results.AreConfirmed(one, next); };
    if (next != first && std::ranges::all_of(group, confirms)) group.push_back(next);
  }
  return group;
}

// Most asked workers, and at least w.
size_t MinAgreeing(const Roster& roster) {
  const auto most = static_cast<size_t>(roster.panel_size(Phase::kAnswer) / 2) + 1;
  return std::max(most, aggregate::MinShared(roster));
}

// Empty unless enough answers share a confirmed result.
std::vector<size_t> MajorityOf(const Roster& roster, const SameResults& results, size_t answers) {
  const size_t needed = MinAgreeing(roster);
  // Each group of this size has one of these answers.
  for (size_t first = 0; first + needed <= answers; ++first) {
    std::vector<size_t> group = ConfirmedGroupOf(results, first, answers);
    if (group.size() >= needed) return group;
  }
  return {};
}

// Whether the answer could have the result of the confirmed group or, without one, of enough
// others. A faulty member can prevent a confirmation by its sheet beside a late judge, or by
// copying a JSON value that differs only in a detail. Only the rounds in which its victim differs
// would then count.
bool MayAgree(const Roster& roster, const AggregateInput& input, const SameResults& results,
              size_t answer, const std::vector<size_t>& group) {
  const int missing = roster.panel_size(Phase::kSheet) - static_cast<int>(input.sheets.size());
  const int assumed = std::min(missing, roster.panel_faulty(Phase::kSheet));
  const auto may_be_same = [&](size_t other) {
    const int equal = results.ClaimsOf(results.Chosen(answer), results.Chosen(other)).equal;
    return results.AreConfirmed(answer, other) || equal + assumed >= EnoughJudges(roster);
  };
  if (!group.empty()) return std::ranges::all_of(group, may_be_same);
  size_t sharing = 0;
  for (size_t other = 0; other < input.answers.size(); ++other) sharing += may_be_same(other);
  return sharing >= MinAgreeing(roster);
}

// Whether the sheet notes a result for the group, and another one for the answer.
bool NotesOtherResult(const AggregateSheet& sheet, const SameResults& results, size_t answer,
                      const std::vector<size_t>& group) {
  const auto claim = [&](size_t one) -> const auto& {
    return sheet.entries[results.Chosen(one)].claim;
  };
  return !claim(answer).empty() &&
         std::ranges::any_of(group, [&](size_t one) { return !claim(one).empty(); }) &&
         std::ranges::none_of(group, [&](size_t one) { return claim(one) == claim(answer); });
}

bool IsOutvoted(const Roster& roster, const AggregateInput& input, const SameResults& results,
                size_t answer, const std::vector<size_t>& group) {
  if (std::ranges::any_of(group, [&](size_t one) { return results.AreSame(one, answer); })) {
    return false;
  }
  // A missing confirmation is no difference, or one faulty judge beside a late one would suffice.
  const auto noting = std::ranges::count_if(input.sheets, [&](const AggregateSheet& sheet) {
    return NotesOtherResult(sheet, results, answer, group);
  });
  return std::cmp_greater_equal(noting, aggregate::MinSheets(roster));
}

}  // namespace

Comparison CompareResults(const Roster& roster, const AggregateInput& input) {
  const std::vector<AggregateAnswer>& answers = input.answers;
  const auto has_calls = [](const AggregateAnswer& one) { return !one.calls.empty(); };
  if (input.second_pass || IsCandidate(answers.front().author) ||
      std::ranges::any_of(answers, has_calls)) {
    return {};
  }
  const SameResults results(roster, input);
  const std::vector<size_t> group = MajorityOf(roster, results, answers.size());
  Comparison comparison;
  for (size_t one = 0; one < answers.size(); ++one) {
    if (IsOutvoted(roster, input, results, one, group)) {
      comparison.outvoted.Add(answers[one].author);
    } else if (MayAgree(roster, input, results, one, group)) {
      comparison.agreeing.Add(answers[one].author);
    }
  }
  return comparison;
}

}  // namespace decentd::members
