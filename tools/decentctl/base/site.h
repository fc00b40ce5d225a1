// The folders and addresses of a council on one machine. Nodes are counted from 0.
#pragma once

#include <cstddef>
#include <filesystem>
#include <string>
#include <string_view>

#include "node/base/text/text.h"

namespace decentd::up {

namespace fs = std::filesystem;

inline constexpr size_t kMaxMembers = 32;
inline constexpr int kDefaultPortBase = 7100;
// The first ports, relative to the base.
inline constexpr int kPeerPorts = 1, kModelPorts = 200, kHttpPorts = 301;

// Beside roster.yaml: the roster with the judges of a hook whose command names none.
inline constexpr char kRosterOfOldHooks[] = "roster.hooks";

// A node's first name, and the name of its container. A later model brings another member's name.
inline std::string NameOfNode(size_t node) {
  constexpr const char* kNames[] = {"alice", "bob", "carol", "dave"};
  return node < std::size(kNames) ? kNames[node] : Concat("node", node + 1);
}

inline bool Exists(const fs::path& path) {
  std::error_code ignored;
  return fs::exists(path, ignored);
}

struct Site {
  fs::path common;  // contains roster.yaml
  fs::path nodes;   // contains node1, node2, ...
  fs::path client;  // contains client.yaml
  int port_base = kDefaultPortBase;

  bool offers_plans = false;  // a plan is for its user's own council
  bool containers = false;
  // The files of Compose's secrets. If empty, each node has its secrets in its own folder.
  fs::path secrets{};
  int client_port = 0;
  // For `decentctl join`: the node.yaml of the only member that runs on this machine.
  fs::path only_node{};

  fs::path Folder(size_t node) const { return nodes / Concat("node", node + 1); }
  fs::path Config(size_t node) const {
    return only_node.empty() ? Folder(node) / "node.yaml" : only_node;
  }
  // Where the container of the setup can read a node's database.
  static fs::path DataVolume(size_t node) { return Concat("/data/node", node + 1); }
  fs::path RosterFile() const { return common / "roster.yaml"; }
  // A copy from the last start. It reveals edits, and still verifies the earlier proofs.
  fs::path AppliedRosterFile() const { return common / "roster.applied"; }
  fs::path ClientFile() const { return client / "client.yaml"; }
  fs::path CompleteFile() const { return common / "complete"; }  // exists if a council exists

  std::string Address(int ports, size_t index) const {
    return Concat("127.0.0.1:", port_base + ports + static_cast<int>(index));
  }
  std::string PeerAddress(size_t node) const {
    return containers ? NameOfNode(node) + ":7400" : Address(kPeerPorts, node);
  }

  fs::path SecretFile(size_t node, std::string_view name) const {
    return secrets.empty() ? Folder(node) / name : secrets / Concat(NameOfNode(node), "_", name);
  }
  // The same file, as node.yaml names it.
  std::string SecretInNode(std::string_view name) const {
    return Concat(secrets.empty() ? "" : "/run/secrets/", name);
  }
};

}  // namespace decentd::up
