#include "node/proof/delivery.h"

#include <algorithm>
#include <array>
#include <utility>
#include <variant>
#include <vector>

#include "node/base/text/text.h"
#include "node/core/equal_answers.h"
#include "node/core/nonce_marks.h"
#include "node/core/second_pass.h"
#include "node/proof/causes.h"
#include "node/proof/facts.h"
#include "node/proof/objections.h"
#include "node/proof/reported_confidence.h"
#include "node/proof/veto_words.h"

namespace decentd {
namespace {

std::string WhyNotAgreed(const Assurance& assurance, const Answer& winner) {
  const auto call = std::ranges::find_if(assurance.calls, [](const Assurance::Call& one) {
    return one.require_agreed && one.level != Level::kAgreed;
  });
  return Concat(winner.tool_calls[call - assurance.calls.begin()].name,
                " needs the same call from ", assurance.min_proposers,
                " members (require_agreed), but has it from ", call->proposers,
                "; make the request more specific, or name its prose_arguments");
}

std::string WhyHeld(const CheckedBundle& bundle, const Assurance& assurance) {
  std::vector<std::string> objections;
  for (const JudgeObjection& one : ObjectionsOf(bundle, assurance)) objections.push_back(one.text);
  return Concat("the guard holds it, because ", Join(objections, ", and "),
                "; 'decentctl explain' shows the judges' reasons");
}

std::string WhyCallsFail(const CheckedBundle& bundle, const Assurance& assurance) {
  const uint32_t points = bundle.roster.parameters().min_call_score;
  switch (assurance.withheld) {
    case Withheld::kNo:
      break;
    case Withheld::kHeld:
      return WhyHeld(bundle, assurance);
    case Withheld::kRejected:
      return Concat("at least half of the judges gave the winning call fewer than ", points,
                    " points (min_call_score); 'decentctl explain' shows their reasons");
    case Withheld::kOutvoted:
      return Concat("the rule ", RuleName(bundle.verdict.rule),
                    " chose this call although more members agree on another step; ask again, or "
                    "change to members_first with 'decentctl roster upgrade --rule "
                    "members_first'");
    case Withheld::kNotAgreed:
      return WhyNotAgreed(assurance, AnswerAt(bundle, WinnerIn(*bundle.aggregate)));
    case Withheld::kNotReviewed:
      return Concat("too few members proposed the winning call, and only ", assurance.approvals,
                    " of the other judges read all of it and gave it at least ", points,
                    " points (min_call_score); 'decentctl explain' shows their reasons");
  }
  return "";
}

// A member or a client can exhaust a judge on purpose, so this absence is never allowed. The signed
// reply does not include the rule, because nodes of earlier releases must compute the same one.
void HoldForExhaustedJudges(const CheckedBundle& bundle, size_t winner, Assurance& assurance) {
  if (assurance.guard != Guard::kPresentJudges || assurance.withheld != Withheld::kNo) return;
  for (const auto& [judge, propose] : bundle.sheets) {
    const auto* abstain = std::get_if<Abstain>(&propose.payload);
    if (abstain == nullptr || abstain->reason != AbstainReason::kOverBudget) continue;
    assurance.objections.push_back({judge, Objection::Kind::kMissing, winner});
    assurance.withheld = Withheld::kHeld;
  }
}

bool IsRefusal(const Abstain& abstain) { return abstain.reason == AbstainReason::kDeclined; }
auto WithCause(AbstainCause cause) {
  return [cause](const Abstain& abstain) { return CauseOf(abstain) == cause; };
}

// Whether more members abstain for this cause than can be faulty, or all that were asked.
bool MembersAgree(const CheckedBundle& proof, const auto& has_cause, Phase phase = Phase::kAnswer) {
  const auto& slots = phase == Phase::kAnswer ? proof.answers : proof.sheets;
  const auto count = std::ranges::count_if(slots, [&](const auto& slot) {
    const auto* abstain = std::get_if<Abstain>(&slot.second.payload);
    return abstain != nullptr && has_cause(*abstain);
  });
  return count > proof.roster.faulty_in_role(phase) ||
         (count > 0 && count == proof.roster.panel_size(phase));
}

// A faulty member can report any finish reason, so the limit must have cut half of the members.
bool IsWinnerCutByRequest(const CheckedBundle& proof) {
  if (!proof.query.sampling.max_tokens || DeliveredAnswer(proof).finish_reason != "length") {
    return false;
  }
  const auto cut = std::ranges::count_if(proof.answers, [&](const auto& slot) {
    const auto* answer = std::get_if<Answer>(&slot.second.payload);
    if (answer != nullptr) return IsCutByRequest(proof.query, *answer);
    const auto* abstain = std::get_if<Abstain>(&slot.second.payload);
    return abstain != nullptr && CauseOf(*abstain) == AbstainCause::kTokenLimit;
  });
  return 2 * cut >= proof.roster.panel_size(Phase::kAnswer);
}

Delivery DeliveryOfFailure(const CheckedBundle& bundle) {
  using enum Delivery::Ending;
  if (bundle.verdict.outcome == Outcome::kTooFewAnswers) {
    if (MembersAgree(bundle, IsRefusal)) return {kRefusal, {kRefusalText, "", "", {}}};
    if (bundle.query.sampling.max_tokens &&
        MembersAgree(bundle, WithCause(AbstainCause::kTokenLimit)))
      return {kTokenLimit};
  }
  Delivery delivery{.ending = kFailed, .cause = WhyFailed(bundle)};
  if (bundle.verdict.outcome == Outcome::kCancelled) return delivery;
  if (FailedWithoutSight(bundle)) delivery.ending = kPictureUnseen;
  if (MembersAgree(bundle, WithCause(AbstainCause::kContextLength))) delivery.ending = kTooLong;
  return delivery;
}

// The signed reply can be a member's text, or be empty. A check never replaces the client's text.
Delivery DeliveryOfCheck(const CheckedBundle& bundle) {
  std::vector<Usage> usages;
  for (size_t i = 0; i < bundle.input->answers.size(); ++i) {
    usages.push_back(AnswerAt(bundle, i).usage);
  }
  std::ranges::sort(usages, {}, &Usage::prompt_tokens);  // a faulty member can report any count
  return {.reply = {bundle.query.parent->winner, "", "stop", usages[(usages.size() - 1) / 2]}};
}

// The second pass signs no text, so only the first round has the answer.
Delivery DeliveryOfKeptAnswer(const CheckedBundle& second, const DeliveryTerms& terms) {
  if (terms.earlier == nullptr) {
    return {
        .ending = Delivery::Ending::kFirstAnswerStays,
        .cause = Concat("the first answer stays; see round ", second.query.parent->round.Hex())};
  }
  return DeliveryOf(*terms.earlier,
                    {.required = terms.required,
                     .demand = terms.demand.value_or(Demand{DemandOf(second.query)}),
                     .later = &second});
}

// Empty if the client accepts the winning text. An answer without a level has no agreement, so
// asking only one member cannot evade a minimum.
std::string WhyRefused(const CheckedBundle& bundle, Demand demand, const DeliveryTerms& terms) {
  const std::optional<ConfidenceLevel> minimum = demand.minimum;
  if (minimum == ConfidenceLevel::kRejected) return "";
  if (!minimum) return WhyVetoed(bundle);
  const ReportedConfidence confidence = ConfidenceOf(bundle, terms.earlier, terms.later);
  if (confidence.level.value_or(ConfidenceLevel::kLow) >= *minimum) return WhyVetoed(bundle);
  return Concat("min_confidence is ", ConfidenceName(*minimum), ", and its level is ",
                confidence.level ? ConfidenceName(*confidence.level) : "none", ". ",
                confidence.text);
}

}  // namespace

std::string Delivery::Error() const {
  if (cause.empty()) return "";
  if (ending == Ending::kLowConfidence) return "the answer is withheld: " + cause;
  if (ending == Ending::kFirstAnswerStays) return "the second pass has no answer: " + cause;
  return (ending == Ending::kWithheld ? "the tool call is withheld: " : "the round failed: ") +
         cause;
}

Delivery DeliveryOf(const CheckedBundle& bundle, const DeliveryTerms& terms) {
  using enum Delivery::Ending;
  if (!bundle.aggregate) return DeliveryOfFailure(bundle);
  if (IsCheck(bundle.query)) return DeliveryOfCheck(bundle);
  if (KeepsFirstWinner(bundle.reply)) return DeliveryOfKeptAnswer(bundle, terms);
  Delivery delivery{.reply = DeliveredAnswer(bundle),
                    .assurance = AssuranceOf(bundle, terms.required)};
  if (delivery.reply.finish_reason == "length") delivery.ending = kTokenLimit;
  if (delivery.reply.finish_reason == "content_filter") delivery.ending = kFiltered;
  if (!delivery.reply.tool_calls.empty()) delivery.ending = kToolCalls;
  if (delivery.assurance && delivery.assurance->withheld != Withheld::kNo) {
    delivery.ending = kWithheld;
    delivery.cause = WhyCallsFail(bundle, *delivery.assurance);
    delivery.reply.tool_calls.clear();
  }
  if (delivery.assurance || !bundle.query.candidates.empty() || bundle.query.review)
    return delivery;
  const Demand demand = terms.demand.value_or(Demand{DemandOf(bundle.query)});
  std::string cause = WhyRefused(bundle, demand, terms);
  if (cause.empty()) return delivery;
  return {.ending = kLowConfidence,
          .cause = std::move(cause),
          .withheld_by_default = !demand.minimum,
          .refused = std::move(delivery.reply)};
}

const char* EndingName(Delivery::Ending ending) {
  constexpr std::array kNames{"complete", "tool_calls",     "token_limit",       "filtered",
                              "refusal",  "withheld",       "too_long",          "picture_unseen",
                              "failed",   "low_confidence", "first_answer_stays"};
  return kNames[static_cast<size_t>(ending)];
}

bool IsSubjectToVeto(const CheckedBundle& bundle) {
  return bundle.aggregate && !bundle.query.review && !IsCheck(bundle.query) &&
         !KeepsFirstWinner(bundle.reply) && !IsWinnerCutByRequest(bundle);
}

Veto VetoOf(const CheckedBundle& bundle) {
  if (!IsSubjectToVeto(bundle)) return Veto::kNone;
  return VetoOf(bundle.roster, *bundle.input, *bundle.aggregate);
}

const char* VetoName(Veto veto) {
  return std::array{"", "objection", "outnumbered"}[static_cast<size_t>(veto)];
}

bool IsCutByRequest(const Query& query, const Answer& answer) {
  const std::optional<uint32_t> limit = query.sampling.max_tokens;
  return limit && answer.finish_reason == "length" &&
         answer.usage.completion_tokens.value_or(*limit) >= *limit;
}

bool FailedWithoutSight(const CheckedBundle& bundle) {
  return !bundle.aggregate && MembersAgree(bundle, WithCause(AbstainCause::kUnseenPicture),
                                           FailedPhase(bundle.verdict.outcome));
}

const Answer& AnswerAt(const CheckedBundle& bundle, size_t position) {
  const auto slot = std::ranges::find(bundle.answers, bundle.input->answers[position].author,
                                      &std::pair<NodeIndex, Propose>::first);
  return std::get<Answer>(slot->second.payload);
}

Answer DeliveredAnswer(const CheckedBundle& bundle) {
  if (bundle.reply) return bundle.reply->answer;
  const size_t best = WinnerIn(*bundle.aggregate);
  Answer winner = AnswerAt(bundle, best);
  if (!bundle.verdict.unjudged() || winner.tool_calls.empty()) return winner;
  const auto authors = std::ranges::count_if(bundle.aggregate->support[best], [&](size_t other) {
    return AnswerAt(bundle, other).text == winner.text;
  });
  if (authors <= bundle.roster.faulty_members()) winner.text.clear();
  return winner;
}

std::optional<Assurance> AssuranceOf(const CheckedBundle& bundle, const ToolOffer* required) {
  if (!bundle.aggregate || !bundle.query.candidates.empty()) return std::nullopt;
  const ToolOffer& offer = required != nullptr ? *required : bundle.query.offer;
  const size_t winner = WinnerIn(*bundle.aggregate);
  const std::vector<bool> agreed = RequireAgreed(offer, AnswerAt(bundle, winner));
  if (agreed.empty()) return std::nullopt;
  AggregateInput input = *bundle.input;
  if (!bundle.roster.Allows(Feature::kToolPolicy)) {
    for (size_t i = 0; i < input.answers.size(); ++i) {
      AggregateAnswer& answer = input.answers[i];
      answer = ToAggregate(answer.author, answer.digest, AnswerAt(bundle, i), offer);
    }
  }
  Assurance assurance =
      Assure(bundle.roster, input, winner, agreed, GuardOf(offer, AnswerAt(bundle, winner)));
  HoldForExhaustedJudges(bundle, winner, assurance);
  return assurance;
}

bool PassesGate(const CheckedBundle& bundle, size_t position, double min_score) {
  return static_cast<double>(bundle.aggregate->points[position]) / 1e6 >= min_score &&
         IsVouchedFor(bundle.roster, *bundle.input, position, min_score);
}

}  // namespace decentd
