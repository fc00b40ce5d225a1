// Replies about the node itself: GET /readyz, /v1/nodes, /v1/peers, /v1/roster, /v1/evidence.
#pragma once

#include <vector>

#include "node/api/http_options.h"
#include "node/council/council.h"
#include "node/council/peer_info.h"
#include "node/core/roster.h"
#include "node/base/http/http.h"

namespace decentd {

// 200 if the node votes and reaches enough nodes for a round, else 503. `tell`: with the reason, which
// may name files of the node. With `roster`, the node must also reach enough members of each role.
HttpReply ReadyReply(const NodeStatus& status, bool tell, const Roster* roster = nullptr);

// The nodes of `roster` and the links to them, and this node's status.
HttpReply NodesReply(const NodeStatus& status, const std::vector<PeerInfo>& peers,
                     const Roster& roster, const ClientLimits& of_caller = {},
                     const std::string& signed_challenge = "");

// The links to the nodes of all rosters that this node serves.
HttpReply PeersReply(const std::vector<PeerInfo>& peers);

// `roster`: for new questions. Also lists the rosters that the node has adopted.
HttpReply RosterReply(const NodeStatus& status, const Roster& roster);

// Reads the store, as does the next.
HttpReply EvidenceReply(Council& council);
// The bytes of one piece of evidence.
HttpReply OneEvidenceReply(Council& council, const std::string& id);

}  // namespace decentd
