// Changes of the roster in a world of their own (SIMULATION.md): each node has two replicas, and an
// operator.
#pragma once

#include <cstdint>
#include <optional>
#include <ostream>
#include <string>
#include <vector>

#include "tests/sim/swarm.h"

namespace decentd::sim {

// `text`: null, or it gets the events of the run.
Result RunChanges(uint64_t seed, std::optional<int> n, std::ostream* text);

// The situations that 400 seeds must reach.
const std::vector<std::string>& ChangeBranches();

}  // namespace decentd::sim
