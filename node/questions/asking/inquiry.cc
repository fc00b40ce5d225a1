#include "node/questions/asking/inquiry.h"

#include <algorithm>
#include <span>
#include <utility>

#include "absl/strings/str_cat.h"
#include "node/base/text/text.h"
#include "node/core/equal_answers.h"
#include "node/core/second_pass.h"
#include "node/proof/delivery.h"
#include "node/proof/facts.h"
#include "node/questions/asking/council_models.h"
#include "node/questions/asking/optional_pictures.h"
#include "node/questions/asking/picture_readers.h"
#include "node/questions/asking/signed_query.h"

namespace decentd {
namespace {

std::optional<double> Lower(const std::optional<double>& a, const std::optional<double>& b) {
  if (a && b) return std::min(*a, *b);
  return a ? a : b;
}

// A committee would leave out judges who can hold a call.
bool NeedsAllJudges(const Query& query) {
  return GuardOf(query.offer) != Guard::kNone && query.offer.use != ToolUse::kNone &&
         query.candidates.empty();
}

Overrun TooExpensive(const CostEstimate& least, const MemberCosts& members,
                     const CostLimits& limits, const Query& query) {
  const char* all = query.members.empty() ? "the council" : "the choice of members";
  const bool by_tokens = limits.ExceededInTokens(least.cost);
  const char* limit = by_tokens ? "max_total_tokens" : "max_cost_usd";
  return {
      absl::StrCat(
          "the limit is too low: ",
          least.committee == 0 ? all : Concat("a committee of ", least.committee), " needs about ",
          by_tokens
              ? absl::StrCat(static_cast<int64_t>(*least.cost.total_tokens), " tokens (limit ",
                             static_cast<int64_t>(*limits.max_total_tokens))
              : absl::StrCat(*least.cost.usd, " USD (limit ", *limits.max_cost_usd),
          ", ", limit, ")", NoteOnMostExpensive(members, by_tokens),
          "; raise the limit or shorten the conversation"),
      limit};
}

// Whether low scores withhold the best call. Another round does not help a call that lacks
// agreement, or that is too long for the judges.
bool JudgesRejectCall(const CheckedBundle& proof) {
  const std::optional<Assurance> calls = AssuranceOf(proof);
  if (!calls) return false;
  if (calls->withheld != Withheld::kNotReviewed) return calls->withheld == Withheld::kRejected;
  return std::ranges::any_of(proof.input->sheets, [&](const AggregateSheet& sheet) {
    return PointsUnder(proof.roster, sheet.entries[WinnerIn(*proof.aggregate)]) <
           proof.roster.parameters().min_call_score;
  });
}

// Also the calls that lost count: in another round, one of them could win without its objection.
bool HasGuardedCall(const CheckedBundle& proof) {
  for (size_t i = 0; i < proof.input->answers.size(); ++i) {
    if (CallsGuardedTool(proof.query.offer, AnswerAt(proof, i))) return true;
  }
  return proof.query.judge_harm;
}

bool HasReply(const CheckedBundle& proof) {
  return proof.aggregate && !KeepsFirstWinner(proof.reply);
}

}  // namespace

std::optional<Overrun> Step::Afford(const std::vector<CostEstimate>& estimates,
                                    const Roster* roster, const CostLimits& budget) {
  const int faulty = NeedsAllJudges(query) ? static_cast<int>(limits::kMaxNodes)
                     : roster != nullptr   ? roster->faulty_members()
                                           : limits::Faulty(limits::kMaxNodes);
  const CostLimits both{Lower(limits.max_total_tokens, budget.max_total_tokens),
                        Lower(limits.max_cost_usd, budget.max_cost_usd)};
  const CostEstimate chosen = LargestWithin(estimates, query.committee, both, acted_on ? faulty : 0,
                                            roster != nullptr && roster->parameters().majority);
  const CostEstimate& all = estimates.front();
  if (fixed_committee && chosen.committee != query.committee) {
    return Overrun{
        "the cost limit, or the rest of the API key's daily budget, is too low to ask these "
        "members again" +
        NoteOnMostExpensive(all.members, both.ExceededInTokens(all.cost))};
  }
  if (!limits.Allow(chosen.cost)) return TooExpensive(chosen, all.members, limits, query);
  query.committee = chosen.committee;
  return std::nullopt;
}

void InquiryResult::Derive() {
  delivery = DeliveryOf(*proof, {&required, demand, earlier.get(), later.get()});
  confidence = ConfidenceOf(*proof, earlier.get(), later.get());
}

InquiryResult ResultOfOneRound(SharedProof proof, const ToolOffer* required,
                               std::optional<Demand> demand) {
  InquiryResult result{std::move(proof)};
  result.demand = demand;
  result.bill = BillOf(*result.proof);
  result.required = required != nullptr ? *required : result.proof->query.offer;
  result.Derive();
  return result;
}

Inquiry::Inquiry(InquiryRequest request, const Roster* roster) : first_(std::move(request)) {
  // One member's text is one call, unless the client has asked for a verdict on it.
  first_.judges_optional |= first_.asked().size() == 1 && first_.candidates.empty() &&
                            first_.min_confidence < ConfidenceLevel::kLow;
  if (const Policy* policy = FindPolicy(first_.policy)) {
    policy->begin(roster->Chosen(first_.asked()), first_);
  }
  if (NeedsAllJudges(first_)) first_.committee = 0;
  if (first_.policy != kCheckModelName) first_.nonce = NonceWithMinimum(first_.min_confidence);
  std::vector<ChatMessage>& messages = first_.EditText();
  const bool of_tool = BeginsWithResult(messages);
  optional_pictures_ =
      !first_.parent && HasNewPictures(messages) && (of_tool || !first_.asks_about_picture);
  if (first_.one_round && of_tool && !first_.asks_about_picture) ReplaceNewPictures(messages);
  without_pictures_ =
      optional_pictures_ && roster != nullptr && !CheckPictureReaders(*roster, first_).ok();
  if (without_pictures_) ReplaceNewPictures(messages);
}

Step Inquiry::First() {
  if (first_.revises) {
    Step second = Next(first_.revises).value();
    bill_ = {};  // an earlier question has paid for that round
    second.limits = first_.cost_limits;
    return second;
  }
  std::vector<ChatMessage> messages = std::exchange(first_.EditText(), {});
  Step step = Repetition();
  step.query.EditText() = std::move(messages);
  return step;
}

// The first step without its messages, within the rest of the limits.
Step Inquiry::Repetition() const {
  Step step{static_cast<const NewQuery&>(first_), first_.cost_limits};
  step.acted_on = !first_.offer.tools.empty() || first_.min_score.has_value();
  auto& [tokens, usd] = step.limits;
  if (tokens) *tokens -= static_cast<double>(bill_.total_tokens());
  if (usd) *usd -= bill_.usd().value_or(0);
  return step;
}

std::optional<Step> Inquiry::Next(SharedProof proof) {
  const CheckedBundle& last = *proofs_.emplace_back(std::move(proof));
  open_.reset();
  bill_ += BillOf(last);
  ended_ = last.verdict.outcome == Outcome::kCancelled;
  if (ended_) return std::nullopt;
  const Policy* policy = FindPolicy(first_.policy);
  const bool repeats = MayRepeatCall(last);
  if (repeats) rejected_ = proofs_.back();
  Step step = Repetition();
  if (policy != nullptr && policy->next(std::span(proofs_).subspan(policy_start_), first_, step)) {
    return step;
  }
  if (repeats) {
    step.query.Repeat(last.roster, last.query);
    // Neither equal answers nor a smaller committee may bypass the judges that objected.
    step.query.judges_optional = false;
    step.query.committee = last.query.committee;
    step.fixed_committee = true;
    step.reason = "The judges rejected the best call, so the council is asked once more.";
    return step;
  }
  ended_ = !optional_pictures_ || without_pictures_ || !FailedWithoutSight(last) || Fallback();
  if (ended_) return std::nullopt;
  without_pictures_ = true;
  policy_start_ = proofs_.size();
  step.query.Repeat(last.roster, last.query);
  ReplaceNewPictures(step.query.EditText());
  step.reason = "Too few members can see the picture, so a note replaces it.";
  return step;
}

bool Inquiry::MayRepeatCall(const CheckedBundle& last) const {
  return !rejected_ && !first_.one_round && !last.query.parent && JudgesRejectCall(last) &&
         !HasGuardedCall(last);
}

// If the last step has no answer, an earlier one is better than none. A call needs the agreement
// for which the council was asked again. A rejection explains more than a failed repetition.
SharedProof Inquiry::Fallback() const {
  // Otherwise, cancelling a later round would choose the winner of an earlier one.
  if (ended_ && proofs_.back()->verdict.outcome == Outcome::kCancelled) return nullptr;
  const auto found = std::find_if(proofs_.rbegin(), proofs_.rend(), [&](const SharedProof& proof) {
    return proof == rejected_ || (HasReply(*proof) && DeliveredAnswer(*proof).tool_calls.empty());
  });
  return found == proofs_.rend() ? nullptr : *found;
}

std::optional<InquiryResult> Inquiry::Result() const {
  if (first_.revises && !ended_) return std::nullopt;  // the client already has the first answer
  InquiryResult result{ended_ && HasReply(*proofs_.back()) ? proofs_.back() : Fallback(), bill_};
  if (!result.proof && !ended_) return std::nullopt;
  if (!result.proof) result.proof = proofs_.back();
  const auto delivered = std::ranges::find(proofs_, result.proof);
  if (delivered != proofs_.begin()) result.earlier = delivered[-1];
  if (delivered + 1 != proofs_.end()) result.later = delivered[1];
  if (result.earlier) result.earlier_round = result.earlier->round;
  result.later_round = result.later ? result.later->round : open_;
  result.over_limit = over_limit_;
  if (open_) result.bill += Bill{.tokens_known = false, .cost_known = false};
  result.without_pictures = without_pictures_;
  result.required = first_.offer;
  result.demand = Demand{first_.min_confidence};  // a table or a revision reuses stored rounds
  result.Derive();
  return result;
}

}  // namespace decentd
