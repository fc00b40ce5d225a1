#include "node/council/council_models.h"

#include <algorithm>
#include <numeric>

#include "absl/strings/str_cat.h"
#include "node/proof/delivery.h"

namespace decentd {
namespace {

constexpr uint32_t kFirstCommittee = 3;  // of "decent-auto"
// In points from 0 to 20, the mean of the criteria.
constexpr double kGoodScore = 15;
constexpr double kClearPreference = 1;  // smaller differences between good answers do not matter

double PointsOf(const SheetEntry& entry) {
  const uint64_t total = std::accumulate(entry.scores.begin(), entry.scores.end(), uint64_t{0});
  return static_cast<double>(total) / 1e3 / static_cast<double>(entry.scores.size());
}

}  // namespace

uint32_t LargestCommittee(const Roster& roster) {
  return static_cast<uint32_t>(
      std::max(roster.panel_size(Phase::kAnswer), roster.panel_size(Phase::kSheet)) - 1);
}

std::string ModelNameOf(uint32_t committee) {
  return committee == 0 ? kModelName : absl::StrCat(kModelName, "-", committee);
}

std::vector<std::string> ModelNames(const Roster& roster) {
  std::vector<std::string> names{kModelName, kAutoModelName};
  for (uint32_t size = LargestCommittee(roster); size > 0; --size) {
    names.push_back(ModelNameOf(size));
  }
  return names;
}

std::string_view WithoutProgress(std::string_view model) {
  constexpr std::string_view kSuffix = "-progress";
  if (model.ends_with(kSuffix)) model.remove_suffix(kSuffix.size());
  return model;
}

std::optional<uint32_t> CommitteeOf(const Roster& roster, std::string_view model) {
  model = WithoutProgress(model);
  if (model == kModelName) return 0;
  if (model == kAutoModelName) {
    const int equal = roster.Allows(Feature::kJudgesOptional) ? roster.min_equal_answers() : 0;
    const uint32_t size = std::max(kFirstCommittee, static_cast<uint32_t>(equal));
    return LargestCommittee(roster) < size ? 0 : size;
  }
  for (uint32_t size = LargestCommittee(roster); size > 0; --size) {
    if (model == ModelNameOf(size)) return size;
  }
  return std::nullopt;
}

bool NeedsAllMembers(const CheckedBundle& committee_round) {
  if (!committee_round.aggregate) return true;
  // Another member may share one of the calls, or outvote them.
  const std::optional<Assurance> calls = AssuranceOf(committee_round);
  if (calls && (calls->level != Level::kAgreed || calls->withheld != Withheld::kNo)) return true;
  if (committee_round.verdict.unjudged()) return false;
  const size_t winner = committee_round.aggregate->ranking.front();
  const double shown = static_cast<double>(committee_round.aggregate->shown_scores[winner]) / 1e6;
  if (shown < kGoodScore) return true;
  return std::ranges::any_of(committee_round.input->sheets, [&](const AggregateSheet& sheet) {
    const double of_winner = PointsOf(sheet.entries[winner]);
    return std::ranges::any_of(sheet.entries, [&](const SheetEntry& entry) {
      return PointsOf(entry) >= of_winner + kClearPreference;
    });
  });
}

}  // namespace decentd
