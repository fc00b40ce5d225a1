#include "tools/decentctl/operate/doctor/roster.h"

#include <algorithm>
#include <string>

namespace decentd::doctor {

Findings CheckRosterChanges(const RosterStanding& standing,
                            const std::vector<RosterProposal>& proposals,
                            const Invocation& invocation) {
  Findings findings;
  const auto removal = std::ranges::find_if(proposals, &RosterProposal::HasRemovedThisNode);
  if (removal != proposals.end() && standing.IsLeftBehind()) {
    return {{State::kFailure, "roster", RemovalInWords(*removal), "stop this node"}};
  }
  if (!standing.claims.empty()) {
    findings.push_back({standing.IsLeftBehind() ? State::kFailure : State::kWarning, "roster",
                        standing.InWords(), invocation.WithFlagsInAdvice(standing.Remedy())});
  }
  for (const RosterProposal& one : proposals) {
    const std::string obstacle = ObstacleOfProposal(one);
    if (obstacle.empty() || standing.Outdates(one) || !(one.HasQuorum() || one.needs_retire))
      continue;
    findings.push_back({State::kWarning, "proposal",
                        one.id + ": " + invocation.WithFlagsInAdvice(obstacle),
                        "'" + invocation.Advised("status") + "' shows its changes"});
  }
  return findings;
}

}  // namespace decentd::doctor
