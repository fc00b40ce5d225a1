// The answers of finished rounds. A conversation can refer to all its earlier answers in each step,
// and verifying all their proofs again would need quadratic time.
#pragma once

#include <memory>

#include "node/api/ask/proofs.h"
#include "node/api/ask/round_cache.h"
#include "node/council/council.h"

namespace decentd {

// Thread-safe. Reads the store, so it is for workers.
class EarlierAnswers {
 public:
  // Both outlive this object.
  EarlierAnswers(Council& council, Proofs& proofs) : council_(council), proofs_(proofs) {}

  // Null if the node does not have the round, or if it has failed.
  std::shared_ptr<const ChatMessage> Find(const RoundId& id);

 private:
  Council& council_;
  Proofs& proofs_;
  RoundCache<ChatMessage> cache_;
};

}  // namespace decentd
