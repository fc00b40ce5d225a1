// Release 0.10 wrote summaries without their receivers. If a summary's round is gone, it may reach
// the members that this node served before its first start with a later release.
#pragma once

#include "node/council/council.h"
#include "node/questions/asking/choice.h"
#include "storage/store.h"

namespace decentd {

// The first call stores the result. Empty if the node has no proof, and its council has changed.
MemberList MembersAtUpgrade(Store& store, Council& council, const Roster& present);

}  // namespace decentd
