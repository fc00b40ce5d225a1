#include "node/runtime/deletion_request.h"

#include <algorithm>
#include <utility>

#include "node/codec/peer_codec.h"
#include "node/core/bytes.h"
#include "node/runtime/database/archive.h"
#include "node/runtime/database/stored_query.h"

namespace decentd {
namespace {

// The signed bytes name no roster, because the sender can lack the round.
constexpr std::string_view kDeleteKind = "delete";

}  // namespace

DeletionRequest DeletionRequest::SignedBy(const Signer& asker, const RoundId& round) {
  return {round, asker.Sign(kDeleteKind, Digest{}, round.digest.View())};
}

bool DeletionRequest::IsSignedBy(const PublicKey& asker, const SignatureScheme& scheme) const {
  return scheme.Verify(asker, kDeleteKind, Digest{}, round.digest.View(), signature);
}

std::string DeletionRequest::Encode() const {
  ByteWriter out;
  out.Raw(round.digest.View());
  out.String(signature);
  out.Raw(cluster_id.View());
  out.U32(offset);
  out.U32(query_bytes);
  out.U32(static_cast<uint32_t>(part.size()));
  out.Raw(part);
  return out.bytes();
}

std::optional<DeletionRequest> DeletionRequest::Decode(std::string_view bytes) {
  ByteReader in(bytes);
  DeletionRequest request{{in.ReadDigest()}, std::string(in.String()),
                          in.ReadDigest(),   in.U32(),
                          in.U32(),          std::string(in.Raw(in.U32()))};
  const bool fits = request.query_bytes <= MaxBodyBytes(Kind::kQuery) &&
                    request.offset + request.part.size() <= request.query_bytes;
  if (!in.AtEnd() || !fits) return std::nullopt;
  return request;
}

absl::StatusOr<DeletionReply> RequestDeletion(
    DeletionRequest request, std::string_view query_body,
    const std::function<absl::StatusOr<DeletionReply>(const DeletionRequest&)>& send) {
  absl::StatusOr<DeletionReply> reply = send(request);
  request.query_bytes = static_cast<uint32_t>(query_body.size());
  while (reply.ok() && *reply == DeletionReply::kNeedsQuery && request.offset < query_body.size()) {
    request.part = query_body.substr(request.offset, DeletionRequest::kPartBytes);
    reply = send(request);
    request.offset += static_cast<uint32_t>(request.part.size());
  }
  return reply;
}

DeletionGate::DeletionGate(std::vector<PublicKey> own_peers, const SignatureScheme& scheme)
    : own_peers_(std::move(own_peers)), scheme_(scheme) {}

absl::StatusOr<DeletionGate::Decision> DeletionGate::Decide(
    const PublicKey& peer, const DeletionRequest& request,
    const std::vector<CouncilShelf>& shelves) {
  if (std::ranges::count(own_peers_, peer) == 0) return Decision{DeletionReply::kNotOwnPeer};
  Decision decision{DeletionReply::kDeleted};
  bool is_deleted = false;
  for (const CouncilShelf& shelf : shelves) {
    is_deleted |= archive::IsDeleted(*shelf.store, request.round);
    const absl::StatusOr<StoredQuery> stored = ReadStoredQuery(*shelf.store, request.round);
    if (absl::IsNotFound(stored.status())) continue;
    if (!stored.ok()) return stored.status();
    if (!request.IsSignedBy(stored->query.client_key, scheme_)) {
      return Decision{DeletionReply::kNotOfAsker};
    }
    decision.rounds.push_back({shelf.cluster_id, request.round, stored->query.expiry_unix_ms});
  }
  if (decision.rounds.empty() && !is_deleted) return DecideByParts(peer, request);
  arriving_.erase(peer);
  return decision.rounds.empty() ? Decision{DeletionReply::kDeletedBefore} : decision;
}

DeletionGate::Decision DeletionGate::DecideByParts(const PublicKey& peer,
                                                   const DeletionRequest& request) {
  std::string& arrived = arriving_[peer];
  if (request.part.empty() || request.offset > arrived.size()) return {DeletionReply::kNeedsQuery};
  arrived.resize(request.offset);  // a part can arrive twice
  arrived += request.part;
  if (arrived.size() < request.query_bytes) return {DeletionReply::kNeedsQuery};
  const std::string body = std::exchange(arrived, {});
  const std::optional<Query> query = DecodeQuery(body);
  if (!query || Sha256(body) != request.round.digest ||
      !request.IsSignedBy(query->client_key, scheme_)) {
    return {DeletionReply::kNotOfAsker};
  }
  return {DeletionReply::kDeleted, {{request.cluster_id, request.round, query->expiry_unix_ms}}};
}

}  // namespace decentd
