// One daily budget for all nodes of `up`. They share one ledger, and each has the whole total.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tools/decentctl/base/context.h"
#include "tools/decentctl/up/processes.h"

namespace decentd::up {

// Adds the changes of each node's section `spending` to the plan. `option`: the value of --budget.
// Without it, each node keeps its limits, and a joining node gets the strictest ones.
// Returns whether a node gets another ledger, which needs a restart.
absl::StatusOr<bool> PlanBudget(const Site& site, const std::optional<std::string>& option,
                                Plan& plan);

// Makes the running nodes read their limits again. Unlike a restart, this needs no provider's key.
// Returns the nodes whose limits apply only after a restart, because they run with other prices.
absl::StatusOr<std::vector<size_t>> ReloadBudget(const Plan& plan, const Processes& processes);

// A line for the summary of `up`. Empty without a budget.
std::string DescribeBudget(const Plan& plan);

// Stops all processes. An interrupted call has no report, so it counts with its highest cost, and a
// warning names this sum.
absl::Status StopCouncil(const Processes& processes, const Context& context);

}  // namespace decentd::up
