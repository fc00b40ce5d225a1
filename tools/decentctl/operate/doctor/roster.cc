#include "tools/decentctl/operate/doctor/roster.h"

#include <string>
#include <utility>

namespace decentd::doctor {

Findings CheckRosterChanges(const RosterStanding& standing,
                            const std::vector<RosterProposal>& proposals,
                            const Invocation& invocation) {
  Findings findings;
  if (!standing.claims.empty()) {
    findings.push_back({standing.IsLeftBehind() ? State::kFailure : State::kWarning, "roster",
                        standing.InWords(), invocation.WithFlagsInAdvice(standing.Remedy())});
  }
  for (const RosterProposal& one : proposals) {
    const bool is_approved = std::cmp_greater_equal(one.approvals.size(), one.approvals_needed);
    const std::string obstacle = ObstacleOfProposal(one);
    if (obstacle.empty() || standing.Outdates(one) || !(is_approved || one.needs_retire)) continue;
    findings.push_back({State::kWarning, "proposal",
                        one.id + ": " + invocation.WithFlagsInAdvice(obstacle),
                        "'" + invocation.Advised("status") + "' shows its changes"});
  }
  return findings;
}

}  // namespace decentd::doctor
