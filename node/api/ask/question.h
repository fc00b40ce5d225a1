// Submits the question of a request to the council, within the client's limits.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <variant>

#include "crypto/signer.h"
#include "node/api/ask/api_access.h"
#include "node/api/client_format.h"
#include "node/api/error_reply.h"
#include "node/base/http/http.h"
#include "node/core/roster.h"
#include "node/core/verified.h"
#include "node/questions/asking/days.h"

namespace decentd {

// Whether the request's address has `drafts=true`.
bool WantsDrafts(const HttpRequest& request);

ApiError ErrorOfObstacle(const Obstacle& obstacle);
ApiError OwnNodeError(const absl::Status& status);  // for an error of OwnNodes::Check
ApiError NoReceiptError();                          // for a local round

// The value of `utc_offset_minutes` in the request's address.
std::variant<UtcOffset, ApiError> UtcOffsetOf(const HttpRequest& request);

// Why the query's round would wait for stopped nodes: it lacks a quorum, or a role that it can
// need. Empty if it would not, and while the node's links are coming up.
std::string WhyRoundWouldWait(const ApiAccess& access, const Query& query);

// The following functions read the store and handle whole conversations, so they are for workers.
// `client`: whose limits apply. `watched`: the client wants drafts.

// The arguments outlive the result.
RequestContext ContextFor(const ApiAccess& access, const Roster& roster, const PublicKey& client,
                          const HttpRequest& request, const RequestAttempt& attempt);

// If the key's budget is reserved, the question waits only briefly, because decentctl treats a
// silent node as frozen.
void Submit(const ApiAccess& access, const PublicKey& client, const Verified<Query>& query,
            const std::shared_ptr<HttpExchange>& exchange, const Submitted& done);

// Adds the requirements of the node and of the client's API key.
ToolOffer WithPolicies(const ApiAccess& access, const PublicKey& client, ToolOffer offer);
// The same for a question that the node will sign. The operator decides how strict each guard is.
// Warns if the operator's guard misses all tools, because a misspelt name has no other sign.
void AddPolicies(const ApiAccess& access, const PublicKey& client, ChatRequest& request);

// Signs the step with this node's key, and settles it in `rounds`. REQUIRES: the caller has claimed
// it. `one_round`: the client reads the result from the proof. Returns the round if the council has
// received the question, or if the question waits for the key's budget.
std::optional<RoundId> Ask(const ApiAccess& access, const Roster& roster, const PublicKey& client,
                           Step step, bool one_round, const std::shared_ptr<SharedRounds>& rounds,
                           bool watched, UtcOffset utc_offset = {});

}  // namespace decentd
