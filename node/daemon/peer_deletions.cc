#include "node/daemon/peer_deletions.h"

#include <algorithm>
#include <list>
#include <utility>

#include "node/base/text/text.h"
#include "node/core/bytes.h"
#include "node/runtime/database/archive.h"
#include "node/runtime/database/stored_query.h"
#include "node/runtime/database/texts.h"

namespace decentd {
namespace {

// The first byte of a request.
constexpr char kAboutDeletion[] = "d", kAboutKeys[] = "k";
constexpr size_t kRoundsPerKeyRequest = 4096;

absl::Status NotSignedHere(const RoundId& round) {
  return absl::PermissionDeniedError(
      Concat("this node has not signed ", ShortName(round),
             "; ask the node that has, or run 'decentctl rounds delete' as the operator"));
}

absl::Status ErrorOfPeer(const RosterNode& peer, std::string_view problem) {
  return absl::UnavailableError(
      Concat("the node needs its own peer ", peer.name, ", but ", problem));
}

// OK if the peer has no copy any more.
absl::Status StatusOfReply(const RosterNode& peer, const RoundId& round, DeletionReply reply) {
  switch (reply) {
    case DeletionReply::kDeleted:
    case DeletionReply::kDeletedBefore:
      return absl::OkStatus();
    case DeletionReply::kNotOwnPeer:
      return ErrorOfPeer(peer, "its peers.own lacks this node");
    case DeletionReply::kNotOfAsker:
      return NotSignedHere(round);
    case DeletionReply::kStillOpen:
      return absl::FailedPreconditionError(
          Concat(ShortName(round), " is still open on ", peer.name, "; wait until it has ended"));
    case DeletionReply::kNeedsQuery:
      break;
  }
  return ErrorOfPeer(peer, "it has not accepted the request; try again");
}

}  // namespace

PeerDeletions::PeerDeletions(const Node& node)
    : node_(node), gate_(node.seats.own_nodes().peers, Ed25519Scheme()) {}

DeletionActions PeerDeletions::Actions() {
  const SelectionSources sources{node_.store, node_.seats.own_nodes(),
                                 std::bind_front(&PeerDeletions::KeysOf, this)};
  return {.select = std::bind_front(&SelectRounds, sources),
          .remove = std::bind_front(&RoundDeleter::Remove, &node_.deleter),
          .purge = std::bind_front(&RoundDeleter::Purge, &node_.deleter),
          .remove_signed = std::bind_front(&PeerDeletions::RemoveSigned, this),
          .passes_of = std::bind_front(&PassesOfRound, sources)};
}

absl::StatusOr<PeerDeletions::OwnCopies> PeerDeletions::FindSigned(const RoundId& round) const {
  OwnCopies own;
  for (const SeatRecord& seat : node_.seats.Records()) {
    for (const bool local : {false, true}) {
      const Keyspace shelf(node_.store,
                           local ? seat_table::TwinKeyspaceOf(seat.keyspace) : seat.keyspace);
      RoundToDelete copy{seat.roster.cluster_id(), round, 0, local};
      absl::StatusOr<StoredQuery> stored = ReadStoredQuery(shelf, round);
      if (absl::IsNotFound(stored.status())) {
        const bool is_over =
            archive::ReadTombstone(shelf, round).value_or(Tombstone::kNone) != Tombstone::kNone;
        if (is_over && !archive::IsDeleted(shelf, round)) own.rounds.push_back(copy);
        continue;
      }
      if (!stored.ok()) return stored.status();
      if (stored->query.client_key != node_.api_key.public_key()) return NotSignedHere(round);
      copy.expiry_unix_ms = stored->query.expiry_unix_ms;
      own.rounds.push_back(copy);
      own.query_body = std::move(stored->body);
      own.cluster_id = copy.cluster_id;
    }
  }
  return own;
}

absl::Status PeerDeletions::RemoveSigned(const RoundId& round) {
  absl::StatusOr<OwnCopies> own = FindSigned(round);
  if (!own.ok()) return own.status();
  // The removal reports a round that must end first, and no peer must delete it before.
  const auto needs_no_peer = [&](const RoundToDelete& one) {
    return one.local || node_.seats.MustEndFirst(one);
  };
  if (std::ranges::any_of(own->rounds, needs_no_peer)) return node_.deleter.Remove(own->rounds);
  const absl::StatusOr<bool> had_copy = RemoveAtPeers(round, *own);
  if (!had_copy.ok()) return had_copy.status();
  if (own->query_body.empty())
    own = FindSigned(round);  // a peer can have sent its record meanwhile
  if (!own.ok()) return own.status();
  if (!own->rounds.empty()) return node_.deleter.Remove(own->rounds);
  return *had_copy
             ? absl::OkStatus()
             : absl::NotFoundError("this node and its own peers do not have " + ShortName(round));
}

absl::StatusOr<bool> PeerDeletions::RemoveAtPeers(const RoundId& round, const OwnCopies& own) {
  const absl::StatusOr<std::vector<RosterNode>> peers = ReachOwnPeers();
  if (!peers.ok()) return peers.status();
  DeletionRequest request = DeletionRequest::SignedBy(node_.api_key, round);
  request.cluster_id = own.cluster_id;
  bool had_copy = false;
  for (const RosterNode& peer : *peers) {
    const auto send = [&](const DeletionRequest& one) -> absl::StatusOr<DeletionReply> {
      const absl::StatusOr<std::string> reply = Ask(peer, kAboutDeletion + one.Encode());
      if (!reply.ok()) return reply.status();
      return static_cast<DeletionReply>(ByteReader(*reply).U8());
    };
    const absl::StatusOr<DeletionReply> reply = RequestDeletion(request, own.query_body, send);
    if (!reply.ok()) return reply.status();
    if (*reply == DeletionReply::kNeedsQuery && own.query_body.empty()) continue;
    if (absl::Status status = StatusOfReply(peer, round, *reply); !status.ok()) return status;
    had_copy |= *reply == DeletionReply::kDeleted;
  }
  return had_copy;
}

absl::StatusOr<std::vector<RosterNode>> PeerDeletions::ReachOwnPeers() const {
  const OwnNodes own = node_.seats.own_nodes();
  const std::vector<PeerInfo> links = node_.seats.Peers();
  const Roster roster = node_.seats.present();
  std::vector<RosterNode> peers;
  for (const RosterNode& node : roster.nodes()) {
    if (node.key == own.self || !own.Has(node.key)) continue;
    const auto link = std::ranges::find_if(
        links, [&](const PeerInfo& one) { return one.linked && one.name == node.name; });
    if (link == links.end()) return ErrorOfPeer(node, "it is offline, or has no direct link");
    if (link->RunsLastRelease()) return ErrorOfPeer(node, "it needs an upgrade first");
    peers.push_back(node);
  }
  return peers;
}

absl::StatusOr<std::string> PeerDeletions::Ask(const RosterNode& peer, std::string request) {
  const std::lock_guard lock(asking_);
  absl::StatusOr<std::string> reply = node_.exchange.AskAboutDeletion(peer.key, std::move(request));
  return reply.ok() ? reply : ErrorOfPeer(peer, MessageOf(reply.status()));
}

absl::StatusOr<KeysOfRounds> PeerDeletions::KeysOf(const PublicKey& signer,
                                                   const std::vector<RoundId>& rounds) {
  const bool needs_peers = signer != node_.api_key.public_key() && rounds.size() > 1;
  const auto peers = needs_peers ? ReachOwnPeers() : std::vector<RosterNode>();
  if (!peers.ok()) return peers.status();
  KeysOfRounds keys;
  for (size_t first = 0; first < rounds.size(); first += kRoundsPerKeyRequest) {
    const auto some =
        std::span(rounds).subspan(first, std::min(kRoundsPerKeyRequest, rounds.size() - first));
    std::string request(signer.View());
    for (const RoundId& round : some) request += round.digest.View();
    std::string reply = ReplyWithKeys(request);
    for (const RosterNode& peer : *peers) {
      const absl::StatusOr<std::string> of_peer = Ask(peer, kAboutKeys + request);
      if (!of_peer.ok()) return of_peer.status();
      if (reply.empty()) reply = *of_peer;
    }
    ByteReader in(reply);
    for (const RoundId& round : some) keys[round] = PublicKey{in.ReadDigest().bytes};
  }
  return keys;
}

// A peer needs to know only which keys are equal, so it does not receive their digests.
std::string PeerDeletions::ReplyWithKeys(std::string_view request) const {
  ByteReader in(request);
  if (in.Raw(PublicKey::kSize) != node_.api_key.public_key().View()) return "";
  const std::string secret = node_.api_key.Sign("owners", Digest{}, "");
  std::string reply;
  while (in.ok() && !in.AtEnd()) {
    reply += Sha256(Concat(secret, node_.owners.OwnerOf({in.ReadDigest()}).View())).View();
  }
  return reply;
}

absl::StatusOr<std::string> PeerDeletions::Reply(const PublicKey& peer, std::string_view request) {
  if (request.starts_with(kAboutDeletion)) return ReplyToDeletion(peer, request.substr(1));
  if (!request.starts_with(kAboutKeys)) return InvalidArgument("unknown request");
  return node_.seats.own_nodes().Has(peer) ? ReplyWithKeys(request.substr(1)) : "";
}

absl::StatusOr<std::string> PeerDeletions::ReplyToDeletion(const PublicKey& peer,
                                                           std::string_view request) {
  const std::optional<DeletionRequest> decoded = DeletionRequest::Decode(request);
  if (!decoded) return InvalidArgument("malformed request");
  std::list<Keyspace> stores;
  std::vector<CouncilShelf> shelves;
  for (const SeatRecord& seat : node_.seats.Records()) {
    shelves.push_back({seat.roster.cluster_id(), &stores.emplace_back(node_.store, seat.keyspace)});
  }
  const absl::StatusOr<DeletionGate::Decision> decision = gate_.Decide(peer, *decoded, shelves);
  if (!decision.ok()) return decision.status();
  const absl::Status status =
      decision->rounds.empty() ? absl::OkStatus() : node_.deleter.Remove(decision->rounds);
  if (!status.ok() && !absl::IsFailedPrecondition(status)) return status;
  return std::string(1,
                     static_cast<char>(status.ok() ? decision->reply : DeletionReply::kStillOpen));
}

}  // namespace decentd
