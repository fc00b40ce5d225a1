#include "node/proof/history/tree.h"

#include <gtest/gtest.h>

#include <limits>
#include <span>

#include "tests/proof/history/samples.h"

namespace decentd::history {
namespace {

// The three definitions of RFC 6962, section 2.1.
using Inputs = std::span<const std::string>;

Digest Parent(const Digest& left, const Digest& right) {
  return Sha256(std::string(1, 1).append(left.View()).append(right.View()));
}

size_t SplitOf(Inputs inputs) {
  size_t k = 1;
  while (2 * k < inputs.size()) k *= 2;
  return k;
}

Digest NaiveRoot(Inputs inputs) {
  if (inputs.size() < 2) return Sha256(inputs.empty() ? "" : '\0' + inputs[0]);
  const size_t k = SplitOf(inputs);
  return Parent(NaiveRoot(inputs.first(k)), NaiveRoot(inputs.subspan(k)));
}

Hashes NaivePath(size_t m, Inputs inputs) {
  if (inputs.size() == 1) return {};
  const size_t k = SplitOf(inputs);
  Hashes path = m < k ? NaivePath(m, inputs.first(k)) : NaivePath(m - k, inputs.subspan(k));
  path.push_back(NaiveRoot(m < k ? inputs.subspan(k) : inputs.first(k)));
  return path;
}

Hashes NaiveSubproof(size_t m, Inputs inputs, bool is_old_root) {
  if (m == inputs.size()) return is_old_root ? Hashes{} : Hashes{NaiveRoot(inputs)};
  const size_t k = SplitOf(inputs);
  Hashes proof = m <= k ? NaiveSubproof(m, inputs.first(k), is_old_root)
                        : NaiveSubproof(m - k, inputs.subspan(k), false);
  proof.push_back(NaiveRoot(m <= k ? inputs.subspan(k) : inputs.first(k)));
  return proof;
}

// Climbs by the bits of the index, so it needs no other leaves.
Digest RootOfPath(Digest hash, uint64_t index, uint64_t size, const Hashes& path) {
  size_t used = 0;
  for (uint64_t last = size - 1; last > 0; index /= 2, last /= 2) {
    if (index % 2 == 1) {
      hash = Parent(path.at(used++), hash);
    } else if (index < last) {
      hash = Parent(hash, path.at(used++));
    }
  }
  return used == path.size() ? hash : Digest{};
}

// The values are those of Certificate Transparency's reference tree:
// github.com/google/certificate-transparency, cpp/merkletree/merkle_tree_test.cc at c25edc2.
TEST(HistoryTree, HasThePublishedRootsAndProofs) {
  TreeInMemory tree;
  std::vector<std::string> roots{tree.frontier.Root().Hex()};
  for (const char* hex : {"", "00", "10", "2021", "3031", "40414243", "5051525354555657",
                          "606162636465666768696a6b6c6d6e6f"}) {
    std::string leaf;
    for (const char* digit = hex; *digit != '\0'; digit += 2) {
      leaf += static_cast<char>(std::stoi(std::string(digit, 2), nullptr, 16));
    }
    tree.Append(leaf);
    roots.push_back(tree.frontier.Root().Hex());
  }
  const std::vector<std::string> root_of = {
      "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855",
      "6e340b9cffb37a989ca544e6bb780a2c78901d3fb33738768511a30617afa01d",
      "fac54203e7cc696cf0dfcb42c92a1d9dbaf70ad9e621f4bd8d98662f00e3c125",
      "aeb6bcfe274b70a14fb067a5e5578264db0fa9b51af5e0ba159158f329e06e77",
      "d37ee418976dd95753c1c73862b9398fa2a2cf9b4ff0fdfe8b30cd95209614b7",
      "4e3bbb1f7b478dcfe71fb631631519a3bca12c9aefca1612bfce4c13a86264d4",
      "76e67dadbcdf1e10e1b74ddc608abd2f98dfb16fbce75277b5232a127f2087ef",
      "ddb89be403809e325750d3d263cd78929c2942b7942a34b77e122c9594a74c8c",
      "5dc9da79a70659a9ad559cb701ded9a2ab9d823aad2f4960cfe370eff4604328"};
  EXPECT_EQ(roots, root_of);

  // Named by their leaves, which count from 0.
  const char* const of_1 = "96a296d224f285c67bee93c30f8a309157f0daa35dc5b87e410b78630a09cfc7";
  const char* const of_4 = "bc1a0643b12e4d2d7c77918f44e0f4f79a838b6cf9ec5b5c283e1f4d88599e6b";
  const char* const of_23 = "5f083f0a1a33ca076a95279832580db3e0ef4584bdff1f54c8a360f50de3031e";
  const char* const of_45 = "0ebc5d3437fbe2db158b9f126a1d118e308181031d0a949f8dededebc558ef6a";
  const char* const of_67 = "ca854ea128ed050b41b35ffc1b87b8eb2bde461e9e3b5596ece6b9d5975a0ae0";
  const char* const of_4567 = "6b47aaf29ee3c2af9af889bc1fb9254dabd31177f16232dd6aab035ca39bf6e4";
  const struct {
    decltype(&InclusionProof) prove;
    uint64_t position, size;
    std::vector<std::string> proof;
  } cases[] = {{InclusionProof, 0, 1, {}},
               {InclusionProof, 0, 8, {of_1, of_23, of_4567}},
               {InclusionProof, 5, 8, {of_4, of_67, root_of[4]}},
               {InclusionProof, 2, 3, {root_of[2]}},
               {InclusionProof, 1, 5, {root_of[1], of_23, of_4}},
               {ConsistencyProof, 1, 1, {}},
               {ConsistencyProof, 1, 8, {of_1, of_23, of_4567}},
               {ConsistencyProof, 6, 8, {of_45, of_67, root_of[4]}},
               {ConsistencyProof, 2, 5, {of_23, of_4}}};
  for (const auto& one : cases) {
    std::vector<std::string> proof;
    for (const Digest& hash : one.prove(tree.subtrees(), one.position, one.size)) {
      proof.push_back(hash.Hex());
    }
    EXPECT_EQ(proof, one.proof) << one.position << " of " << one.size;
  }
}

// Verifies the proof, and no change of it.
void CheckConsistencyProof(uint64_t from, const Digest& old_root, uint64_t size, const Digest& root,
                           const Hashes& proof) {
  const Digest other = Sha256("other");
  EXPECT_TRUE(VerifyConsistency(from, old_root, size, root, proof));
  EXPECT_FALSE(VerifyConsistency(from, other, size, root, proof));
  // The empty tree is the beginning of each tree.
  EXPECT_EQ(VerifyConsistency(from, old_root, size, other, proof), from == 0 && size > 0);
  EXPECT_EQ(VerifyConsistency(size, root, from, old_root, proof), from == size);
  for (size_t i = 0; i <= proof.size(); ++i) {
    Hashes longer = proof, shorter = proof, changed = proof;
    longer.insert(longer.begin() + static_cast<std::ptrdiff_t>(i), old_root);
    EXPECT_FALSE(VerifyConsistency(from, old_root, size, root, longer));
    if (i == proof.size()) break;
    shorter.erase(shorter.begin() + static_cast<std::ptrdiff_t>(i));
    changed[i] = other;
    EXPECT_FALSE(VerifyConsistency(from, old_root, size, root, shorter));
    EXPECT_FALSE(VerifyConsistency(from, old_root, size, root, changed));
  }
}

TEST(HistoryTree, EqualsTheDefinitions) {
  std::mt19937_64 random(1);
  std::vector<std::string> leaves;
  TreeInMemory tree;
  for (size_t size = 0; size <= 130 && !HasFailure(); ++size) {
    const Digest root = NaiveRoot(leaves);
    EXPECT_EQ(tree.frontier.Root(), root);
    EXPECT_EQ(FrontierOf(tree.subtrees(), size).peaks, tree.frontier.peaks);
    for (size_t from = 0; from <= size; from += size <= 20 ? 1 : 1 + random() % size) {
      SCOPED_TRACE(Concat(from, " of ", size));
      if (from < size) {
        EXPECT_EQ(InclusionProof(tree.subtrees(), from, size), NaivePath(from, leaves));
      }
      const Hashes proof = ConsistencyProof(tree.subtrees(), from, size);
      EXPECT_EQ(proof, from == 0 ? Hashes{} : NaiveSubproof(from, leaves, true));
      CheckConsistencyProof(from, NaiveRoot(Inputs(leaves).first(from)), size, root, proof);
    }
    tree.Append(leaves.emplace_back(Concat(random())));
  }
}

// All leaves except one are equal, so each subtree needs at most 64 hashes.
TEST(HistoryTree, HandlesTheLargestSizes) {
  Hashes plain{LeafHash("plain")};
  while (plain.size() < 64) plain.push_back(Parent(plain.back(), plain.back()));
  constexpr uint64_t kHalf = uint64_t{1} << 63, kAll = std::numeric_limits<uint64_t>::max();
  const uint64_t sizes[] = {1, 3, 0x123456789abcdef, kHalf - 1, kHalf, kHalf + 1, kAll - 1, kAll};
  for (const uint64_t from : sizes) {
    const Subtrees tree = [&](int level, uint64_t index) {
      if (index != (from - 1) >> level) return plain.at(level);
      if (level == 0) return LeafHash("marked");
      return Parent(tree(level - 1, 2 * index), tree(level - 1, 2 * index + 1));
    };
    const Frontier old = FrontierOf(tree, from);
    Frontier grown = FrontierOf(tree, from - 1);
    grown.Append(LeafHash("marked"));
    EXPECT_TRUE(grown.valid());
    EXPECT_EQ(grown.peaks, old.peaks);
    CheckConsistencyProof(0, Sha256(""), from, old.Root(), ConsistencyProof(tree, 0, from));
    for (const uint64_t size : sizes) {
      if (size < from) continue;
      SCOPED_TRACE(Concat(from, " of ", size));
      const Digest root = FrontierOf(tree, size).Root();
      const Hashes path = InclusionProof(tree, from - 1, size);
      EXPECT_EQ(RootOfPath(LeafHash("marked"), from - 1, size, path), root);
      const Hashes proof = ConsistencyProof(tree, from, size);
      EXPECT_TRUE(VerifyConsistency(from, old.Root(), size, root, proof));
      EXPECT_FALSE(VerifyConsistency(from, plain[0], size, root, proof));
      if (size == kAll) CheckConsistencyProof(from, old.Root(), size, root, proof);
    }
  }
}

}  // namespace
}  // namespace decentd::history
