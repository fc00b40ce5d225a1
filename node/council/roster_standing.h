// Explains to an operator why the node and its peers have no common roster, or why a change has not
// happened. A peer's claim is unsigned, so it leads to advice, and never to a change. The texts
// contain only numbers and names from the roster. Pure, thread-safe.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "node/council/council.h"
#include "node/council/peer_info.h"
#include "node/council/roster_proposal.h"

namespace decentd {

// The peers that claim to have left this node behind.
struct RosterStanding {
  struct Claim {
    std::string member{};
    uint32_t epoch = 0;        // later than this node's, or 0 if the member names none
    bool unknown_key = false;  // its roster lacks this node's key
  };
  std::vector<Claim> claims{};
  uint32_t own_epoch = 0;
  bool has_quorum = false;                     // enough members still serve this node's roster
  std::vector<std::string> early_switchers{};  // their release does not wait for a new member

  bool IsLeftBehind() const { return !claims.empty() && !has_quorum; }
  // Whether the others have already moved beyond this proposal, by their own word.
  bool Outdates(const RosterProposal& proposal) const;
  // Both REQUIRE a claim.
  std::string InWords() const;
  std::string Remedy() const;
};

// `peers`: the links of all rosters that the node serves.
RosterStanding RosterStandingOf(const NodeStatus& status, const std::vector<PeerInfo>& peers);

// The steps by which a node that was away follows the council.
inline constexpr char kFollowTheCouncil[] =
    "ask another member for the output of 'decentctl roster line'. In this node's folder, pass it "
    "to 'decentctl join LINE', and compare the code with a second member";

// For the questions and the status of a node that the council has left behind with this proposal.
std::string RemovalInWords(const RosterProposal& proposal);

// A proposal's obstacle besides missing approvals, with its remedy. Empty without an obstacle.
std::string ObstacleOfProposal(const RosterProposal& proposal);

}  // namespace decentd
