#include "node/questions/asking/revision.h"

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include "node/base/text/text.h"
#include "node/core/nonce_marks.h"
#include "node/core/second_pass.h"
#include "node/proof/merge.h"
#include "node/questions/asking/council_models.h"

namespace decentd {
namespace {

// Empty if the proof allows a revision.
std::string WhyNoRevision(const CheckedBundle& round) {
  // In the order of NoMerge.
  constexpr std::array kCauses{"it has no answer", "it only scored given answers",
                               "its answer is a tool call", "it has no different answers to merge"};
  if (IsCheck(round.query)) return "it is a check";
  if (round.query.parent) return "it is already a second pass";
  if (round.query.review) return "it is a review";
  if (const auto why = WhyNoMerge(round)) return kCauses[static_cast<size_t>(*why)];
  if (round.query.committee != 0) {
    return "a random committee answered it, and a second pass would ask other members";
  }
  return "";
}

}  // namespace

bool IsWorthRevising(const CheckedBundle& round) {
  // A merged answer is at most `medium`, so a minimum of `high` would withhold it.
  return WhyNoRevision(round).empty() && QuotesUsefulDraft(round) &&
         MinConfidenceOf(round.query) != ConfidenceLevel::kHigh;
}

absl::Status Revise(SharedProof round, const Roster& roster, InquiryRequest& request) {
  const auto reject = [&](const std::string& why) {
    return InvalidArgument("cannot revise round ", round->round.Hex().substr(0, 8), ": ", why,
                           ". No model was asked; ask a new question instead");
  };
  if (const std::string why = WhyNoRevision(*round); !why.empty()) return reject(why);
  if (round->roster.cluster_id() != roster.cluster_id()) {
    return reject("the council has changed since that round");
  }
  const bool other_members =
      !request.choice().list().empty() && request.asked() != round->query.members;
  const bool other_policy = !request.policy.empty() && request.policy != kMergeModelName;
  if (other_members || other_policy || request.committee != 0) {
    return reject("a revision keeps the round's members, but the request chooses others");
  }
  request.Repeat(round->roster, round->query);
  request.EditText().clear();  // the second pass takes it from the proof
  request.policy = kMergeModelName;
  request.min_confidence = std::max(request.min_confidence, MinConfidenceOf(round->query));
  request.revises = std::move(round);
  return absl::OkStatus();
}

}  // namespace decentd
