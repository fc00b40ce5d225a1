// Checks the promises of a change (SPEC.md, "Changing the roster") against the true state of all
// machines, which no node knows.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "tests/sim/changes/machine.h"

namespace decentd::sim::changes {

// By number. A faulty machine never joins a roster.
using Machines = std::vector<std::unique_ptr<Machine>>;

class Oracle {
 public:
  // Both outlive the object.
  Oracle(Site& site, const Machines& machines) : site_(site), machines_(machines) {}

  // An outage of the machine begins or ends. Outages can overlap.
  void OnOutage(int machine, bool begins);
  // The node can have stored its operator's approval, even if it has then died.
  void OnConsent(int machine, const Roster& roster) {
    approvers_[roster.cluster_id()].insert(machine);
  }
  void OnApproved(int machine, const Roster& roster);
  void OnSwitch(Machine& machine, const Roster& old, const Roster& next);
  void OnHandoverEnd(Machine& machine, SimSeat& old);
  void EachSecond();

  // Whether the honest members of this roster serve only it, and have no open round.
  bool HasSettled(const Roster& last) const;
  void AtEnd(const Roster& last);

 private:
  // It is honest, and has run without an outage for long enough to have caught up.
  bool IsHealthy(int machine) const;
  int HealthyServers(const Roster& roster) const;
  std::set<int> Impaired() const;
  bool LacksNewcomer() const;
  bool IsPromised(const Roster& roster, const std::set<int>& impaired, bool lacks_newcomer) const;
  void CheckQuorums(const std::set<int>& impaired);
  void CheckProgress();
  void CheckQuestion(const Asked& asked, const Roster& last);
  void CheckVerdicts(const Asked& asked);

  Site& site_;
  const Machines& machines_;
  // Only a run with one proposal has promises about answers. These are its two rosters.
  const bool has_promises_ = site_.script.proposals.size() == 1;
  const Roster &old_ = site_.script.first, &next_ = site_.script.proposals.front().roster;
  const bool only_adds_ = RemovedMembers(old_, next_).Empty();

  std::map<int, int> outages_;
  std::map<int, int64_t> recovered_ms_;
  std::map<int, int64_t> approved_ms_;  // of next_
  std::map<Digest, std::set<int>> approvers_;
  std::map<uint32_t, Digest> switched_;  // by epoch
  bool had_too_many_faults_ = false;
  std::optional<int64_t> ready_since_ms_;
};

}  // namespace decentd::sim::changes
