#include "node/api/ask/cancelling.h"

#include <array>
#include <cstdint>

#include "crypto/hex.h"
#include "node/base/json/reader.h"
#include "node/codec/peer_codec.h"
#include "node/questions/asking/old_roster.h"

namespace decentd {
namespace {

// Empty without a signature, and no value for a malformed body.
std::optional<std::string> SignatureInBody(const std::string& body) {
  const Json json = body.empty() ? Json::object() : ParseJson<Json>(body);
  if (!json.is_object()) return std::nullopt;
  const Json hex = json.value("signature", Json());
  if (hex.is_null()) return "";
  std::array<uint8_t, 64> bytes{};
  if (!hex.is_string() || !DecodeHex(hex.get<std::string>(), bytes)) return std::nullopt;
  return std::string(bytes.begin(), bytes.end());
}

std::optional<ApiError> WhyNotCancelled(const absl::Status& status) {
  if (status.ok()) return std::nullopt;
  if (!absl::IsUnimplemented(status)) return FromStatus(status);
  return ApiError{.status = 409, .message = std::string(status.message()), .code = kRosterTooOld};
}

}  // namespace

void CancelOwnRound(const ApiAccess& access, const std::optional<SharedRounds::Sent>& sent) {
  if (!sent) return;
  const Cancellation own = SignCancellation(*access.key, sent->cluster_id, sent->round);
  access.council.Cancel(sent->cluster_id, sent->round, own.signature, [](const auto&) {});
}

void CancelAbandoned(const ApiAccess& access) {
  for (const std::shared_ptr<SharedRounds>& rounds : access.repeated->TakeAbandoned()) {
    // A finished round is paid, so a later repetition still receives it.
    const std::optional<SharedRounds::Sent> last = rounds->last();
    if (!last || !StillRunning(access.council)(last->round)) continue;
    CancelOwnRound(access, rounds->CancelIfUnwanted());
  }
}

void CancelForClient(const ApiAccess& access, const PublicKey& client, const RoundId& round,
                     const std::string& body, const Submitted& done) {
  std::optional<std::string> signature = SignatureInBody(body);
  if (!signature) {
    return done(round, ApiError{.message = "expected no body, or an object whose 'signature' has "
                                           "128 hexadecimal digits",
                                .param = "signature",
                                .code = "invalid_value"});
  }
  const absl::StatusOr<RoundSummary> summary = access.council.GetRound(round);
  if (!summary.ok()) return done(round, FromStatus(summary.status()));
  const std::shared_ptr<const RoundOrigin> origin = access.origins->Find(round);
  // Without a key, the client is the only one, or the operator. A restart deletes the origin.
  if (client == PublicKey{} || access.owners->Owns(client, round)) {
    if (summary->asker == access.key->public_key()) {
      signature = SignCancellation(*access.key, summary->cluster_id, round).signature;
    }
    if (origin) CancelOwnRound(access, origin->inquiry->Cancel());
  }
  access.council.Cancel(summary->cluster_id, round, *signature,
                        [=](const auto& result) { done(round, WhyNotCancelled(result.status())); });
}

}  // namespace decentd
