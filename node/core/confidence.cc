#include "node/core/confidence.h"

#include <algorithm>
#include <array>
#include <set>
#include <string>
#include <vector>

#include "node/core/aggregate/support.h"
#include "node/core/candidates.h"
#include "node/core/points.h"

namespace decentd {
namespace {

// Copies of one model make the same mistakes, so their agreement proves little.
constexpr size_t kMinDifferentModels = 3;
// Without claims, a text of this length is taken as its own result.
constexpr size_t kBareResultBytes = 64;

struct BasisRow {
  std::string_view name;
  std::optional<ConfidenceLevel> level;
};

// In the order of the enum.
constexpr BasisRow kBases[] = {
    {"judges_reject", ConfidenceLevel::kRejected},
    {"few_approvals", ConfidenceLevel::kLow},
    {"disagreement", ConfidenceLevel::kLow},
    {"weak_scores", ConfidenceLevel::kLow},
    {"overturned", ConfidenceLevel::kLow},
    {"plurality", ConfidenceLevel::kMedium},
    {"few_models", ConfidenceLevel::kMedium},
    {"good_scores", ConfidenceLevel::kMedium},
    {"merged", ConfidenceLevel::kMedium},
    {"agreement", ConfidenceLevel::kHigh},
    {"one_member", std::nullopt},
    {"judgement", std::nullopt},
    {"no_answer", std::nullopt},
    {"first_round", std::nullopt},
    {"review", std::nullopt},
};

int SheetsWithAtLeast(const Roster& roster, const AggregateInput& input, size_t position,
                      uint32_t points) {
  return static_cast<int>(std::ranges::count_if(input.sheets, [&](const AggregateSheet& sheet) {
    return PointsUnder(roster.parameters().rule, sheet.entries[position]) >= points;
  }));
}

// The judges on each side of min_call_score.
struct Approvals {
  Approvals(const Roster& roster, const AggregateInput& input, size_t position)
      : given(SheetsWithAtLeast(roster, input, position, roster.parameters().min_call_score)),
        refused(static_cast<int>(input.sheets.size()) - given),
        decisive(DecisiveJudges(roster)) {}

  int given, refused, decisive;
};

// Servers write one model as "org/Name", "name" and "name:latest".
std::string BareModelName(std::string_view model) {
  constexpr std::string_view kDefaultTag = ":latest";
  if (model.ends_with(kDefaultTag)) model.remove_suffix(kDefaultTag.size());
  std::string name(model.substr(model.rfind('/') + 1));
  for (char& c : name) {
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  }
  return name;
}

// Whether the winner's result has at least two members, and more than any other result.
bool LeadsOtherResults(const AggregateResult& result) {
  const std::vector<size_t>& support = result.support[result.ranking.front()];
  const auto differs = [&](size_t one) { return !std::ranges::binary_search(support, one); };
  return support.size() >= 2 && std::ranges::all_of(result.support, [&](const auto& other) {
           return std::ranges::count_if(other, differs) < std::ssize(support);
         });
}

Basis BasisOf(const Roster& roster, std::span<const Answer* const> answers,
              const AggregateInput& input, const AggregateResult& result) {
  const size_t winner = result.ranking.front();
  if (!input.sheets.empty()) {
    const Approvals approvals(roster, input, winner);
    if (approvals.refused >= approvals.decisive) return Basis::kJudgesReject;
    if (approvals.given < approvals.decisive) return Basis::kFewApprovals;
  }
  const auto asked = static_cast<size_t>(roster.panel_size(Phase::kAnswer));
  if (asked == 1) return Basis::kOneMember;
  const std::vector<size_t>& support = result.support[winner];
  // Of three or four members, these are all. A faulty one cannot replace an honest one.
  if (4 * support.size() > 3 * asked) {
    const bool independent = support.size() >= aggregate::MinShared(roster) &&
                             HasDifferentModels(answers, support);
    return independent ? Basis::kAgreement : Basis::kFewModels;
  }
  if (LeadsOtherResults(result)) return Basis::kPlurality;
  if (StatesResult(roster, input, winner, *answers[winner])) return Basis::kDisagreement;
  const int good = SheetsWithAtLeast(roster, input, winner, kGoodPoints);
  return 2 * good > std::ssize(input.sheets) ? Basis::kGoodScores : Basis::kWeakScores;
}

}  // namespace

std::string_view ConfidenceName(ConfidenceLevel level) {
  return std::array{"rejected", "low", "medium", "high"}[static_cast<size_t>(level)];
}

std::optional<ConfidenceLevel> ParseMinConfidence(std::string_view name) {
  using enum ConfidenceLevel;
  for (const ConfidenceLevel level : {kLow, kMedium, kHigh}) {
    if (name == ConfidenceName(level)) return level;
  }
  return std::nullopt;
}

std::string_view BasisName(Basis basis) { return kBases[static_cast<size_t>(basis)].name; }

Confidence Confidence::On(Basis other) const {
  return {kBases[static_cast<size_t>(other)].level, other, agreeing, asked};
}

Confidence ConfidenceOf(const Roster& roster, std::span<const Answer* const> answers,
                        const AggregateInput& input, const AggregateResult& result) {
  if (IsCandidate(input.answers.front().author)) return {.basis = Basis::kJudgement};
  const Confidence counts{
      .agreeing = static_cast<int>(result.support[result.ranking.front()].size()),
      .asked = roster.panel_size(Phase::kAnswer)};
  return counts.On(BasisOf(roster, answers, input, result));
}

// Each scripted member has a script of its own.
bool HasDifferentModels(std::span<const Answer* const> answers, std::span<const size_t> among) {
  std::multiset<std::string> names;
  for (const size_t position : among) names.insert(BareModelName(answers[position]->model));
  const size_t scripted = names.erase("scripted");
  return scripted + std::set(names.begin(), names.end()).size() >= kMinDifferentModels;
}

int DecisiveJudges(const Roster& roster) {
  return std::min(static_cast<int>(aggregate::MinShared(roster)), roster.panel_size(Phase::kSheet));
}

bool StatesResult(const Roster& roster, const AggregateInput& input, size_t position,
                  const Answer& answer) {
  const AggregateAnswer& read = input.answers[position];
  if (!read.calls.empty() || read.form != AggregateAnswer::Form::kText) return true;
  const bool has_claims = roster.Allows(Feature::kClaims);
  if (!has_claims && answer.text.size() <= kBareResultBytes) return true;
  const auto finds_result = [&](const AggregateSheet& sheet) {
    // Older sheets show only that the answer of the judge's own member has a result.
    return has_claims ? !sheet.entries[position].claim.empty()
                      : std::ranges::any_of(sheet.entries, &SheetEntry::same_result);
  };
  // Half suffice, so that a faulty judge cannot turn a disputed result into a good essay.
  return 2 * std::ranges::count_if(input.sheets, finds_result) >= std::ssize(input.sheets);
}

bool IsApprovalSettled(const Roster& roster, const AggregateInput& input, size_t position,
                       int missing) {
  const Approvals approvals(roster, input, position);
  const auto is_open = [&](int judges) {
    return judges < approvals.decisive && judges + missing >= approvals.decisive;
  };
  return approvals.refused >= approvals.decisive ||
         (!is_open(approvals.refused) && !is_open(approvals.given));
}

}  // namespace decentd
