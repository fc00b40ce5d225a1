// A RosterProposal as JSON, in both directions. Pure, thread-safe.
#pragma once

#include "node/council/roster_proposal.h"
#include "node/questions/report/json.h"

namespace decentd {

Json ToJson(const RosterProposal& proposal);
// INTERNAL if a field is missing or has another type.
absl::StatusOr<RosterProposal> ProposalFromJson(const Json& json);

}  // namespace decentd
