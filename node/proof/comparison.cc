#include "node/proof/comparison.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "node/core/aggregate/same_result.h"
#include "node/core/aggregate/support.h"
#include "node/core/candidates.h"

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

// Empty unless most asked workers, and at least w, share a result.
std::vector<size_t> MajorityOf(const Roster& roster, const SameResults& results, size_t answers) {
  const auto most = static_cast<size_t>(roster.panel_size(Phase::kAnswer) / 2) + 1;
  const size_t needed = std::max(most, aggregate::MinShared(roster));
  // Each group of this size has one of these answers.
  for (size_t first = 0; first + needed <= answers; ++first) {
    std::vector<size_t> group = ConfirmedGroupOf(results, first, answers);
    if (group.size() >= needed) return group;
  }
  return {};
}

// Whether the sheet notes a result for the group, and another one for the answer.
bool NotesOtherResult(const AggregateSheet& sheet, const SameResults& results, size_t answer,
                      const std::vector<size_t>& group) {
  const auto claim = [&](size_t one) -> const auto& { return sheet.entries[results.Chosen(one)].claim; };
  return !claim(answer).empty() &&
         std::ranges::any_of(group, [&](size_t one) { return !claim(one).empty(); }) &&
         std::ranges::none_of(group, [&](size_t one) { return claim(one) == claim(answer); });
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
  if (group.empty()) return {};
  Comparison comparison;
  for (const size_t one : group) comparison.agreeing.Add(answers[one].author);
  for (size_t other = 0; other < answers.size(); ++other) {
    if (std::ranges::any_of(group, [&](size_t one) { return results.AreSame(one, other); })) continue;
    // A missing confirmation is no difference, or one faulty judge beside a late one would suffice.
    const auto noting = std::ranges::count_if(input.sheets, [&](const AggregateSheet& sheet) {
      return NotesOtherResult(sheet, results, other, group);
    });
    if (std::cmp_greater_equal(noting, aggregate::MinSheets(roster))) {
      comparison.outvoted.Add(answers[other].author);
    }
  }
  return comparison;
}

}  // namespace decentd::members
