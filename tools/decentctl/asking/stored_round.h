// Finds and fetches a round that the nodes have stored.
#pragma once

#include <string>

#include "node/questions/client/client.h"
#include "node/questions/report/json.h"
#include "tools/decentctl/base/online_setup.h"
#include "tools/decentctl/base/reporter.h"

namespace decentd {

// The newest round of the first reachable node, of any client.
inline constexpr char kLastRound[] = "last";

// Client::Fetch for the user's words. `id`: kLastRound, or as for FindRound. If an id names a
// second pass, the result's proof is that round, even if the first answer has stayed.
OrFailure<Answered> FetchNamedRound(const Reporter& reporter, const OnlineSetup& setup,
                                    Client& client, const std::string& id);

// A round without a proof, as a node reports it.
Json UnfinishedAsJson(const RoundSummary& round);

}  // namespace decentd
