// A client's question, and the rounds that answer it:
//
//   request -> Inquiry -> Step -> Query -> round -> proof -> Inquiry -> next Step, or a result
//
// A front end only signs each step, waits for its proof, and prints the result. The inquiry uses no
// network and no clock, so the same proofs always lead to the same steps. A repeated request and an
// interrupted evaluation therefore need only the earlier proofs to continue. Not thread-safe.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "node/core/roster.h"
#include "node/proof/bill.h"
#include "node/proof/delivery.h"
#include "node/proof/reported_confidence.h"
#include "node/proof/verify.h"
#include "node/questions/asking/cost.h"
#include "node/questions/asking/new_query.h"

namespace decentd {

using SharedProof = std::shared_ptr<const CheckedBundle>;

// The `min_score` of a judgement of actions that states none.
inline constexpr double kMinScoreOfAction = 10;

// SelectModel sets `policy` and `committee`. All steps have the same members, and draw their
// committees from them.
struct InquiryRequest : NewQuery {
  CostLimits cost_limits{};                         // for all rounds together
  std::optional<double> min_score{};                // of a judgement that serves as a gate
  std::optional<ConfidenceLevel> min_confidence{};  // see Demand
  bool asks_about_picture = false;  // the client's last message has one, so no note may replace it
  bool one_round = false;           // the client does not wait, so nobody can ask again
  SharedProof revises{};            // see Revise: this round replaces the first step
};

// Why a step is too expensive.
struct Overrun {
  std::string message;
  std::string limit{};  // its name in a request, or empty
};

// The next round of an inquiry.
struct Step {
  NewQuery query;
  CostLimits limits{};   // the rest of the request's limits
  std::string reason{};  // why the council is asked again, as a sentence without members' text
  bool fixed_committee = false;  // the limits reject the step instead of reducing the committee
  bool acted_on = false;         // a call or a gate, whose committee must tolerate faulty members

  // Reduces the committee until its estimate is within `limits` and, if possible, the client's
  // `budget`. `roster`: null if it is unknown. REQUIRES: as for LargestWithin.
  std::optional<Overrun> Afford(const std::vector<CostEstimate>& estimates, const Roster* roster,
                                const CostLimits& budget = {});
};

struct InquiryResult {
  SharedProof proof;  // of the round that the client receives; it can have failed
  Bill bill{};        // of all rounds
  std::optional<RoundId> earlier_round{}, later_round{};  // the rounds before and after it
  ToolOffer required{};            // queries of older rosters cannot carry the tools' requirements
  bool without_pictures = false;   // notes have replaced them
  SharedProof earlier{}, later{};  // the proofs of these rounds, if they have one
  bool over_limit = false;         // a further step was too expensive
  std::optional<Demand> demand{};  // no value: that of the round's query
  // What the client receives, and how far it can be trusted. Front ends only read these.
  Delivery delivery{};
  ReportedConfidence confidence{};

  void Derive();  // computes the last two from the others
};

// The result of a question that needed only this round. See DeliveryTerms for the options.
InquiryResult ResultOfOneRound(SharedProof proof, const ToolOffer* required = nullptr,
                               std::optional<Demand> demand = std::nullopt);

class Inquiry {
 public:
  // `roster` can be null if the request has no policy. The plan counts on the request's members,
  // so call its Address first.
  Inquiry(InquiryRequest request, const Roster* roster);

  // Whether a round can follow one whose answer the client could receive.
  bool has_policy() const { return !first_.policy.empty(); }

  // Call it once. The step takes the conversation, which can be megabytes.
  Step First();
  // The round of the last step, if a node may have it. It is on the bill even without a proof.
  void Sent(const std::optional<RoundId>& round) { open_ = round; }
  const std::optional<RoundId>& open() const { return open_; }
  // A cost limit or a budget has rejected the last step.
  void OverLimit() { over_limit_ = true; }
  // The front end asks no further step, so the last proof has the result.
  void End() { ended_ = true; }
  // Accepts the proof of the last step. No value: the inquiry has ended.
  std::optional<Step> Next(SharedProof proof);

  // Call it when the inquiry has ended, or when its last step cannot be sent or leaves no proof.
  // No value: the front end reports the failure of this step.
  std::optional<InquiryResult> Result() const;

 private:
  Step Repetition() const;
  bool MayRepeatCall(const CheckedBundle& last) const;
  SharedProof Fallback() const;

  InquiryRequest first_;
  bool optional_pictures_ = false, without_pictures_ = false, ended_ = false, over_limit_ = false;
  std::vector<SharedProof> proofs_;
  SharedProof rejected_;     // the first round whose best call the judges rejected
  size_t policy_start_ = 0;  // the policy sees the proofs from here on
  std::optional<RoundId> open_;
  Bill bill_;
};

}  // namespace decentd
