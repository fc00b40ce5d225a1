#include "node/api/ask/rights.h"

#include <string>
#include <string_view>

#include "absl/time/clock.h"
#include "node/base/text/text.h"
#include "node/questions/asking/asker_signature.h"

namespace decentd {
namespace {

bool ScopeIncludes(KeyScope scope, Access route) {
  if (scope == KeyScope::kAll) return true;
  switch (route) {
    case Access::kOpen:
      return true;
    case Access::kKey:
      return scope == KeyScope::kRead;
    case Access::kMetrics:
      return scope == KeyScope::kRead || scope == KeyScope::kMetrics;
    case Access::kClient:
    case Access::kRound:
      return scope == KeyScope::kRead || scope == KeyScope::kAsk;
    case Access::kAsk:
    case Access::kCancel:
      return scope == KeyScope::kAsk;
    case Access::kDelete:
    case Access::kOperator:
      break;
  }
  return false;
}

// Keeps only the status at the start of the error.
void HideWordsOfError(std::string& error) {
  if (error.empty()) return;
  constexpr std::string_view kExample = "HTTP 429";
  error = error.starts_with("HTTP ") ? Utf8Prefix(error, kExample.size()) : "an error";
  error += " (the operator can read the details)";
}

bool IsSignedByAsker(const Call& call, const PublicKey& asker, const RoundId& round) {
  const auto& headers = call.exchange->request().headers;
  const auto header = headers.find(kAskerSignatureHeader);
  return header != headers.end() &&
         IsAskerSignature(header->second, asker, round, Digest{call.client.bytes});
}

bool IsLocalRound(const ApiAccess& access, const RoundId& round) {
  const absl::StatusOr<RoundSummary> summary = access.council.GetRound(round);
  return summary.ok() && summary->local;
}

std::optional<PublicKey> AskerOfRound(const ApiAccess& access, const RoundId& round) {
  const absl::StatusOr<RoundSummary> summary = access.council.GetRound(round);
  if (!summary.ok()) return std::nullopt;
  if (summary->asker != PublicKey{}) return summary->asker;  // only open rounds name it
  const absl::StatusOr<Proofs::Bundle> proof = access.proofs->Read(round);
  return proof.ok() ? std::optional((*proof)->query.client_key) : std::nullopt;
}

}  // namespace

std::optional<ApiError> WhyForbidden(const ClientLimits& key, Access route) {
  if (key.ExpiredAt(absl::ToUnixMillis(absl::Now()))) {
    return ApiError{.status = 401,
                    .message = "this API key has expired; ask the node's operator for a new one",
                    .code = "invalid_api_key"};
  }
  if (ScopeIncludes(key.scope, route)) return std::nullopt;
  const char* needed = ScopeIncludes(KeyScope::kAsk, route) ? "'ask' or " : "";
  if (ScopeIncludes(KeyScope::kRead, route)) needed = "'read' or ";
  return ApiError{.status = 403,
                  .message = Concat("this API key has the scope '", KeyScopeName(key.scope),
                                    "', but the request needs ", needed, "'all'"),
                  .code = "insufficient_scope"};
}

bool ReadsAllRounds(const ApiAccess& access, const PublicKey& client) {
  return !WhyForbidden(access.limits->LimitsOf(client), Access::kKey);
}

bool ReadsAllLocalRounds(const ApiAccess& access, const PublicKey& client) {
  return !WhyForbidden(access.limits->LimitsOf(client), Access::kOperator);
}

bool MayRead(const ApiAccess& access, const PublicKey& client, const RoundId& round) {
  if (ReadsAllLocalRounds(access, client)) return true;
  if (ReadsAllRounds(access, client)) return !IsLocalRound(access, round);
  return access.owners->Owns(client, round);
}

ApiError NotOwnRound(const RoundId& round) {
  ApiError error =
      FromStatus(absl::NotFoundError("this API key has asked no such round at this node"));
  error.round = round;
  return error;
}

std::optional<RoundId> HiddenRound(const ApiAccess& access, Access route, const Call& call) {
  if (route != Access::kRound && route != Access::kCancel) return std::nullopt;
  const std::optional<Digest> id = Digest::FromHex(call.argument);  // else the route rejects it
  if (!id || MayRead(access, call.client, {*id})) return std::nullopt;
  return RoundId{*id};
}

Access AccessInUse(const ApiAccess& access, Access route, const Call& call) {
  if (route != Access::kRound || call.client == PublicKey{}) return route;
  const RoundId round{Digest::FromHex(call.argument).value_or(Digest{})};
  if (!ReadsAllRounds(access, call.client) || access.owners->Owns(call.client, round)) return route;
  const bool needs_all = ReadsAllLocalRounds(access, call.client) && IsLocalRound(access, round);
  return needs_all ? Access::kOperator : Access::kKey;
}

bool ClaimAsAsker(const ApiAccess& access, const Call& call, const RoundId& round) {
  if (!call.exchange->request().headers.contains(kAskerSignatureHeader)) return false;
  const std::optional<PublicKey> asker = AskerOfRound(access, round);
  if (!asker || !IsSignedByAsker(call, *asker, round)) return false;
  if (ReadsAllRounds(access, call.client)) return false;  // the scope `read` owns no round
  const int64_t now = absl::ToUnixMillis(absl::Now());
  return access.owners->Claim(call.client, round, /*expiry_unix_ms=*/now, now).ok();
}

std::optional<ApiError> WhyNotOwnQuery(const ApiAccess& access, const Call& call,
                                       const Verified<Query>& query) {
  const RoundId round{query.body_digest()};
  if (MayRead(access, call.client, round) || IsSignedByAsker(call, query->client_key, round)) {
    return std::nullopt;
  }
  return FromStatus(absl::PermissionDeniedError(
      "a key with the scope 'ask' can submit only its own queries; use decentctl, or send the "
      "header Decent-Asker-Signature"));
}

std::optional<ApiError> ClaimRound(const ApiAccess& access, const PublicKey& client,
                                   const Verified<Query>& query) {
  if (client == PublicKey{}) return std::nullopt;
  // The key can have lost its rights since the request began, as before a second round.
  if (auto error = WhyForbidden(access.limits->LimitsOf(client), Access::kAsk)) return error;
  const RoundId round{query.body_digest()};
  const bool reads_all = ReadsAllRounds(access, client);
  // Such a key can send anybody's query, and an owner could cancel the round.
  if (reads_all && access.council.GetRound(round).ok()) return std::nullopt;
  const absl::Status status =
      access.owners->Claim(client, round, query->expiry_unix_ms, absl::ToUnixMillis(absl::Now()));
  if (status.ok() || reads_all) return std::nullopt;
  if (absl::IsPermissionDenied(status)) return FromStatus(status);
  return FromStatus(
      absl::UnavailableError(Concat("cannot store the question: ", status.message())));
}

NodeStatus StatusFor(const ApiAccess& access, const PublicKey& client) {
  NodeStatus status = access.council.Status();
  if (ReadsAllLocalRounds(access, client)) return status;
  const bool reads_all = ReadsAllRounds(access, client);
  for (MemberPace& member : status.members) {
    // Only the errors of this node's own models can quote a local round.
    if (reads_all && !(status.shared && member.name == status.name)) continue;
    HideWordsOfError(member.answer_error);
    HideWordsOfError(member.judge_error);
  }
  return status;
}

}  // namespace decentd
