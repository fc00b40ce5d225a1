// Cancels a round that the client has asked for. Thread-safe.
#pragma once

#include "absl/status/statusor.h"
#include "crypto/signer.h"
#include "node/core/roster.h"
#include "node/questions/client/council_client.h"

namespace decentd {

// Returns the round as one node sees it afterwards. Without `cancelled`, it had already ended.
// `key`: null if a node has signed the query.
absl::StatusOr<RoundSummary> CancelRound(const CouncilClients& nodes, const Signer* key,
                                         const RoundId& round);

// Whether a node reports the round's cancellation. This needs no proof.
bool IsRoundCancelled(const CouncilClients& nodes, const RoundId& round);

// Whether each answering member reports that its call is queued. These calls then stay queued for
// a few seconds, so an immediate cancellation costs nothing. A member that the client does not
// reach is assumed to be as busy as the others, until it answers.
bool HoldAllCalls(const CouncilClients& nodes, const RoundId& round);

}  // namespace decentd
