// Obtains a round for each part of a change: an earlier one, a running one, or a new one.
#pragma once

#include <variant>
#include <vector>

#include "tools/decentctl/review/earlier_rounds.h"
#include "tools/decentctl/review/review.h"

namespace decentd::review {

// Whether a member or a judge could not read the whole material.
bool ExceedsContext(const CheckedBundle& proof);

// Each piece is in one task. After a failure, some tasks have no proof. Sets the result's bill,
// failure and numbers of parts. An exit status: after --estimate, or an error before the first
// part. `clones`: those whose receivers count. `client`: as for Run.
std::variant<std::vector<Task>, ExitCode> AskCouncil(const Reporter& reporter,
                                                     const Options& options, Client* client,
                                                     const std::vector<Git>& clones,
                                                     const Division& division, Result& result);

}  // namespace decentd::review
