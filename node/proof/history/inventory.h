// Compares one log with its saved stocks, and finds the losses that their retention does not
// explain. It mirrors Archive::Retain and Log::Prune, and decides a doubt for the node. Only the
// audit uses it. Not thread-safe.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "node/proof/history/audit.h"
#include "node/proof/history/leaf.h"

namespace decentd::history {

// What all logs together show about one round.
struct Trace {
  bool confirmed = false;
  bool gone = false;                 // no read node has its proof
  std::optional<uint32_t> bytes{};   // of its proof, if it was fetched
  bool lost = false;                 // gone, against the saved retention of a node
  NodeSet deleters{};                // these members report that they have deleted it
  bool deleted_since_saved = false;  // as `lost`, but this node is one of the deleters
};

class Inventory {
 public:
  Inventory(const AuditOptions& options, const Origin& origin, bool pruned);

  // In the order of the log. `state`: as in Page::Entry. `trace` outlives the inventory.
  void Add(uint64_t index, const Leaf& leaf, int64_t state, Trace& trace);
  // A confirmed round that only other logs have. Call it after the last Add.
  void AddUnlisted(const Digest& cluster_id, int64_t unix_ms);
  // Sets Trace::lost and the log's `lost_leaves`, and returns the stocks to save. `growth` returns
  // the number of leaves since the log's head, because retention continues during an audit.
  std::vector<Stock> Conclude(NodeIndex member, AuditedLog& log,
                              const std::function<uint64_t()>& growth);

 private:
  // Each roster has its own retention.
  struct Shelf {
    uint64_t rounds = 0, held = 0;
    int64_t hidden_until_ms = 0;  // the latest expiry of a proof that `held` can have missed
    uint64_t bytes = 0;
    bool measured = true;                // `bytes` has all held proofs
    std::vector<int64_t> unlisted_ms{};  // of the rounds whose leaves the node can have pruned
  };
  struct Item {
    uint64_t index = 0;
    int64_t unix_ms = 0, state = 0;
    uint64_t position = 0, held_before = 0;  // on its shelf
    Shelf* shelf = nullptr;
    Trace* trace = nullptr;
  };

  bool IsTooOld(const StatedRetention& retention, int64_t unix_ms) const;
  bool Explains(const StatedRetention& retention, const Item& item, uint64_t growth) const;

  const AuditOptions& options_;
  const bool pruned_;
  int64_t pruned_until_ms_ = 0;  // the latest expiry of a pruned leaf
  std::vector<Stock> saved_;
  std::map<Digest, Shelf> shelves_;
  std::vector<Item> items_;
};

}  // namespace decentd::history
