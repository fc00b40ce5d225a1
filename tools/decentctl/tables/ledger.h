// The folder from which `evaluate` and `batch` continue. Each attempt at a question has up to three
// files:
//
//   KEY-N.query     the signed question, stored before a node receives it
//   KEY-N.seconds   the duration of its round
//   KEY-N.bundle    the proof
//
// KEY depends on the roster and the query, but not on the row's position or its accepted answers.
// For a later round of an attempt, KEY-ROUND names the round before it.
// The file receivers.json has the Audience of all questions.
// Each file is replaced atomically. Threads can use different attempts concurrently.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "node/base/process/child_process.h"
#include "node/proof/verify.h"
#include "tools/decentctl/asking/receivers.h"

namespace decentd::evaluation {

// The folder can exist already.
absl::Status CreateLedger(const std::string& folder);

// Creates the folder, and excludes other processes while the result exists.
absl::StatusOr<Descriptor> LockLedger(const std::string& folder);

bool HasProofs(const std::string& folder);

// No value if the file is missing or damaged. The ledger's questions also show their receivers.
std::optional<JobAudience> StoredReceivers(const std::string& folder);
absl::Status StoreReceivers(const std::string& folder, const JobAudience& audience);

// NOT_FOUND if the file does not exist, and DATA_LOSS if it is damaged.
absl::StatusOr<Envelope> ReadSignedQuery(const std::string& path);

// A repeated command continues its run, so it keeps its choice as a conversation does. Stores each
// chosen member's model in NAME.model, and fails if this file has another one.
absl::Status KeepChosenModels(const std::string& folder, const Roster& roster, const Query& query);

// The KEY in the names of a question's files.
std::string LedgerKey(const Roster& roster, const Query& query);

// Copies the files of each of these questions that is new in `to`, from the first ledger with its
// proof. Also copies the chosen models of the first ledger. It replaces no file, so it needs no
// lock.
absl::Status CopyAttempts(const std::vector<std::string>& from, const std::string& to,
                          std::set<std::string> keys);

class Attempt {
 public:
  Attempt(const std::string& folder, const Roster& roster, const Query& query, int number = 1);
  // The round that the question's policy asks after this one.
  Attempt After(const RoundId& round) const;

  // Both return NOT_FOUND if the file does not exist, and DATA_LOSS if it is damaged.
  absl::StatusOr<Envelope> Signed() const;
  absl::StatusOr<CheckedBundle> Proof(const Roster& roster) const;
  std::optional<double> Seconds() const;

  absl::Status Save(const Envelope& query) const;
  absl::Status Save(const CheckedBundle& proof, std::optional<double> seconds) const;

  // A cancelled round is asked again under the same name, but its cost remains.
  std::vector<CheckedBundle> Cancelled(const Roster& roster) const;
  absl::Status SaveCancelled(const CheckedBundle& proof, size_t index) const;

  std::string Path(const char* suffix) const;

 private:
  std::string stem_;
  int number_;
};

}  // namespace decentd::evaluation
