// A client's question, ready to be sent. Thread-safe.
#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "absl/status/statusor.h"
#include "crypto/signer.h"
#include "node/core/message.h"
#include "node/core/nonce_marks.h"
#include "node/core/roster.h"
#include "node/council/council.h"
#include "node/questions/asking/days.h"
#include "node/questions/asking/new_query.h"

namespace decentd {

// Passes `question` through its gate, with the errors of NewQuery::Address. Then adds the client's
// key, a random nonce and an expiry, and signs it for the cluster.
// `timeout`: how long the client waits; after that, no node starts the round. `roster`: if known, the
// expiry respects its longest lifetime. OUT_OF_RANGE if the query is too long, INVALID_ARGUMENT if
// nodes would reject one of its values. An older roster gives the error of CheckRosterVersion.
// The nonce selects a committee. If possible, it has none of the `unreachable` members, for whom the
// round would wait. With `utc_offset`, the nonce also states the user's day.
absl::StatusOr<Envelope> SignNewQuery(NewQuery question, const Signer& client,
                                      const Digest& cluster_id,
                                      std::chrono::milliseconds timeout, const Roster* roster,
                                      const NodeSet& unreachable = {}, UtcOffset utc_offset = {});

// The members of the roster that the node does not reach.
NodeSet UnreachableIn(const NodeStatus& status, const Roster& roster);

}  // namespace decentd
