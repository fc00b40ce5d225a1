// Plans in which some pairs of members never have a link. Pure functions.
#pragma once

#include <cstdint>
#include <optional>

#include "tests/sim/plan.h"
#include "tests/sim/random.h"

namespace decentd::sim {

// Removes links from any plan. The honest nodes stay connected.
void DrawMissingLinks(Random random, Plan* plan);

// A plan in which only the relays can be faulty, and one model is slow (Plan::only_relays_fail).
Plan DrawRelayPlan(Random random, uint64_t seed, int version, std::optional<int> n);

}  // namespace decentd::sim
