// Keys, leaves and changed bytes for the tests of the history.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <random>
#include <string>
#include <vector>

#include "crypto/ed25519_signer.h"
#include "node/base/text/text.h"
#include "node/proof/history/leaf.h"
#include "node/proof/history/note.h"
#include "node/proof/history/tree.h"
#include "tests/codec/test_cluster.h"

namespace decentd::history {

// The key of this node of a TestCluster. Nodes beyond its size are strangers.
inline const Ed25519Identity& IdentityOf(int node) {
  static std::map<int, std::unique_ptr<Ed25519Identity>> identities;
  auto& identity = identities[node];
  if (!identity) identity = SignerFromSeed(std::array<uint8_t, 32>{1, static_cast<uint8_t>(node)});
  return *identity;
}
inline const PublicKey& KeyOf(int node) { return IdentityOf(node).public_key(); }
inline NodeIndex IndexOf(int node) { return {static_cast<uint16_t>(node)}; }

inline const Roster& RosterOfFour() {
  static const testing::TestCluster cluster(4);
  return cluster.roster();
}

inline NodeSet NodesOf(const std::vector<int>& nodes) {
  NodeSet set;
  for (const int node : nodes) set.Add(IndexOf(node));
  return set;
}

// The round `number`, which is decided at the time `number`.
inline Leaf SampleLeaf(int64_t number) {
  return {.round = {Sha256(Concat(number))}, .unix_ms = number, .verdict = "verdict"};
}

inline std::vector<Leaf> SampleLeaves(int64_t begin, int64_t end) {
  std::vector<Leaf> leaves;
  for (int64_t number = begin; number < end; ++number) leaves.push_back(SampleLeaf(number));
  return leaves;
}

// Keeps all complete subtrees.
struct TreeInMemory {
  void Append(const std::string& leaf) {
    frontier.Append(LeafHash(leaf), [&](int level, uint64_t index, const Digest& hash) {
      hashes[{level, index}] = hash;
    });
  }
  Subtrees subtrees() const {
    return [this](int level, uint64_t index) { return hashes.at({level, index}); };
  }
  Digest RootAt(uint64_t size) const { return FrontierOf(subtrees(), size).Root(); }

  Frontier frontier;
  std::map<std::pair<int, uint64_t>, Digest> hashes;
};

// Changes, inserts or deletes one byte, or cuts off the end. REQUIRES: there is a byte.
inline std::string ChangedBytes(std::string bytes, std::mt19937_64& random) {
  const size_t at = random() % bytes.size();
  switch (random() % 6) {
    case 0:
      return bytes.substr(0, at);
    case 1:
      return bytes.erase(at, 1);
    case 2:
      return bytes.insert(at + random() % 2, 1, "\n /0=A\xff"[random() % 8]);
    default:
      bytes[at] = static_cast<char>(bytes[at] ^ (1 << random() % 8));
      return bytes;
  }
}

}  // namespace decentd::history
