// The round that a user names by its id or its proof. Errors go to the context.
#pragma once

#include <string>
#include <variant>

#include "node/proof/history/audit.h"
#include "tools/decentctl/base/online_setup.h"

namespace decentd {

// `word`: at least 8 digits of an id, or any file that `verify` accepts.
std::variant<history::SoughtRound, ExitCode> RoundNamedBy(const Context& context,
                                                          const TrustOptions& trust,
                                                          const std::string& word);

}  // namespace decentd
