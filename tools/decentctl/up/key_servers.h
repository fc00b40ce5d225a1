// Remembers which servers have received each API key, so that a changed list of models sends no key
// to another server.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "tools/decentctl/up/plan.h"

namespace decentd::up {

// For `up`, which stores no keys. It follows DECENTD_API_KEY and each DECENTD_API_KEY_N. These
// names belong to no provider, so a variable can still contain the key for an earlier list.
class KeyServers {
 public:
  // Reads the stored council.
  explicit KeyServers(const Site& site);

  // Describes the keys that the plan sends to another server than before. Can be empty.
  std::string Moves(const Plan& plan) const;
  // Must be part of each change, because node.yaml can lose the variable.
  FileChange Record() const;

 private:
  const fs::path file_;
  std::map<std::string, std::set<std::string>> servers_;  // by variable
};

// For containers and pods, whose setup stores the keys. It follows the hash of each key, so a key
// can move to another variable together with its model.
class ContainerKeyServers {
 public:
  explicit ContainerKeyServers(const Site& site);

  // A node's stored key, which the record can lack. An empty key adds nothing.
  void AddStored(const NodeConfig& node, std::string_view key);
  // Adds the keys in the members' variables. Describes those that only other servers have received.
  std::string AddGiven(const std::vector<Member>& members);
  // Must be part of each change, because a node loses its key with its model.
  FileChange Record() const;

  static fs::path File(const Site& site) { return site.common / "key_receivers"; }

 private:
  const fs::path file_;
  std::map<std::string, std::set<std::string>> origins_;  // by the key's hash
};

// The refusal of these moves, if there are any. `remedy`: how the user accepts them.
absl::Status RefuseKeyMoves(const std::string& moves, std::string_view remedy);

}  // namespace decentd::up
