// Knows the leaves behind each root, and so compares checkpoints without proofs. Shares no code
// with node/proof/history/tree.h.
#pragma once

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "node/proof/history/note.h"
#include "storage/store.h"
#include "tests/sim/scheduler.h"
#include "tests/sim/swarm.h"

namespace decentd::sim {

class LogOracle {
 public:
  using Leaves = std::vector<std::string>;

  LogOracle(const Scheduler& scheduler, Result& result);

  void Fail(std::string claim, std::string text);
  void Reach(const std::string& branch) { result_.reached[branch] = 1; }

  void Learn(Leaves leaves);
  const Leaves& LeavesOf(const history::Checkpoint& checkpoint);
  bool Extends(const history::Checkpoint& later, const history::Checkpoint& earlier);

  // These three are for nodes that run the real Historian.
  void OnDurable(const PublicKey& node, const WriteBatch& batch);
  void OnSigned(const PublicKey& node, const history::Checkpoint& checkpoint);
  void OnForgot(const PublicKey& node);
  const Leaves& LogOf(const PublicKey& node) { return logs_[node]; }

  // Assumes that the faulty nodes have signed every checkpoint.
  void CheckForks(const Roster& roster, const std::set<PublicKey>& faulty);

 private:
  const Scheduler& scheduler_;
  Result& result_;
  std::map<Digest, Leaves> by_root_;
  std::map<PublicKey, Leaves> logs_;
  std::map<history::Checkpoint, std::set<PublicKey>> signers_;
  std::map<std::pair<PublicKey, PublicKey>, history::Checkpoint> last_;  // by signer and owner
};

// For messages: the start of the key, the log's first millisecond, and the size.
std::string Named(const history::Checkpoint& checkpoint);

}  // namespace decentd::sim
