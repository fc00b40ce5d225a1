// A node's own log in the store. Appending is durable before a checkpoint can name the new size, so
// a crash never makes the node contradict a checkpoint. Not thread-safe.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "node/proof/history/leaf.h"
#include "node/proof/history/note.h"
#include "node/proof/history/page.h"
#include "node/proof/history/tree.h"
#include "storage/store.h"

namespace decentd::history {

// Keys of the store. They exist once in a database, beside those of node/runtime/database/keys.h.
inline constexpr std::string_view kHeadKey = "l/a";      // origin, frontier, and what is pruned
inline constexpr std::string_view kLeafKeys = "l/e";     // index -> leaf
inline constexpr std::string_view kHashKeys = "l/h";     // level, index -> hash of a subtree
inline constexpr std::string_view kLoggedKeys = "l/m";   // round -> id of its last leaf
inline constexpr std::string_view kWitnessKeys = "l/w";  // member's key -> its notes (witness.h)

class Log {
 public:
  // If the store has no log of this owner and database, begins a new one. Such a store can be an
  // old copy, whose log would contradict later checkpoints. DATA_LOSS if the log's head is damaged.
  // The store outlives the log.
  static absl::StatusOr<Log> Open(Store& store, const PublicKey& owner, uint32_t database,
                                  int64_t unix_ms);

  Checkpoint checkpoint() const { return {head_.origin, head_.tree.size, head_.tree.Root()}; }
  uint64_t pruned() const { return head_.pruned; }

  // Whether a round has a leaf, or can have had one that is pruned.
  absl::StatusOr<bool> Had(const RoundId& round, int64_t started_unix_ms) const;
  // Appends the leaves that the log lacks, in one write with `writes`.
  absl::Status Append(const std::vector<Leaf>& leaves, WriteBatch writes);
  // Deletes at most one page of the oldest leaves. Their hashes stay, so that all proofs remain
  // possible. Returns whether more are to be deleted.
  absl::StatusOr<bool> Prune(uint64_t max_leaves);

  // INVALID_ARGUMENT for positions outside the log. Missing entries of the store are no error, so
  // that an audit finds them.
  absl::StatusOr<Hashes> Inclusion(uint64_t index, uint64_t size) const;
  absl::StatusOr<Hashes> Consistency(uint64_t from, uint64_t size) const;
  absl::StatusOr<Page> Read(uint64_t from, uint64_t size) const;

 private:
  struct Head {
    Origin origin{};
    Frontier tree{};
    uint64_t pruned = 0;
    int64_t pruned_until_unix_ms = 0;  // the latest time of a pruned round
  };
  explicit Log(Store& store) : store_(&store) {}
  absl::Status Commit(const Head& head, WriteBatch writes);
  Subtrees Stored(absl::Status& status) const;

  Store* store_;
  Head head_;
};

}  // namespace decentd::history
