// A node's request to its own peers to delete a round that it has signed (SPEC.md, "Deletion").
// It has no threads or links, so the simulator runs the same checks.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "crypto/signer.h"
#include "node/council/deletion.h"
#include "storage/store.h"

namespace decentd {

// The council's rounds of one roster.
struct CouncilShelf {
  Digest cluster_id;
  const Store* store;
};

// A peer that lacks the round cannot know its asker. So the request can carry the query in parts.
struct DeletionRequest {
  static constexpr size_t kPartBytes = 128 << 10;

  RoundId round{};
  std::string signature{};  // of the query's client_key
  Digest cluster_id{};      // of the query in the parts
  uint32_t offset = 0, query_bytes = 0;
  std::string part{};

  static DeletionRequest SignedBy(const Signer& asker, const RoundId& round);
  bool IsSignedBy(const PublicKey& asker, const SignatureScheme& scheme) const;
  std::string Encode() const;
  static std::optional<DeletionRequest> Decode(std::string_view bytes);
};

// On the link, each is one byte.
enum class DeletionReply : char {
  kDeleted = 1,
  kDeletedBefore,
  kNeedsQuery,
  kNotOwnPeer,
  kNotOfAsker,
  kStillOpen,
};

// Sends the request, and then the query if the peer needs it. `query_body`: empty if this node
// lacks it too. kNeedsQuery then means that the peer has no copy.
absl::StatusOr<DeletionReply> RequestDeletion(
    DeletionRequest request, std::string_view query_body,
    const std::function<absl::StatusOr<DeletionReply>(const DeletionRequest&)>& send);

// Decides about the requests of peers. Not thread-safe.
class DeletionGate {
 public:
  // Invariant: `rounds` has entries exactly if the reply is kDeleted. The caller deletes them
  // first.
  struct Decision {
    DeletionReply reply;
    std::vector<RoundToDelete> rounds{};
  };

  // The scheme outlives the gate.
  DeletionGate(std::vector<PublicKey> own_peers, const SignatureScheme& scheme);

  // An error is one of the store.
  absl::StatusOr<Decision> Decide(const PublicKey& peer, const DeletionRequest& request,
                                  const std::vector<CouncilShelf>& shelves);

 private:
  Decision DecideByParts(const PublicKey& peer, const DeletionRequest& request);

  const std::vector<PublicKey> own_peers_;
  const SignatureScheme& scheme_;
  std::map<PublicKey, std::string> arriving_;  // the beginning of a query, by peer
};

}  // namespace decentd
