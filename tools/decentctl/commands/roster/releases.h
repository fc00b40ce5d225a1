// The releases of decentd that each version of the roster needs.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "node/client/operator_client.h"
#include "node/core/roster.h"
#include "tools/decentctl/base/context.h"

namespace decentd {

// The first release that reads a version of the roster.
struct RosterRelease {
  int version;
  std::string_view release;
};

inline constexpr RosterRelease kRosterReleases[] = {{8, "0.10"}, {7, "0.7"}, {6, "0.5"}, {5, "0.4"},
                                                    {4, "0.3"},  {3, "0.2"}, {1, "0.1"}};
static_assert(kRosterReleases[0].version == kNewestRosterVersion);

// If `next` raises the version: one warning for the peers that would be cut off, and one for those
// whose release is unknown, as without a direct link.
std::vector<std::string> WarningsOfOldPeers(const Roster& present, const Roster& next,
                                            const std::vector<PeerInfo>& peers);
// Prints them for a running node.
void WarnOfOldPeers(const RosterProposal& proposal, const std::string& roster_file,
                    const OperatorClient& node, const Context& context);

}  // namespace decentd
