// Fetches a stored round for a command that shows it.
#pragma once

#include <string>
#include <variant>

#include "tools/decentctl/asking/stored_round.h"

namespace decentd {

// As FetchNamedRound. Errors go to the context. If the round has no proof yet, prints its state.
std::variant<Answered, ExitCode> FetchRound(const Context& context, const OnlineOptions& online,
                                            const OnlineSetup& setup, const std::string& id);

}  // namespace decentd
