#include "node/proof/history/tree.h"

#include <algorithm>
#include <bit>

#include "node/base/text/text.h"

namespace decentd::history {
namespace {

Digest NodeHash(const Digest& left, const Digest& right) {
  return Sha256(Concat("\x01", left.View(), right.View()));
}

// The number of leaves in the left child of a tree. REQUIRES: size > 1.
uint64_t LeftOf(uint64_t size) { return std::bit_floor(size - 1); }

// The hash of a node of the tree, which is given by its leaves.
Digest HashOf(const Subtrees& tree, uint64_t begin, uint64_t size) {
  if (std::has_single_bit(size)) return tree(std::countr_zero(size), begin / size);
  const uint64_t left = LeftOf(size);
  return NodeHash(HashOf(tree, begin, left), HashOf(tree, begin + left, size - left));
}

struct TreeNode {
  uint64_t begin = 0, size = 0;
};

// Descends from the root towards the leaf `index`. Ends at this leaf or, with `stop_early`, at the
// first node that ends with it. Returns this node, and then the siblings of the path, bottom up.
std::vector<TreeNode> PathTo(uint64_t index, uint64_t size, bool stop_early) {
  std::vector<TreeNode> path;
  TreeNode node{0, size};
  while (node.size > 1 && (!stop_early || node.begin + node.size != index + 1)) {
    const TreeNode left{node.begin, LeftOf(node.size)};
    const TreeNode right{left.begin + left.size, node.size - left.size};
    path.push_back(index < right.begin ? right : left);
    node = index < right.begin ? left : right;
  }
  path.push_back(node);
  std::ranges::reverse(path);
  return path;
}

Hashes HashesOf(const Subtrees& tree, const std::vector<TreeNode>& path, size_t skip) {
  Hashes hashes;
  for (size_t i = skip; i < path.size(); ++i) {
    hashes.push_back(HashOf(tree, path[i].begin, path[i].size));
  }
  return hashes;
}

}  // namespace

std::string JoinHashes(const Hashes& hashes) {
  std::string bytes;
  for (const Digest& hash : hashes) bytes.append(hash.View());
  return bytes;
}

std::optional<Hashes> SplitHashes(std::string_view bytes) {
  Hashes hashes;
  for (; !bytes.empty(); bytes.remove_prefix(Digest::kSize)) {
    const std::optional<Digest> hash = Digest::FromBytes(bytes.substr(0, Digest::kSize));
    if (!hash) return std::nullopt;
    hashes.push_back(*hash);
  }
  return hashes;
}

Digest LeafHash(std::string_view leaf) { return Sha256(std::string(1, '\0').append(leaf)); }

bool Frontier::valid() const { return peaks.size() == static_cast<size_t>(std::popcount(size)); }

void Frontier::Append(Digest hash, const OnSubtree& on_subtree) {
  for (int level = 0;; ++level) {
    if (on_subtree) on_subtree(level, size >> level, hash);
    if (level == std::countr_one(size)) break;
    hash = NodeHash(peaks.back(), hash);
    peaks.pop_back();
  }
  peaks.push_back(hash);
  ++size;
}

Digest Frontier::Root() const {
  if (peaks.empty()) return Sha256("");
  Digest root = peaks.back();
  for (size_t i = peaks.size() - 1; i-- > 0;) root = NodeHash(peaks[i], root);
  return root;
}

Frontier FrontierOf(const Subtrees& tree, uint64_t size) {
  Frontier frontier;
  while (frontier.size < size) {
    const uint64_t leaves = std::bit_floor(size - frontier.size);
    frontier.peaks.push_back(HashOf(tree, frontier.size, leaves));
    frontier.size += leaves;
  }
  return frontier;
}

Hashes InclusionProof(const Subtrees& tree, uint64_t index, uint64_t size) {
  return HashesOf(tree, PathTo(index, size, /*stop_early=*/false), 1);
}

// If the first node of the path is the whole old tree, the proof omits it: the verifier has it.
Hashes ConsistencyProof(const Subtrees& tree, uint64_t from, uint64_t size) {
  if (from == 0) return {};
  const std::vector<TreeNode> path = PathTo(from - 1, size, /*stop_early=*/true);
  return HashesOf(tree, path, path[0].begin == 0 ? 1 : 0);
}

bool VerifyConsistency(uint64_t from, const Digest& from_root, uint64_t size, const Digest& root,
                       const Hashes& proof) {
  if (from > size) return false;
  if (from == 0) return proof.empty() && from_root == Sha256("") && (size > 0 || root == from_root);
  const std::vector<TreeNode> path = PathTo(from - 1, size, /*stop_early=*/true);
  Hashes hashes = proof;
  if (path[0].begin == 0) hashes.insert(hashes.begin(), from_root);
  if (hashes.size() != path.size()) return false;
  Digest old_hash = hashes[0], new_hash = hashes[0];
  for (size_t i = 1; i < path.size(); ++i) {
    const bool is_left = path[i].begin < from;
    if (is_left) old_hash = NodeHash(hashes[i], old_hash);
    new_hash = is_left ? NodeHash(hashes[i], new_hash) : NodeHash(new_hash, hashes[i]);
  }
  return old_hash == from_root && new_hash == root;
}

}  // namespace decentd::history
