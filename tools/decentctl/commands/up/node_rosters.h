// Compares a council's roster with its nodes, whose operators can approve proposals at any time.
#pragma once

#include <cstdint>
#include <set>
#include <vector>

#include "node/core/roster.h"
#include "node/runtime/database/seat_table.h"
#include "tools/decentctl/base/site.h"

namespace decentd::up {

// The rosters that a node has adopted. Empty without a readable database. The node can be running.
std::vector<SeatRecord> AdoptedRosters(const fs::path& data_directory);

// The lowest epoch with which this node accepts `roster` at its start.
uint32_t AcceptedEpoch(const Roster& roster, const std::vector<SeatRecord>& adopted);

// A roster in the order of the site's folders. A proposal can add, remove and reorder members,
// while the containers stay the same.
struct Seating {
  std::vector<RosterNode> nodes{};   // one for each folder
  std::set<size_t> removed{};        // the roster lacks these, and `nodes` has witnesses for them
  std::vector<RosterNode> guests{};  // members that run elsewhere
};
Seating SeatingOf(const Site& site, const Roster& roster);

}  // namespace decentd::up
