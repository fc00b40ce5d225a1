// The one plan for a council's next roster, on one machine, in Compose and on Kubernetes. Operators
// can approve proposals at any time, so the roster that a setup has stored can be outdated:
//
//   NodeRosters of each node -> LineageOf -> the roster to continue from -> PlanNextRoster
//
// Pure functions. The callers read and write the files.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "node/core/roster.h"
#include "tools/decentctl/up/node_rosters.h"

namespace decentd::up {

inline size_t FaultyOf(size_t nodes) { return nodes == 0 ? 0 : (nodes - 1) / 3; }

// The rosters that can have rounds.
struct RosterLineage {
  std::optional<Roster> newest;
  std::vector<Roster> earlier{};
};

// A roster counts only if more nodes have it than can be faulty. `nodes`: one for each node, even
// for an unreadable one. `applied`: the last roster that the setup has given to them.
RosterLineage LineageOf(const std::vector<NodeRosters>& nodes, std::optional<Roster> applied);

// Whether each member has at most one role, as after --evaluator.
bool HasSeparateRoles(const std::vector<RosterNode>& nodes);

// The rules for these members. The operator's deadlines and criteria remain. So do a `majority`
// that differs from the default, and each `faulty_*` that these members can withstand.
// REQUIRES: the stored version allows these members.
RosterParameters NextParameters(const std::optional<Roster>& stored,
                                const std::vector<RosterNode>& nodes);

// The differences between the stored roster and the wanted one.
struct RosterTarget {
  std::string file{};  // for errors
  std::optional<Roster> stored{};
  std::optional<Roster> applied{};  // differs from `stored` after an operator's edit
  Seating seating{};                // with the wanted entries
  bool new_members = false;         // keys or models; the rules adapt to them
  bool new_epoch = false;           // with the same rules, as for another name
  bool new_addresses = false;       // these need no new epoch
  bool upgrade = false;             // as Upgraded, although the roster still accepts questions
  std::optional<Rule> rule{};       // no value: it stays
  // In the order of `seating`. It can be empty if nothing changes.
  std::vector<NodeRosters> nodes{};
};

// Whether the next roster is an upgrade. An older version never gets a new epoch. Guests can run an
// older release, so an upgrade alone needs their operators' approval.
bool UpgradesRoster(const RosterTarget& wanted);

struct NextRoster {
  Roster roster;
  std::vector<Roster> replaced{};  // ascending by epoch; empty if the roster stays
  std::vector<std::string> warnings{};
};

// Chooses an epoch with which each node starts.
absl::StatusOr<NextRoster> PlanNextRoster(const RosterTarget& wanted);

}  // namespace decentd::up
