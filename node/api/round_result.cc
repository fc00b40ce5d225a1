#include "node/api/round_result.h"

#include <utility>

#include "node/report/decent_json.h"
#include "node/text/text.h"

namespace decentd {
namespace {

ApiError ErrorOfDelivery(const Delivery& delivery, Outcome outcome) {
  switch (delivery.ending) {
    case Delivery::Ending::kTooLong:  // agents then shorten the conversation
      return {.message = delivery.Error(), .code = "context_length_exceeded"};
    case Delivery::Ending::kPictureUnseen:
      return {.message = delivery.Error(), .code = "unsupported_parameter"};
    case Delivery::Ending::kWithheld:
      return ServerError(502, "tool_call_rejected", delivery.Error());
    default:
      return ServerError(502, std::string(OutcomeName(outcome)), delivery.Error());
  }
}

}  // namespace

std::variant<RoundResult, ApiError> ResultOfRound(const std::shared_ptr<const CheckedBundle>& proof,
                                                  Json extras, const ToolOffer* required) {
  const Delivery delivery = DeliveryOf(*proof, required);
  if (!delivery.cause.empty()) {
    if (delivery.ending == Delivery::Ending::kWithheld) extras["proposals"] = ProposalsJson(*proof);
    ApiError error = ErrorOfDelivery(delivery, proof->verdict.outcome);
    error.round = proof->round;
    error.details = std::move(extras);
    return error;
  }
  ChatMessage message{"assistant", delivery.reply.text, delivery.reply.tool_calls};
  for (size_t i = 0; i < message.tool_calls.size(); ++i) {
    message.tool_calls[i].id = Concat("call_", proof->round.Hex().substr(0, 24), "_", i);
  }
  return RoundResult{proof, std::move(message), delivery.ending,
                     proof->aggregate ? LastAttempt(delivery.reply) : Bill{}, std::move(extras)};
}

}  // namespace decentd
