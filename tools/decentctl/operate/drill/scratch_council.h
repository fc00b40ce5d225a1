// A council on this machine with some faulty nodes. It has new keys and a directory of its own. Of the
// operator's nodes, it uses only the configuration of the models.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "node/config/node_config.h"
#include "node/core/roster.h"
#include "tools/decentctl/cluster/local_council.h"
#include "tools/decentctl/operate/drill/attack.h"

namespace decentd::drill {

struct ScratchOptions {
  std::string honest_program, faulty_program;  // decentd, decentd-drill
  std::string directory;                     // created; must not exist
  // With the models of honest nodes. Node i uses element i, modulo their number.
  std::vector<NodeConfig> real;
  std::vector<RosterNode> nodes;             // without keys and addresses
  RosterParameters parameters;
  Attack attack = Attack::kInflate;
  std::string lie;
  std::set<NodeIndex> faulty;  // not all nodes
};

// The daemons end with this object. Not thread-safe.
class ScratchCouncil {
 public:
  // Returns when each honest node reaches all honest nodes and has a link to each faulty one. Errors of
  // LocalCouncil.
  static absl::StatusOr<ScratchCouncil> Start(const ScratchOptions& options,
                                              const Interrupted& interrupted);

  const Roster& roster() const { return council_.roster(); }
  const std::vector<const CouncilClient*>& honest() const { return honest_; }  // at least one
  const std::set<NodeIndex>& faulty() const { return faulty_; }

  absl::Status Running() { return council_.Running(); }
  // The nodes against which honest nodes hold evidence. An honest node is never among them.
  absl::StatusOr<std::set<NodeIndex>> Convicted() const;
  // How many invalid messages of faulty nodes the honest nodes have rejected.
  absl::StatusOr<uint64_t> FaultsOfFaultyNodes() const;

 private:
  ScratchCouncil(LocalCouncil council, std::set<NodeIndex> faulty);

  LocalCouncil council_;
  std::set<NodeIndex> faulty_;
  std::vector<const CouncilClient*> honest_;
};

}  // namespace decentd::drill
