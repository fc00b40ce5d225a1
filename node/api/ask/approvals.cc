#include "node/api/ask/approvals.h"

#include <openssl/crypto.h>

#include <algorithm>
#include <span>
#include <string>
#include <utility>

#include "node/api/ask/guard_warnings.h"
#include "node/api/ask/member_warnings.h"
#include "node/api/ask/rights.h"
#include "node/api/held_calls.h"
#include "node/questions/asking/approval_code.h"
#include "node/questions/report/decent_json.h"

namespace decentd {
namespace {

// A request cannot lift the operator's `on_withheld: error`.
OnWithheld ChoiceOf(const ApiAccess& access, const PublicKey& client, OnWithheld wanted) {
  const OnWithheld of_operator = access.limits->LimitsOf(client).on_withheld;
  return wanted == OnWithheld::kDefault || of_operator == OnWithheld::kError ? of_operator : wanted;
}

bool OffersTool(const ToolOffer& offer, const std::string& name) {
  return std::ranges::count(offer.tools, name, &Tool::name) > 0;
}

}  // namespace

std::variant<RoundResult, ApiError> ResultForClient(const ApiAccess& access,
                                                    const PublicKey& client, OnWithheld wanted,
                                                    const InquiryResult& result, Json extras) {
  const SharedProof& proof = result.proof;
  const Delivery delivery = DeliveryToUser(result);
  const bool withheld = delivery.ending == Delivery::Ending::kWithheld;
  const OnWithheld choice = ChoiceOf(access, client, wanted);
  const bool asks = choice == OnWithheld::kDefault ? AwaitsUser(delivery)
                                                   : choice == OnWithheld::kAsk && withheld;
  if (!asks || !AcceptsCalls(result.required)) return ResultOfRound(result, std::move(extras));
  const std::string code = ApprovalCode(*access.key, proof->round, client);
  if (extras.contains("decent")) {
    extras["decent"]["approval"] = {
        {"status", "asked"},
        {"code", code},
        {"tool_calls", ProposedCallsJson(DeliveredAnswer(*proof).tool_calls)}};
  }
  return QuestionResult(result, code, std::move(extras),
                        ErrorsOfJudges(StatusFor(access, client), *proof));
}

std::optional<Unapproved> WhyUnapproved(const ChatRequest& request, std::string_view code,
                                        const Query* round, std::span<const ToolCall> calls) {
  const auto& [id, given, history, flaw, shown] = *request.approval;
  if (flaw) return flaw;
  if (request.on_withheld == OnWithheld::kError) return Unapproved::kNotAllowed;
  // Agents also send their conversation for side tasks, such as a title or a summary.
  if (!AcceptsCalls(request.offer) || !request.candidates.empty()) return Unapproved::kMissingTool;
  if (given.size() != code.size() || CRYPTO_memcmp(given.data(), code.data(), code.size()) != 0) {
    return Unapproved::kWrongCode;
  }
  if (round == nullptr) return Unapproved::kUnknownRound;
  for (const ToolCall& call : calls) {
    if (OffersTool(round->offer, call.name) && !OffersTool(request.offer, call.name)) {
      return Unapproved::kMissingTool;
    }
  }
  if (!HasShown(*request.approval, calls)) return Unapproved::kOtherConversation;
  if (IsConversationOf(*round, std::span(request.text()).first(history))) return std::nullopt;
  return Unapproved::kOtherConversation;
}

SharedProof ApprovedRound(const ApiAccess& access, const PublicKey& client, ChatRequest& request) {
  if (!request.approval || request.approval->flaw) return nullptr;
  request.on_withheld = ChoiceOf(access, client, request.on_withheld);
  const RoundId& round = request.approval->round;
  const SharedProof proof = access.proofs->Read(round).value_or(nullptr);
  const bool has_calls = proof && AssuranceOf(*proof);
  const Answer answer = has_calls ? DeliveredAnswer(*proof) : Answer{};
  request.approval->flaw = WhyUnapproved(request, ApprovalCode(*access.key, round, client),
                                         has_calls ? &proof->query : nullptr, answer.tool_calls);
  return request.approval->flaw ? nullptr : proof;
}

}  // namespace decentd
