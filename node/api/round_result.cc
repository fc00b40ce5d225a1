#include "node/api/round_result.h"

#include <algorithm>
#include <utility>

#include "node/proof/causes.h"
#include "node/proof/delivery.h"
#include "node/report/selection_json.h"
#include "node/text/text.h"

namespace decentd {
namespace {

// A member's own words have passed no judge, so they stand only in the report.
constexpr char kRefusalText[] = "The council's models declined to answer this request.";

bool IsRefusal(const Abstain& abstain) { return abstain.reason == AbstainReason::kDeclined; }
bool IsTooLong(const Abstain& abstain) { return abstain.detail.starts_with(kConversationTooLong); }
bool LacksSight(const Abstain& abstain) { return abstain.detail.starts_with(kPictureUnseen); }
bool IsCutOff(const Abstain& abstain) { return abstain.detail.starts_with(kTokenLimitReached); }

// Whether more members abstain for this cause than can be faulty, or all that were asked.
bool MembersAgree(const CheckedBundle& proof, bool (*has_cause)(const Abstain&),
                  Phase phase = Phase::kAnswer) {
  const auto& slots = phase == Phase::kAnswer ? proof.answers : proof.sheets;
  const auto count = std::ranges::count_if(slots, [&](const auto& slot) {
    const auto* abstain = std::get_if<Abstain>(&slot.second.payload);
    return abstain != nullptr && has_cause(*abstain);
  });
  return count > proof.roster.faulty_members() ||
         (count > 0 && count == proof.roster.panel_size(phase));
}

ApiError AgreedFailure(const CheckedBundle& proof) {
  std::string message = Concat("the round failed: ", WhyFailed(proof));
  if (MembersAgree(proof, IsTooLong)) {  // agents then shorten the conversation
    return {.message = std::move(message), .code = "context_length_exceeded"};
  }
  if (FailedWithoutSight(proof)) {
    return {.message = std::move(message), .code = "unsupported_parameter"};
  }
  return ServerError(502, std::string(OutcomeName(proof.verdict.outcome)), std::move(message));
}

RoundResult::Ending EndingOf(const Answer& answer) {
  if (!answer.tool_calls.empty()) return RoundResult::Ending::kToolCalls;
  if (answer.finish_reason == "length") return RoundResult::Ending::kTokenLimit;
  if (answer.finish_reason == "content_filter") return RoundResult::Ending::kFiltered;
  return RoundResult::Ending::kComplete;
}

}  // namespace

bool FailedWithoutSight(const CheckedBundle& proof) {
  const Outcome outcome = proof.verdict.outcome;
  const Phase phase = outcome == Outcome::kTooFewAnswers ? Phase::kAnswer : Phase::kSheet;
  return outcome != Outcome::kDecided && MembersAgree(proof, LacksSight, phase);
}

std::variant<RoundResult, ApiError> ResultOfRound(const std::shared_ptr<const CheckedBundle>& proof,
                                                  Json extras) {
  const auto failed = [&](ApiError error) {
    error.round = proof->round;
    error.details = std::move(extras);
    return error;
  };
  if (proof->verdict.outcome == Outcome::kTooFewAnswers && MembersAgree(*proof, IsRefusal)) {
    return RoundResult{
        proof, {"assistant", kRefusalText}, RoundResult::Ending::kRefusal, {}, std::move(extras)};
  }
  if (proof->verdict.outcome == Outcome::kTooFewAnswers && proof->query.sampling.max_tokens &&
      MembersAgree(*proof, IsCutOff)) {
    return RoundResult{
        proof, {"assistant", ""}, RoundResult::Ending::kTokenLimit, {}, std::move(extras)};
  }
  if (proof->verdict.outcome != Outcome::kDecided) return failed(AgreedFailure(*proof));
  if (const std::string why = WhyWithheld(*proof); !why.empty()) {
    extras["proposals"] = ProposalsJson(*proof);
    return failed(ServerError(502, "tool_call_rejected", "the tool call is withheld: " + why));
  }
  const Answer answer = DeliveredAnswer(*proof);
  ChatMessage message{"assistant", answer.text, answer.tool_calls};
  for (size_t i = 0; i < message.tool_calls.size(); ++i) {
    message.tool_calls[i].id = Concat("call_", proof->round.Hex().substr(0, 24), "_", i);
  }
  return RoundResult{proof, std::move(message), EndingOf(answer), LastAttempt(answer),
                     std::move(extras)};
}

}  // namespace decentd
