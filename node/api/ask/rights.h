// Checks requests against the scope of their API key, and against a round's owner. Thread-safe.
#pragma once

#include <optional>

#include "node/api/ask/api_access.h"
#include "node/api/error_reply.h"
#include "node/api/router.h"

namespace decentd {

// No value if the key is still valid, and its scope includes such routes.
std::optional<ApiError> WhyForbidden(const ClientLimits& key, Access route);

// Whether the client reads the council's rounds, whoever has asked them.
bool ReadsAllRounds(const ApiAccess& access, const PublicKey& client);
// Whether it reads the local rounds too. Operators give each other the scope `read` for audits.
bool ReadsAllLocalRounds(const ApiAccess& access, const PublicKey& client);
// Reads the store.
bool MayRead(const ApiAccess& access, const PublicKey& client, const RoundId& round);
// The reply if MayRead is false. It does not reveal whether the round exists.
ApiError NotOwnRound(const RoundId& round);
// The round that the call's path names, if MayRead is false for it.
std::optional<RoundId> HiddenRound(const ApiAccess& access, Access route, const Call& call);
// The access that the key must keep until the reply ends: kKey for another client's round, and
// kOperator if this round is local.
Access AccessInUse(const ApiAccess& access, Access route, const Call& call);

// If the request has the signature of a known round's asker, makes the client its owner. A client
// thus follows its round at a node that it has not asked. For workers.
bool ClaimAsAsker(const ApiAccess& access, const Call& call, const RoundId& round);
// No value if the client may already read the query's round, or has the asker's signature.
std::optional<ApiError> WhyNotOwnQuery(const ApiAccess& access, const Call& call,
                                       const Verified<Query>& query);
// Makes the client the round's owner, durably. After an error, the query must not be submitted.
// REQUIRES: the node has signed the query for this client, or WhyNotOwnQuery allows it. For
// workers.
std::optional<ApiError> ClaimRound(const ApiAccess& access, const PublicKey& client,
                                   const Verified<Query>& query);

// The node's status. A model's last error can quote any round, so only some clients read its words.
NodeStatus StatusFor(const ApiAccess& access, const PublicKey& client);

}  // namespace decentd
