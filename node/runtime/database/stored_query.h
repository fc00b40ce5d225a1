// Reads the question of a round from the store, whether the round is open or finished. Thread-safe.
#pragma once

#include <cstdint>
#include <string>

#include "absl/status/statusor.h"
#include "node/core/message.h"
#include "storage/store.h"

namespace decentd {

struct StoredQuery {
  std::string body;  // the signed bytes
  Query query;
  int64_t started_unix_ms = 0;  // on this node
};

// NOT_FOUND if the round has neither a record nor a journal.
absl::StatusOr<StoredQuery> ReadStoredQuery(const Store& shelf, const RoundId& round);

}  // namespace decentd
