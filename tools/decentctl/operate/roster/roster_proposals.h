// decentctl roster propose, approve and address, which change a council over its links.
#pragma once

#include <string>
#include <vector>

#include "node/config/node_config.h"
#include "node/council/roster_proposal.h"
#include "node/questions/client/operator_client.h"
#include "tools/decentctl/base/context.h"

namespace decentd {

void AddProposalCommands(CLI::App& roster, Context& context);

// Waits if the proposal is still on its way, or if the previous change is finishing.
absl::StatusOr<RosterProposal> ApproveWhenFree(const OperatorClient& node,
                                               const std::string& id_or_line,
                                               const Context& context);

// The lines of `decentctl status`, with what each roster withstands.
std::string DescribeProposals(const std::vector<RosterProposal>& proposals,
                              const Invocation& invocation);
// The proposal of the API, with `withstands` and `warnings`.
nlohmann::ordered_json ProposalWithEffects(const RosterProposal& proposal);

// The operator's notice before `next` replaces the node's roster. It warns of each new role for
// which node.yaml has no model.
std::string DescribeChangeOfNode(const NodeConfig& config, const Roster& present,
                                 const Roster& next);

}  // namespace decentd
