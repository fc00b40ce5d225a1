#include "node/api/ask/approvals.h"

#include <openssl/crypto.h>

#include <algorithm>
#include <span>
#include <string>
#include <utility>

#include "node/api/held_calls.h"
#include "node/council/approval_code.h"
#include "node/report/decent_json.h"

namespace decentd {
namespace {

// A request cannot lift the operator's `on_withheld: error`.
OnWithheld ChoiceOf(const ApiAccess& access, const PublicKey& client, OnWithheld wanted) {
  const OnWithheld of_operator = access.limits->LimitsOf(client).on_withheld;
  return wanted == OnWithheld::kDefault || of_operator == OnWithheld::kError ? of_operator : wanted;
}

bool AcceptsCalls(const ToolOffer& offer) {
  return !offer.tools.empty() && offer.use != ToolUse::kNone;
}

bool OffersTool(const ToolOffer& offer, const std::string& name) {
  return std::ranges::count(offer.tools, name, &Tool::name) > 0;
}

}  // namespace

std::variant<RoundResult, ApiError> ResultForClient(const ApiAccess& access,
                                                    const PublicKey& client, OnWithheld wanted,
                                                    const SharedProof& proof, Json extras,
                                                    const ToolOffer& required) {
  const std::optional<Assurance> calls = AssuranceOf(*proof, &required);
  const Withheld withheld = calls ? calls->withheld : Withheld::kNo;
  const OnWithheld choice = ChoiceOf(access, client, wanted);
  const bool asks = choice == OnWithheld::kDefault
                        ? withheld == Withheld::kHeld
                        : choice == OnWithheld::kAsk && withheld != Withheld::kNo;
  if (!asks || !AcceptsCalls(required)) return ResultOfRound(proof, std::move(extras), &required);
  const std::string code = ApprovalCode(*access.key, proof->round, client);
  if (extras.contains("decent")) {
    extras["decent"]["approval"] = {
        {"status", "asked"},
        {"code", code},
        {"tool_calls", ProposedCallsJson(DeliveredAnswer(*proof).tool_calls)}};
  }
  return QuestionResult(proof, code, std::move(extras), &required);
}

SharedProof ApprovedRound(const ApiAccess& access, const PublicKey& client,
                          const ChatRequest& request) {
  // Agents also send their conversation for side tasks, such as a title or a summary.
  if (!request.approval || !AcceptsCalls(request.offer) || !request.candidates.empty()) return {};
  if (ChoiceOf(access, client, request.on_withheld) == OnWithheld::kError) return {};
  const auto& [round, given, history] = *request.approval;
  const std::string code = ApprovalCode(*access.key, round, client);
  if (given.size() != code.size() || CRYPTO_memcmp(given.data(), code.data(), code.size()) != 0) {
    return {};
  }
  const SharedProof proof = access.proofs->Read(round).value_or(nullptr);
  if (!proof || !AssuranceOf(*proof)) return {};
  for (const ToolCall& call : DeliveredAnswer(*proof).tool_calls) {
    if (OffersTool(proof->query.offer, call.name) && !OffersTool(request.offer, call.name))
      return {};
  }
  return IsConversationOf(proof->query, std::span(request.messages).first(history)) ? proof
                                                                                    : nullptr;
}

}  // namespace decentd
