// Stores which API key has asked each round at this node.
#pragma once

#include <cstdint>
#include <mutex>
#include <set>

#include "absl/status/statusor.h"
#include "crypto/signer.h"
#include "node/council/council.h"
#include "storage/store.h"

namespace decentd {

// A round has at most one owner, which never changes. Thread-safe. All methods read the store.
class RoundOwners {
 public:
  // Both outlive this object. `store` has no other keys.
  RoundOwners(Store& store, Council& council) : store_(store), council_(council) {}

  // REQUIRES: the client may read the round. OK: the client is the owner, also after a crash.
  // PERMISSION_DENIED if the round is another client's. Other errors are those of the store.
  // After the expiry, the entry stays only while the council has the round.
  absl::Status Claim(const PublicKey& client, const RoundId& round, int64_t expiry_unix_ms,
                     int64_t now_unix_ms);

  PublicKey OwnerOf(const RoundId& round) const;  // zeros without an owner
  bool Owns(const PublicKey& client, const RoundId& round) const;
  // Can contain rounds that the node has rejected or deleted.
  absl::StatusOr<std::set<RoundId>> RoundsOf(const PublicKey& client) const;

 private:
  absl::Status DeleteObsoleteAfter(const RoundId& round, int64_t now_unix_ms, WriteBatch& batch);

  Store& store_;
  Council& council_;
  std::mutex claiming_;
};

}  // namespace decentd
