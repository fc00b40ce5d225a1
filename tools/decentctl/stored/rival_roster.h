// The setup of release 0.7 overlooked approved proposals. Its next change of a model wrote a rival:
// another roster with the epoch of the approved one, with which no node starts. Pure.
#pragma once

#include <vector>

#include "node/core/roster.h"

namespace decentd::up {

// The members after both changes of `base`. If both have changed a member, the rival's entry
// counts, because the node's settings already fit it.
std::vector<RosterNode> MembersAfterBoth(const Roster& base, const Roster& approved,
                                         const Roster& rival);

}  // namespace decentd::up
