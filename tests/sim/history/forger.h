// A faulty member's part in the history. It keeps two logs, edits them at will, and shows either to
// each peer and auditor. It cosigns anything, also checkpoints that it has falsified.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "node/runtime/historian.h"
#include "storage/mem_store.h"
#include "tests/sim/history/oracle.h"
#include "tests/sim/random.h"

namespace decentd::sim {

// The reply to GET `path`, which begins with /v1/history/.
absl::StatusOr<std::string> AskHistorian(Historian& historian, std::string_view path, Now now);

// A well-formed log with any leaves, and without proofs of rounds.
class FalseLog {
 public:
  // The binding and the time give the origin.
  FalseLog(const Ed25519Identity& self, const std::string& binding, int64_t began_unix_ms,
           const std::vector<history::Leaf>& leaves, LogOracle& oracle);

  const history::Bulletin& bulletin() const { return bulletin_; }  // has a proof from each size
  absl::StatusOr<std::string> Get(const std::string& path);

 private:
  MemStore store_;
  std::optional<Historian> historian_;
  history::Bulletin bulletin_;
};

class Forger {
 public:
  Forger(const Ed25519Identity& self, LogOracle& oracle, Random random);

  // Appends most of its replicas' new leaves, and plays some tricks.
  void Act(const std::vector<history::Leaf>& decided);
  void Hear(const Roster& roster, const history::Bulletin& bulletin);
  std::string BulletinFor(const Roster& roster, NodeIndex peer);
  std::optional<std::string> Replay(const Roster& roster);
  absl::StatusOr<std::string> Get(const std::string& path);

 private:
  enum class Trick { kOmit, kReorder, kReplace, kInvent, kReset, kSwitchFaces, kCount };
  struct Face {
    int64_t began_unix_ms = 0;
    std::vector<history::Leaf> leaves;
    std::unique_ptr<FalseLog> log;
  };
  void Play(Trick trick, Face& face);
  FalseLog& LogFor(uint64_t viewer);
  history::Note Cosign(history::Note note);

  const Ed25519Identity& self_;
  LogOracle& oracle_;
  Random random_;
  const uint64_t tricks_;  // a bit for each that it uses
  uint64_t viewers_;       // a bit for each peer: the face that it sees
  int64_t sequence_ = 0;
  std::array<Face, 2> faces_;
  std::set<Digest> appended_;
  std::map<PublicKey, history::Note> seen_;           // the latest one of each owner
  std::map<Digest, std::vector<std::string>> heard_;  // by cluster_id
};

}  // namespace decentd::sim
