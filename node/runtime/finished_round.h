// Turns the proof of a round into its stored record, and dates a round that the node has missed.
//
// Lists and retention order rounds by their end. A node that returns after a week receives the
// week's rounds within seconds, in any order, so their arrival cannot serve as their time.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "node/core/round.h"
#include "node/council/council.h"
#include "node/proof/bundle.h"
#include "node/proof/verify.h"
#include "node/runtime/database/archive.h"

namespace decentd {

// A round that a quorum has signed. The references point into an open round or a checked proof.
struct CertifiedRound {
  RoundId id;
  Digest cluster_id;
  const Query& query;
  const Verdict& verdict;
  SlotSet answers;
  Bundle bundle;

  static CertifiedRound Of(const CheckedBundle& proof);
};

// The facts of a round that only this node knows.
struct LocalFacts {
  int64_t started_unix_ms = 0;
  int64_t finished_unix_ms = 0;  // equal to the start if the duration is unknown
  std::string sponsor{};
  std::vector<RoundEvent> events{};
  std::optional<Digest> root{};  // of the stored parts of a large Query
};

// Adds the record, and queues its leaf for the history.
void StoreFinishedRound(CertifiedRound round, const LocalFacts& local, Archive& archive,
                        WriteBatch& writes);

// The time of the query's signature, but not after the arrival. If the client has stated no time or
// an impossible one, the earliest time at which nodes could accept the query. Such a round then
// displaces no newer one.
int64_t TimeOfMissedRound(const Query& query, const Roster& roster, int64_t arrival_unix_ms);

// The last two events of a round that ends with a peer's proof.
Notice OutcomeNotice(const CheckedBundle& proof);
Notice CertifiedNotice(const CheckedBundle& proof);

// Stores a round in which the node took no part, and returns what it has noted about it.
// REQUIRES: the archive lacks the round.
LocalFacts StoreMissedRound(const CheckedBundle& proof, int64_t arrival_unix_ms, Archive& archive,
                            WriteBatch& writes);

}  // namespace decentd
