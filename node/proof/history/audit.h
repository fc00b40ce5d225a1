// Checks the logs of a council against all checkpoints that its nodes and the auditor hold, and
// unites their rounds (HISTORY.md). Trusts no node. Pure: the caller makes the requests.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "node/proof/history/note.h"
#include "node/proof/history/stock.h"

namespace decentd::history {

// Sends GET to one node, and returns the body or the errors of CouncilClient.
using Source = std::function<absl::StatusOr<std::string>(const std::string& path)>;

using Task = std::function<void()>;

struct SoughtRound {
  std::string id;                   // or its beginning, in lower case
  std::optional<Digest> verdict{};  // its hash, if the auditor holds a proof
};

struct AuditOptions {
  std::vector<Source> sources;
  std::vector<Roster> rosters;  // trusted; the first one is the present one
  std::string nonce;            // random, and new for each audit; it is never sent
  Book saved{};                 // of an earlier audit
  bool all_proofs = false;      // otherwise only those of rounds with too few leaves
  // Pauses while checkpoints await their cosignatures. Returns false to stop waiting.
  std::function<bool()> wait = [] { return false; };
  // A caller with threads can read the logs concurrently. run_alone must then hold a mutex.
  std::function<void(const std::vector<Task>&)> run_all = [](const std::vector<Task>& tasks) {
    for (const Task& task : tasks) task();
  };
  std::function<void(const Task&)> run_alone = [](const Task& task) { task(); };
  const SignatureScheme* scheme = &Ed25519Scheme();     // of the proofs
  std::vector<Stock> stocks{};                          // saved with `saved`
  std::function<int64_t()> unix_ms = [] { return 0; };  // the auditor's clock
  NodeSet accepted_resets{};                            // their earlier logs count as not saved
  std::vector<SoughtRound> sought{};
  bool accepts_deleted = false;  // a saved stock no longer owes a round that its node has deleted
};

struct AuditedLog {
  std::optional<size_t> source{};
  Checkpoint head{};       // if it has a source
  bool read = false;       // all leaves that it still has are verified
  bool witnessed = false;  // up to its size at the start of the audit
  uint64_t witnessed_size = 0;
  uint64_t skipped = 0;           // the oldest leaves: pruned, or beyond kMaxAuditedLeaves
  bool rewritten = false;         // its owner has signed things that contradict each other
  bool reset = false;             // its owner has had another log
  bool reset_since = false;       // than the saved one
  bool rewritten_before = false;  // that earlier log was rewritten
  std::optional<StatedRetention> retention{}, saved_retention{};  // a saved audit can lack it
  uint64_t lost_leaves = 0;     // of `skipped`: the saved retention does not explain them
  std::set<RoundId> deleted{};  // on request, by the node's own word
};

struct AuditedRound {
  RoundId round;
  NodeSet logs;
};

struct AuditReport {
  std::vector<AuditedLog> logs;      // one for each member of the present roster
  std::vector<absl::Status> errors;  // one for each source
  uint64_t rounds = 0;               // confirmed by the leaves of f + 1 members, or by a proof
  uint64_t discarded = 0;            // of these: without a proof, as retention can leave them
  uint64_t unfetched = 0;            // of these: the requests for their proofs have failed
  std::vector<AuditedRound>
      missing;  // of these: with a wrong proof, or none although retention keeps it
  std::vector<AuditedRound> uncertified;  // of these: decided, but still open or abandoned
  std::vector<AuditedRound> deleted;      // `logs`: the members that report the deletion
  std::vector<AuditedRound> unconfirmed;  // other rounds
  std::vector<AuditedRound> disputed;     // one for each of the different verdicts of a round
  uint64_t of_other_rosters = 0;          // of `rounds`: their roster is not trusted
  NodeSet with_other_rosters;             // logs with such a round, also an unconfirmed one
  std::set<uint32_t> thin_epochs;         // the rosters with fewer than n - f read logs
  int saved_logs = 0, saved_logs_verified = 0;
  int saved_of_former_members = 0;   // of `saved_logs`; `to_save` lacks them
  bool covers_saved_rosters = true;  // enough saved logs of each trusted roster were read
  bool lost_saved_members = false;   // too many have left for this, even if all logs are read
  bool saved_too_few = false;        // fewer than n - f logs of a trusted roster
  Book to_save;
  std::vector<Stock> stocks_to_save;
  bool lost_since_saved = false;      // leaves or proofs, whose loss only the saved stocks show
  bool deleted_since_saved = false;   // this includes a deleted round that no node has any more
  std::vector<std::string> unlogged;  // the sought ids that are not among `rounds`

  bool Tampered() const;
  // Whether the read logs contain each round of all rosters that the audit has met. One log can be
  // the only honest witness of another roster, so its word is enough for a doubt.
  bool HasEnoughLogs() const { return thin_epochs.empty() && with_other_rosters.Empty(); }
  // Whether enough of the saved logs were verified to contain each round that they had.
  bool CoversSaved() const;
};

// Of each log, the newest. Bounds the memory that a faulty node can cost an auditor.
inline constexpr uint64_t kMaxAuditedLeaves = 10'000'000;

AuditReport Audit(const AuditOptions& options);

}  // namespace decentd::history
