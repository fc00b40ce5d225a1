// The connection between the stored rounds of all rosters and the leaves of the history.
#pragma once

#include <map>
#include <string>

#include "absl/status/statusor.h"
#include "node/proof/history/log.h"
#include "storage/store.h"

namespace decentd {

// Appends the adopted rosters, the leaves that replicas have queued, and the stored rounds without
// a leaf, such as those of earlier releases. Use a new one for each start. Not thread-safe.
class LeafCollector {
 public:
  // Makes at most one write. Returns whether more leaves can be waiting.
  absl::StatusOr<bool> AppendSome(Store& store, history::Log& log, int64_t unix_ms);

 private:
  // By keyspace: the key of the next stored round to check. Empty after the last one.
  std::map<std::string, std::string> cursors_;
};

// The ids of the council's rounds that an operator or an asker has deleted, one after the other.
absl::StatusOr<std::string> DeletedRounds(Store& store);

// Sets finished_unix_ms in each entry. Thread-safe.
absl::Status AddStoredProofs(Store& store, history::Page& page);

}  // namespace decentd
