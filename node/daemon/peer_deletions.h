// The part of a deletion that needs the node's own peers (SPEC.md, "Deletion"): they delete a round
// that this node has signed, and they know the API keys of the rounds that they have signed.
#pragma once

#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "node/api/ask/round_owners.h"
#include "node/daemon/archive_exchange.h"
#include "node/daemon/round_deleter.h"
#include "node/daemon/round_selection.h"
#include "node/daemon/seats.h"
#include "node/runtime/deletion_request.h"

namespace decentd {

// Thread-safe, except for Reply, which runs on the exchange's thread.
class PeerDeletions {
 public:
  // All parts outlive this object.
  struct Node {
    Store& store;
    Seats& seats;
    RoundDeleter& deleter;
    ArchiveExchange& exchange;
    const RoundOwners& owners;
    const Signer& api_key;  // signs the questions of the HTTP API
  };
  explicit PeerDeletions(const Node& node);

  DeletionActions Actions();
  // As ArchiveExchange::Handler.
  absl::StatusOr<std::string> Reply(const PublicKey& peer, std::string_view request);

 private:
  // The copies of one round on this node.
  struct OwnCopies {
    std::vector<RoundToDelete> rounds{};
    std::string query_body{};  // empty if the node has only tombstones
    Digest cluster_id{};       // of this query
  };

  absl::Status RemoveSigned(const RoundId& round);
  absl::StatusOr<OwnCopies> FindSigned(const RoundId& round) const;
  absl::StatusOr<bool> RemoveAtPeers(const RoundId& round, const OwnCopies& own);
  absl::StatusOr<KeysOfRounds> KeysOf(const PublicKey& signer, const std::vector<RoundId>& rounds);
  // UNAVAILABLE if one of them cannot receive a request.
  absl::StatusOr<std::vector<RosterNode>> ReachOwnPeers() const;
  absl::StatusOr<std::string> Ask(const RosterNode& peer, std::string request);
  absl::StatusOr<std::string> ReplyToDeletion(const PublicKey& peer, std::string_view request);
  std::string ReplyWithKeys(std::string_view request) const;

  const Node node_;
  DeletionGate gate_;
  std::mutex asking_;  // a peer keeps only the latest request
};

}  // namespace decentd
