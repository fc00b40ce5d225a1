// The settings of a council in Compose's .env, other than the models and their keys.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/decentctl/base/context.h"
#include "tools/decentctl/up/plan.h"

namespace decentd::up {

// Some readers of .env pass a comment on as the value, or as its end.
absl::Status CheckNoComment(const std::string& variable);

// Reads DECENTD_RULE.
absl::StatusOr<WantedRules> RulesOfDotEnv();

// Applies COUNCIL_API_KEY, DECENTD_BUDGET and DECENTD_SPARE_PORT, and gives each container a
// client and a listener for the host.
absl::Status PlanContainerSettings(const Site& site, Plan& plan);

// A warning for each variable that resembles a setting, but has no effect.
std::vector<std::string> IgnoredSettings();

// A warning for each key or workspace of the environment that differs from what the nodes will use.
std::vector<std::string> IgnoredKeys(const Site& site, const std::vector<Member>& members,
                                     const Plan& plan);

// For the other ways to start a council: warns of the variables that only compose.yaml reads.
void WarnOfComposeSettings(const Context& context);

// The content of the key file of a model that needs no key.
inline constexpr char kNoKey[] = "none";

// Where setup sees the ledger that the nodes share under a budget.
inline constexpr char kLedgerVolume[] = "/ledger";

}  // namespace decentd::up
