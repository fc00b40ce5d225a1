// "decent-auto" asks a committee that can decide without judges, and all members if in doubt.
#include <algorithm>
#include <vector>

#include "node/proof/delivery.h"
#include "node/proof/facts.h"
#include "node/questions/asking/council_models.h"

namespace decentd {
namespace {

constexpr uint32_t kFirstCommittee = 3;
// In points.
constexpr double kClearPreference = 1;  // smaller differences between good answers do not matter

// Whether the members of the committee disagree about the best answer, or do not find it good.
bool NeedsAllMembers(const SharedProof& proof, const InquiryRequest& request) {
  const CheckedBundle& committee_round = *proof;
  if (!committee_round.aggregate) return true;
  const Delivery delivery = DeliveryOf(*proof, {&request.offer, Demand{request.min_confidence}});
  if (delivery.ending == Delivery::Ending::kLowConfidence) return true;
  // Another member may share one of the calls, or outvote them.
  const std::optional<Assurance>& calls = delivery.assurance;
  if (calls && (calls->level != Level::kAgreed || calls->withheld != Withheld::kNo)) return true;
  if (committee_round.verdict.unjudged()) return false;
  const size_t winner = WinnerIn(*committee_round.aggregate);
  const double shown = static_cast<double>(committee_round.aggregate->points[winner]) / 1e6;
  if (shown < kGoodPoints) return true;
  const Roster& roster = committee_round.roster;
  const std::vector<size_t>& support = committee_round.aggregate->support[winner];
  for (const AggregateSheet& sheet : committee_round.input->sheets) {
    const double of_winner = PointsUnder(roster, sheet.entries[winner]);
    // Among equal results, a preference is noise or style, unless the judge rejects the winner.
    const bool rejects = of_winner < roster.parameters().min_call_score;
    for (size_t rival = 0; rival < sheet.entries.size(); ++rival) {
      if ((rejects || !std::ranges::binary_search(support, rival)) &&
          PointsUnder(roster, sheet.entries[rival]) >= of_winner + kClearPreference) {
        return true;
      }
    }
  }
  return false;
}

void AskCommittee(const Roster& roster, InquiryRequest& request) {
  const int equal = roster.min_equal_answers();
  const uint32_t size = std::max(kFirstCommittee, static_cast<uint32_t>(equal));
  request.committee = request.min_score || LargestCommittee(roster) < size ? 0 : size;
  if (request.asked().size() == 1) return;  // only the client can waive a lone member's scores
  // Only judges see the same result in other words, and no second round follows all members.
  const bool needs_judges =
      request.committee == 0 && request.min_confidence == ConfidenceLevel::kHigh;
  request.judges_optional = request.candidates.empty() && !needs_judges;
}

bool AskAllMembers(std::span<const SharedProof> rounds, const InquiryRequest& request, Step& step) {
  const CheckedBundle& first = *rounds.front();
  if (rounds.size() > 1 || first.query.committee == 0 || !NeedsAllMembers(rounds[0], request)) {
    return false;
  }
  step.query.Repeat(first.roster, first.query);
  step.query.committee = 0;
  step.fixed_committee = true;
  // Equal answers must not override the doubts of the committee's judges.
  if (first.aggregate) step.query.judges_optional = false;
  step.reason = "The committee's result is not certain enough.";
  return true;
}

}  // namespace

extern const Policy kAutomatic{kAutoModelName, AskCommittee, AskAllMembers};

}  // namespace decentd
