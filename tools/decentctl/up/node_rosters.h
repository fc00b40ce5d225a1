// Compares a council's roster with its nodes, whose operators can approve proposals at any time.
#pragma once

#include <functional>
#include <set>
#include <vector>

#include "node/core/roster.h"
#include "tools/decentctl/base/site.h"

namespace decentd::up {

// The rosters of one node. A faulty node can show any.
struct NodeRosters {
  std::vector<Roster> switched{};  // those of its files, and the one that its new questions use
  std::vector<Roster> adopted{};   // all of its database; empty unless this is readable
};
// The node can be running.
NodeRosters ReadNodeRosters(const fs::path& roster_file, const fs::path& data_directory);

// A roster in the order of the site's folders or pods. A proposal can add, remove and reorder
// members, while the containers stay the same.
struct Seating {
  std::vector<RosterNode> nodes{};   // one for each folder
  std::set<size_t> removed{};        // the roster lacks these, and `nodes` has witnesses for them
  std::vector<RosterNode> guests{};  // members that run elsewhere

  std::vector<RosterNode> Members() const;
};

using RunsMember = std::function<bool(size_t node, const RosterNode& member)>;
// Earlier `tests` have priority. The witnesses for missing members have no name.
Seating SeatMembers(const std::vector<RosterNode>& members, size_t min_nodes,
                    const std::vector<RunsMember>& tests);
Seating SeatingOf(const Site& site, const Roster& roster);

}  // namespace decentd::up
