#include "node/api/round_result.h"

#include <utility>
#include <vector>

#include "node/api/held_calls.h"
#include "node/base/text/text.h"
#include "node/core/second_pass.h"
#include "node/questions/asking/approval_code.h"
#include "node/questions/report/check_report.h"
#include "node/questions/report/decent_json.h"
#include "node/questions/report/low_confidence.h"

namespace decentd {
namespace {

ApiError ErrorOfDelivery(const Delivery& delivery, Outcome outcome) {
  if (outcome == Outcome::kCancelled) return CancelledError();
  switch (delivery.ending) {
    case Delivery::Ending::kTooLong:  // agents then shorten the conversation
      return {.message = delivery.Error(), .code = "context_length_exceeded"};
    case Delivery::Ending::kPictureUnseen:
      return {.message = delivery.Error(), .code = "unsupported_parameter"};
    case Delivery::Ending::kWithheld:
      return {.status = 422, .message = delivery.Error(), .code = "tool_call_rejected"};
    case Delivery::Ending::kLowConfidence:  // clients repeat a request after a status from 500
      return {.status = 422, .code = "low_confidence"};
    default:
      return ServerError(502, std::string(OutcomeName(outcome)), delivery.Error());
  }
}

std::string AdviceOnWithheldAnswer(const RoundReport& report) {
  const std::string id = RoundOfRefusal(report).Hex().substr(0, 8);
  const std::string read = Concat(" To read it, run 'decentctl explain ", id, "'.");
  if (!report.delivery.withheld_by_default) return read;
  return read + " To receive such answers, set min_confidence to rejected.";
}

ChatMessage MessageWithIds(const RoundId& round, std::string text, std::vector<ToolCall> calls) {
  for (size_t i = 0; i < calls.size(); ++i) {
    calls[i].id = Concat("call_", round.Hex().substr(0, 24), "_", i);
  }
  return {"assistant", std::move(text), std::move(calls)};
}

}  // namespace

std::variant<RoundResult, ApiError> ResultOfRound(const InquiryResult& result, Json extras) {
  const SharedProof& proof = result.proof;
  Delivery delivery = DeliveryToUser(result);
  if (!delivery.cause.empty()) {
    if (delivery.ending == Delivery::Ending::kWithheld) {
      extras["proposals"] = ProposalsJson(ReportOf(result));
    }
    ApiError error = ErrorOfDelivery(delivery, proof->verdict.outcome);
    if (delivery.ending == Delivery::Ending::kLowConfidence) {
      const RoundReport report = ReportOf(result);
      error.message = LowConfidenceError(report, AdviceOnWithheldAnswer(report));
      extras.erase("receipt");  // it contains the answer
      extras["confidence"] = ConfidenceJson(result.confidence);
      extras["results"] = ResultsJson(report);
    }
    error.round = proof->round;
    error.details = std::move(extras);
    return error;
  }
  if (IsCheck(proof->query) && proof->aggregate) {
    delivery.reply.text = CheckMarkdown(ReportOf(result));
  }
  return RoundResult{
      proof, MessageWithIds(proof->round, delivery.reply.text, delivery.reply.tool_calls),
      delivery.ending, proof->aggregate ? LastAttempt(delivery.reply) : Bill{}, std::move(extras)};
}

RoundResult QuestionResult(const InquiryResult& result, std::string_view code, Json extras,
                           const JudgeErrors& errors) {
  return {result.proof,
          {"assistant", QuestionToUser(*result.proof, DeliveryToUser(result), code, errors)},
          Delivery::Ending::kComplete,
          LastAttempt(result.delivery.reply),
          std::move(extras)};
}

RoundResult ApprovedResult(const InquiryResult& result, Json extras) {
  const Answer answer = DeliveredAnswer(*result.proof);
  if (extras.contains("decent")) extras["decent"]["approval"] = {{"status", "approved"}};
  return {result.proof,
          MessageWithIds(result.proof->round, "", answer.tool_calls),
          Delivery::Ending::kToolCalls,
          LastAttempt(answer),
          std::move(extras),
          /*approved=*/true};
}

std::optional<RoundResult> EarlierResult(const InquiryResult& result, const RoundId& id) {
  const std::optional<Assurance>& calls = result.delivery.assurance;
  if (id != result.proof->round) {
    return calls ? std::optional(ApprovedResult(result)) : std::nullopt;
  }
  if (DeliveryToUser(result).ending == Delivery::Ending::kWithheld) {
    return QuestionResult(result, kRemovedCode);
  }
  std::variant<RoundResult, ApiError> reply = ResultOfRound(result);
  if (!std::holds_alternative<RoundResult>(reply)) return std::nullopt;
  return std::get<RoundResult>(std::move(reply));
}

}  // namespace decentd
