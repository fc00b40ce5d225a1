// The history in a world of its own (SIMULATION.md): it needs two rosters on one store, real
// keys, and runs of several minutes.
#pragma once

#include <cstdint>
#include <optional>
#include <ostream>
#include <string>
#include <vector>

#include "tests/sim/swarm.h"

namespace decentd::sim {

// `text`: null, or it gets the events of the run.
Result RunHistory(uint64_t seed, std::optional<int> n, std::ostream* text);
// Repeats a short run twice for each of one node's writes to the history. The node crashes
// once before this write is durable, and once after.
Result RunHistoryWithEachCrash(uint64_t seed, std::ostream* text);

// The situations that 40 seeds must reach.
const std::vector<std::string>& HistoryBranches();

}  // namespace decentd::sim
