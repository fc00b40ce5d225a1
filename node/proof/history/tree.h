// The Merkle tree of RFC 6962, section 2.1, and its proofs. Pure, thread-safe.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/digest.h"

namespace decentd::history {

using Hashes = std::vector<Digest>;

std::string JoinHashes(const Hashes& hashes);
std::optional<Hashes> SplitHashes(std::string_view bytes);

Digest LeafHash(std::string_view leaf);

// The right edge of a tree, which is enough to append leaves and to compute the root.
struct Frontier {
  using OnSubtree = std::function<void(int level, uint64_t index, const Digest& hash)>;

  uint64_t size = 0;
  Hashes peaks{};  // the largest complete subtrees, from the left: one for each bit of `size`

  bool valid() const;
  // Reports each subtree that the leaf completes. Both functions require valid().
  void Append(Digest hash, const OnSubtree& on_subtree = nullptr);
  Digest Root() const;
};

// Returns the hash of the complete subtree that has 2^level leaves, from leaf index * 2^level.
using Subtrees = std::function<Digest(int level, uint64_t index)>;

Frontier FrontierOf(const Subtrees& tree, uint64_t size);
Hashes InclusionProof(const Subtrees& tree, uint64_t index, uint64_t size);   // index < size
Hashes ConsistencyProof(const Subtrees& tree, uint64_t from, uint64_t size);  // from <= size

// Whether the first tree is the beginning of the second one. Accepts any arguments.
bool VerifyConsistency(uint64_t from, const Digest& from_root, uint64_t size, const Digest& root,
                       const Hashes& proof);

}  // namespace decentd::history
