// Describes a council for the user who has started it.
#pragma once

#include <string>

#include "tools/decentctl/base/screen.h"
#include "tools/decentctl/up/plan.h"

namespace decentd::up {

// Equal for members with the same model. Empty for a witness.
std::string WeightsOf(const NodeConfig& config);

// Of a million tokens.
std::string PriceInWords(const ModelBackend& model);

// The number of different models that can be faulty. Members fail together if they answer or judge
// with one model.
int ToleratedModels(const Plan& plan);

// The same among the workers or the evaluators.
int ToleratedModels(const Plan& plan, Phase phase);

// The members with their prices, and the faults that the council withstands. `services`: also the
// service of Compose that runs each member, because a member's name follows its model.
std::string DescribeCouncil(const Plan& plan, const Screen& screen, bool services = false);

// An upgrade, and what a change of members means for stored names, conversations and hooks. Can be
// empty.
std::string DescribeChange(const Roster& before, const Roster& after, const Screen& screen);

}  // namespace decentd::up
