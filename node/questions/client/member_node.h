// Keeps a question to one member on that member's node. A client can list the nodes of other
// operators, so a node must prove that it is the member before it receives any text.
#pragma once

#include "absl/status/statusor.h"
#include "node/questions/asking/new_query.h"
#include "node/questions/client/council_client.h"

namespace decentd {

// Whether the addressed query must be local. An error if that is unknown, because the member could
// be a listed node that does not reply: UNAVAILABLE if no node is reachable.
absl::StatusOr<bool> MustBeLocal(const CouncilClients& nodes, const Roster& roster,
                                 const NewQuery& query);

// The listed node that may receive the text of a local query, as the only entry. Errors as above.
absl::StatusOr<CouncilClients> NodeOfLocalQuery(const CouncilClients& nodes, const Roster& roster,
                                                const Query& query);

}  // namespace decentd
