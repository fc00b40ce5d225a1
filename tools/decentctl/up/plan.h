// Computes the changes that give a council the wanted members. The council's own files are its only
// state, so an operator's edits remain.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "crypto/ed25519_signer.h"
#include "node/config/node_config.h"
#include "node/core/roster.h"
#include "tools/decentctl/base/site.h"
#include "tools/decentctl/cluster/locked_folder.h"
#include "tools/decentctl/up/members.h"

namespace decentd::up {

struct PlannedNode {
  NodeConfig config{};     // after the changes
  bool new_model = false;  // it or its role differs from the stored one
  bool new_key = false;    // the same model has its API key from another place
};

struct PlannedKey {
  fs::path path;
  std::shared_ptr<const Ed25519Identity> identity;
  fs::path passphrase_file{};  // empty: not encrypted
};

struct Plan {
  Roster roster;
  std::vector<PlannedNode> nodes;
  std::vector<PlannedKey> keys;  // the missing ones
  std::vector<FileChange> files;
  std::optional<Roster> before{};  // of the last start
  std::vector<std::string> warnings{};

  // The file's content after the changes.
  absl::StatusOr<std::string> TextOf(const fs::path& path) const;
  // Replaces an earlier change of the same file.
  void Set(FileChange change);
};

// A server's URL, or an agent's program, distinguishes models with the same name.
std::string ModelAndPlace(const NodeConfig& config);

// The base of the stored council, or the default.
int StoredPortBase(const Site& site);

// The options that change the roster's parameters.
struct WantedRules {
  bool upgrade = false;        // a stored council gets the defaults of a new one
  std::optional<Rule> rule{};  // no value: the stored one, or the default
};

// Only reads. `members`: from PlaceInCouncil. Without any, the stored ones remain.
absl::StatusOr<Plan> MakePlan(const Site& site, const std::vector<Member>& members,
                              const WantedRules& rules);

// Creates the keys, and commits the files. After a crash between the two, the next plan uses the
// same keys.
absl::Status CommitPlan(const Plan& plan, const LockedFolder& folder);

}  // namespace decentd::up
