// A new roster gives each question of a ledger a new name. If its models are the same, the stored
// answers still hold, and need no second payment.
#pragma once

#include <string>
#include <vector>
#include "node/core/message.h"
#include "node/core/roster.h"

namespace decentd::evaluation {

// The other rosters of the folder's proofs in which `members` have their present models, the oldest
// first. Without `members`, all count. Each node of these rosters is also in the trusted one.
// If a question lacks its proof, the client's `known` rosters are candidates too.
std::vector<Roster> EarlierRosters(const std::string& folder, const Roster& trusted,
                                   const std::vector<std::string>& members,
                                   const std::vector<Roster>& known);

// Whether a run has signed this question under the roster.
bool WasBegun(const std::string& folder, const Roster& roster, Query query);

}  // namespace decentd::evaluation
