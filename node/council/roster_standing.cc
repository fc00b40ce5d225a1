#include "node/council/roster_standing.h"

#include <algorithm>

#include "node/base/text/text.h"

namespace decentd {
namespace {

// During a change, a peer rejects one of the two links. The other one can still be connecting.
bool SharesAnotherRoster(const PeerInfo& peer, const std::vector<PeerInfo>& peers) {
  return std::ranges::any_of(peers, [&](const PeerInfo& link) {
    const bool will_link = link.epoch == peer.reported_epoch && link.reported_epoch == 0;
    return link.name == peer.name && (link.linked || will_link);
  });
}

std::string ClaimInWords(const RosterStanding::Claim& claim) {
  if (claim.unknown_key) return claim.member + " reports that its roster lacks this node's key";
  return Concat(claim.member, " reports the later roster of epoch ", claim.epoch);
}

}  // namespace

RosterStanding RosterStandingOf(const NodeStatus& status, const std::vector<PeerInfo>& peers) {
  // A member that does not vote still serves the roster.
  const auto silent = std::ranges::count_if(
      status.members, [](const MemberPace& one) { return !one.not_voting_because.empty(); });
  RosterStanding standing{.own_epoch = status.epoch,
                          .has_quorum = status.reachable + silent >= status.n - status.f};
  for (const PeerInfo& peer : peers) {
    if (peer.epoch != status.epoch) continue;
    if (peer.RunsLastRelease()) standing.early_switchers.push_back(peer.name);
    if (SharesAnotherRoster(peer, peers)) continue;
    const bool is_later = peer.reported_epoch > status.epoch;
    if (!is_later && !peer.reports_unknown_key) continue;
    standing.claims.push_back(
        {peer.name, is_later ? peer.reported_epoch : 0, peer.reports_unknown_key});
  }
  return standing;
}

bool RosterStanding::Outdates(const RosterProposal& proposal) const {
  return IsLeftBehind() &&
         std::ranges::any_of(claims, [&](const Claim& one) { return one.epoch > proposal.epoch; });
}

std::string RosterStanding::InWords() const {
  std::vector<std::string> parts;
  for (const Claim& claim : claims) parts.push_back(ClaimInWords(claim));
  return Concat("this node has the roster of epoch ", own_epoch, ", but ", Join(parts, ", and "));
}

std::string RosterStanding::Remedy() const {
  if (has_quorum) {
    return "a quorum still uses this node's roster, so ask that member's operator before any "
           "change";
  }
  if (!std::ranges::all_of(claims, &Claim::unknown_key)) {
    return Concat("to follow the council, ", kFollowTheCouncil);
  }
  return "ask another member whether the council has removed this node, or has not yet approved "
         "it. "
         "To be added, send the output of 'decentctl card'. That member runs `decentctl roster "
         "propose --add CARD`, and sends you the printed command";
}

std::string RemovalInWords(const RosterProposal& proposal) {
  return Concat("the council has removed this node in epoch ", proposal.epoch, "; ask a member");
}

std::string ObstacleOfProposal(const RosterProposal& proposal) {
  // The members that have left this node behind no longer link with it.
  if (!proposal.refusal.empty()) return "";
  if (proposal.needs_retire) {
    return "too few members of the present roster are left to approve it. Ask the other operators "
           "first, or the council can split. If they use this code, run 'decentctl roster retire'";
  }
  if (!proposal.missing_members.empty()) {
    return Concat("the switch also needs ", proposal.members_needed,
                  " running members of the new roster that have approved or joined it; missing: ",
                  Join(proposal.missing_members, ", "));
  }
  if (proposal.awaited_members.empty()) return "";
  return Concat("the switch waits for ", Join(proposal.awaited_members, ", "),
                ", because a member that has not joined would count as a stopped node. To switch "
                "anyway, run 'decentctl roster retire'. To keep the present members, approve the "
                "proposal of 'decentctl roster propose --epoch ",
                proposal.epoch + uint64_t{1}, "'");
}

}  // namespace decentd
