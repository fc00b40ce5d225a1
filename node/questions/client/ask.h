// Asks a council: signs a question, submits it, follows its round, and verifies the proof.
#pragma once

#include <variant>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "crypto/signer.h"
#include "node/questions/asking/days.h"
#include "node/questions/asking/new_query.h"
#include "node/questions/client/round_fetch.h"

namespace decentd {

// Thread-safe. Signing is a step of its own, so that callers can store the question first. The same
// signed question is the same round, so a repeated Ask calls no model again.
struct Asker {
  const CouncilClients& nodes;
  const Signer& key;
  const Roster* trusted;  // if null, a node names the cluster, and proofs are not authenticated
  absl::Duration timeout;
  bool submit_to_all = false;  // otherwise to the first node that accepts the question
  UtcOffset utc_offset{};      // as for SignNewQuery

  // Has the errors of SignNewQuery and MustBeLocal and, without a trusted roster, those of
  // AskInTurn.
  absl::StatusOr<Envelope> Sign(const NewQuery& query) const;

  // For a round of this asker. Each of these nodes also shows it to a key with the scope `ask`.
  CouncilClients NodesFor(const RoundId& round) const;

  // A local query goes only to its member's node.
  // If a limit of a node causes kRefused, the status is RESOURCE_EXHAUSTED. The status of kTimedOut
  // describes the state of the round.
  std::variant<FetchedBundle, FetchFailure> Ask(const Envelope& query,
                                                const AskProgress& progress = {}) const;
};

}  // namespace decentd
