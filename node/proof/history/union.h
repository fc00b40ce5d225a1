// Unites the leaves of several logs by round and verdict, and finds the rounds whose proof is
// missing. Only the audit uses it. Not thread-safe.
#pragma once

#include <compare>
#include <cstdint>
#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "node/proof/history/audit.h"
#include "node/proof/history/inventory.h"
#include "node/proof/history/page.h"

namespace decentd::history {

class Union {
 public:
  explicit Union(const AuditOptions& options) : options_(options) {}

  // In the order of the member's log.
  void Add(NodeIndex member, size_t source, const Origin& origin, const Page& page);
  // Fetches the necessary proofs, and fills the report's rounds. `growth`: as for Inventory.
  void Conclude(AuditReport& report, const std::function<uint64_t(const AuditedLog&)>& growth);

 private:
  // A client can sign one query for two rosters. These are two rounds with one id.
  struct Key {
    RoundId round;
    Digest cluster_id, verdict;  // the hash of the verdict
    friend auto operator<=>(const Key&, const Key&) = default;
  };
  // Retention discards the oldest of the expired rounds. A kept proof that finished before a round,
  // and expired no later, shows that retention has not reached this round.
  struct Older {
    NodeIndex member;
    RoundId round;
    int64_t finished_unix_ms = 0, expiry_unix_ms = 0;
  };
  // kUnfetched: a request has failed, so this node can still have the proof.
  enum class Proof { kNone, kClaimed, kWrong, kUnfetched, kValid };
  struct Logged : Trace {
    Proof proof = Proof::kNone;
    NodeSet logs, holders;        // the holders claim to have the proof
    int64_t unix_ms = INT64_MAX;  // the earliest one of its leaves
    bool uncertified = false;     // in one of the logs
    std::vector<size_t> older;    // in olders_; at most one for each log
  };

  absl::StatusOr<std::string> Fetch(NodeIndex member, const RoundId& round);
  Proof FindProof(const Key& key, Logged& logged, const Roster& roster);
  void Confirm(const Key& key, Logged& logged, AuditReport& report);
  bool IsMissing(const RoundId& round, const Logged& logged);

  const AuditOptions& options_;
  std::map<NodeIndex, size_t> sources_;
  std::map<NodeIndex, int> useless_;
  std::map<NodeIndex, Inventory> inventories_;
  std::map<size_t, absl::Status> errors_;  // by source, the first one
  std::map<Key, Logged> rounds_;
  std::vector<Older> olders_;
  std::map<std::pair<NodeIndex, Digest>, size_t> oldest_;  // by log and roster; in olders_
};

}  // namespace decentd::history
