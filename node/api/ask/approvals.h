// Decides whether a withheld call becomes a question to the user, and checks the user's approval.
#pragma once

#include <optional>
#include <variant>

#include "node/api/ask/api_access.h"
#include "node/api/client_format.h"

namespace decentd {

// As ResultOfRound, but a withheld call can become a question. `wanted`: by the request.
std::variant<RoundResult, ApiError> ResultForClient(const ApiAccess& access,
                                                    const PublicKey& client, OnWithheld wanted,
                                                    const SharedProof& proof, Json extras,
                                                    const ToolOffer& required);

// The round whose calls the request approves, or null. Reads the store, so it is for workers.
SharedProof ApprovedRound(const ApiAccess& access, const PublicKey& client,
                          const ChatRequest& request);

}  // namespace decentd
