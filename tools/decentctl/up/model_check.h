// Tests the models of several nodes with the calls of decentctl doctor.
#pragma once

#include <vector>

#include "absl/status/status.h"
#include "node/config/node_config.h"
#include "node/core/roster.h"
#include "tools/decentctl/base/context.h"

namespace decentd::up {

enum class ModelTest {
  kFirstUse,
  // An outage of one provider must not prevent or delay a restart. The test is short, and only a
  // rejected API key is an error.
  kRestart,
};

// These functions return FAILED_PRECONDITION with one line for each failing model.

// Whether all API keys are available. Sends no request.
absl::Status CheckModelKeys(const std::vector<NodeConfig>& nodes);
// Tests the different models of servers and plans concurrently, and prints the warnings.
absl::Status TestModels(const std::vector<NodeConfig>& nodes, const Roster& roster,
                        const Context& context, ModelTest test = ModelTest::kFirstUse);
// For the models whose missing prices prevent a budget: whether their servers know their names.
absl::Status CheckUnpricedNames(const std::vector<NodeConfig>& nodes, const Roster& roster);

// Whether a model has failed in TestModels for this cause. REQUIRES: IsSetupFault(cause).
bool HasFailedWith(const absl::Status& tested, AbstainCause cause);

}  // namespace decentd::up
