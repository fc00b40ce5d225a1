// Stores evidence against faulty nodes, and keeps only the newest pieces against each node: a few
// proofs are enough, and a faulty node can cause new ones in every round (SPEC.md, sections 4
// and 12). Only the keys are kept in memory. Not thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <utility>

#include "absl/status/statusor.h"
#include "crypto/digest.h"
#include "node/core/ids.h"
#include "node/core/message.h"
#include "storage/store.h"

namespace decentd {

class EvidenceLog {
 public:
  // Returns DATA_LOSS if stored evidence does not decode.
  static absl::StatusOr<EvidenceLog> Open(const Store& store);

  // Adds evidence, and discards the oldest of the same author beyond the limit.
  void Add(const Evidence& evidence, const RoundId& round, int64_t now_unix_ms, WriteBatch* writes);
  uint64_t size() const;

 private:
  std::map<NodeIndex, std::set<std::pair<int64_t, Digest>>> by_author_;  // earliest first
};

}  // namespace decentd
