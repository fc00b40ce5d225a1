// Connects the budgets of API keys (node/spending/key_budgets.h) with the API's clients and rounds.
#pragma once

#include <string>

#include "node/api/ask/cost_estimator.h"
#include "node/api/ask/proofs.h"
#include "node/api/http_options.h"
#include "node/questions/asking/cost.h"
#include "node/spending/key_budgets.h"

namespace decentd {

using spending::Budgets;

bool HasBudget(const ClientLimits& limits);
spending::ApiKey KeyOfClient(const PublicKey& client, const ClientLimits& limits);
CostLimits AsCostLimits(const spending::Limit& limit);

// The references outlive the result.
Budgets::Options OptionsOfBudgets(std::string node, Council& council, Proofs& proofs);

}  // namespace decentd
