// Tests the node's models, for doctor --deep.
#pragma once

#include <chrono>
#include <ostream>

#include "node/config/node_config.h"
#include "node/core/roster.h"
#include "tools/decentctl/base/finding.h"

namespace decentd::doctor {

// The first call can load the model. An unreachable server should not delay the check for a phase.
inline constexpr std::chrono::milliseconds kFirstReply{60'000};

// First one question, and two answers to score. Then calls as large and as concurrent as those of a
// round. Returns when the models have replied, and writes to `progress` what it tests.
Findings AskModels(const NodeConfig& config, const Roster& roster, std::ostream& progress);

// Only the short question, and after an answer the short judgement. `limit` is for each reply.
Findings TryModels(const NodeConfig& config, const Roster& roster, std::chrono::milliseconds limit);

}  // namespace decentd::doctor
