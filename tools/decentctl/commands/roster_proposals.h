// decentctl roster propose, approve and address, which change a council over its links.
#pragma once

#include <string>
#include <vector>

#include "node/client/operator_client.h"
#include "node/council/roster_proposal.h"
#include "tools/decentctl/context.h"

namespace decentd {

void AddProposalCommands(CLI::App& roster, Context& context);

// Waits if the proposal is still on its way, or if the previous change is finishing.
absl::StatusOr<RosterProposal> ApproveWhenFree(const OperatorClient& node,
                                               const std::string& id_or_line,
                                               const Context& context);

// The lines of `decentctl status`.
std::string DescribeProposals(const std::vector<RosterProposal>& proposals);

}  // namespace decentd
