// Finds members whose links or models slow the council down or do not work.
#pragma once

#include <vector>

#include "node/core/roster.h"
#include "node/council/council.h"
#include "node/council/peer_info.h"
#include "tools/decentctl/base/finding.h"
#include "tools/decentctl/base/invocation.h"
#include "tools/decentctl/view/member_names.h"

namespace decentd::doctor {

// Describes the missing links and the paths that replace them. Warns if one node connects others.
Findings CheckLinks(const NodeStatus& status, const std::vector<PeerInfo>& peers);
// Warns about members that often do not count, and about those for which all others wait.
// `owns_all`: `up` runs all members for this user.
Findings CheckMembers(const NodeStatus& status, const Invocation& invocation,
                      const MemberNames& names = {}, bool owns_all = false);
// Fails for each role whose running members are too few without those that their providers reject
// permanently.
Findings CheckRoles(const NodeStatus& status, const Roster& roster);
// Warns about each member that was mostly outvoted, and if most answers were withheld.
Findings CheckRecentRounds(const NodeStatus& status, const Invocation& invocation,
                           const MemberNames& names);
// Whether a question has waited for members for a long time.
Findings CheckOldestRound(const NodeStatus& status, absl::Time now);

}  // namespace decentd::doctor
