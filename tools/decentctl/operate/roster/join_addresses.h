// The addresses in the text that an operator passes to `decentctl join`. The code of a roster omits
// them, so they replace the node's own list only on request. A member that has moved while this
// node was away is otherwise out of its reach.
#pragma once

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "node/config/node_config.h"
#include "node/core/roster.h"
#include "node/questions/client/operator_client.h"

namespace decentd {

// The other members of `pasted` whose addresses differ from those in the node's roster file.
std::vector<RosterNode> MovedMembers(const NodeConfig& config, const Roster& pasted);
// Such as "hub at new.example.org:7400".
std::string MovedMembersInWords(const std::vector<RosterNode>& moved);
// Puts these addresses into the roster file, and into the running node. Adopts no roster.
absl::Status UsePastedAddresses(const NodeConfig& config, const OperatorClient& node,
                                const Roster& pasted);

}  // namespace decentd
