// Finds and fetches a round that the nodes have stored. Errors go to the context.
#pragma once

#include <string>
#include <variant>

#include "node/questions/asking/inquiry.h"
#include "tools/decentctl/asking/asking.h"

namespace decentd {

// The newest round of the first reachable node, of any client.
inline constexpr char kLastRound[] = "last";

// The verified proof of a round, with the first round if it is a second pass. `id`: kLastRound, or
// as for FindRound. If the round has no proof yet, prints its state.
std::variant<Answered, ExitCode> FetchRound(const Context& context, const OnlineOptions& online,
                                            const OnlineSetup& setup, const std::string& id);

}  // namespace decentd
