#include "node/proof/disposition.h"

#include "node/core/check.h"
#include "node/core/second_pass.h"
#include "node/proof/delivery.h"

namespace decentd {

const char* CauseOfWithholding(Disposition disposition) {
  Require(IsWithheld(disposition), "only a withheld answer has a cause");
  if (disposition == Disposition::kToolCall) return "tool_call";
  return VetoName(disposition == Disposition::kObjection ? Veto::kObjection : Veto::kOutnumbered);
}

Disposition DispositionOf(const CheckedBundle& proof) {
  const Query& query = proof.query;
  if (!proof.aggregate || query.review || IsCheck(query) || !query.candidates.empty() ||
      KeepsFirstWinner(proof.reply)) {
    return Disposition::kNoAnswer;
  }
  const Delivery delivery = DeliveryOf(proof, {.demand = Demand{}});
  if (delivery.cause.empty()) {
    const NodeSet asked = proof.roster.panel(Phase::kAnswer) | proof.roster.panel(Phase::kSheet);
    return asked.Size() > 1 || delivery.assurance ? Disposition::kDelivered
                                                  : Disposition::kNoAnswer;
  }
  if (query.policy == kAutoModelName && query.committee != 0) return Disposition::kNoAnswer;
  if (delivery.assurance) return Disposition::kToolCall;
  return VetoOf(proof) == Veto::kObjection ? Disposition::kObjection : Disposition::kOutnumbered;
}

}  // namespace decentd
