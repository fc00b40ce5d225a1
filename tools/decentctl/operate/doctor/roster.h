// The findings of `decentctl doctor` about a missed or unfinished change of the roster.
#pragma once

#include <vector>

#include "node/council/roster_standing.h"
#include "tools/decentctl/base/finding.h"
#include "tools/decentctl/base/invocation.h"

namespace decentd::doctor {

Findings CheckRosterChanges(const RosterStanding& standing,
                            const std::vector<RosterProposal>& proposals,
                            const Invocation& invocation);

}  // namespace decentd::doctor
