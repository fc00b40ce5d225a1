#include "tests/sim/changes/oracle.h"

#include <algorithm>

#include "node/base/text/text.h"
#include "node/proof/verify.h"
#include "node/runtime/database/archive.h"
#include "node/runtime/database/keys.h"

namespace decentd::sim::changes {
namespace {

// A node needs its links, its peers' notices, and in the worst case Handover::kLinkingMs.
constexpr int64_t kCatchUpMs = 25'000;
constexpr int64_t kLinkedAfterMs = 6'000;

// Whether `limits` withstands as many faults as `members` has.
bool Withstands(const Roster& limits, const Roster& members, const std::set<int>& impaired) {
  int nodes = 0, workers = 0, evaluators = 0;
  for (const RosterNode& node : members.nodes()) {
    if (!impaired.contains(MachineOf(node))) continue;
    ++nodes;
    workers += node.worker ? 1 : 0;
    evaluators += node.evaluator ? 1 : 0;
  }
  return nodes <= limits.f() && workers <= limits.panel_faulty(Phase::kAnswer) &&
         evaluators <= limits.panel_faulty(Phase::kSheet);
}

bool HasJournalOf(const Store& disk, const RoundId& round) {
  return disk.Get(keys::OfRecord(round, 0)).ok();
}

std::string Subject(const Asked& asked) {
  return Concat("round ", asked.round.Hex().substr(0, 6), " of ", MachineName(asked.machine));
}

}  // namespace

void Oracle::OnOutage(int machine, bool begins) {
  outages_[machine] += begins ? 1 : -1;
  recovered_ms_[machine] = site_.scheduler.now_ms();
}

void Oracle::OnApproved(int machine, const Roster& roster) {
  if (roster.cluster_id() != next_.cluster_id()) return;
  approved_ms_.try_emplace(machine, site_.scheduler.now_ms());
}

bool Oracle::IsHealthy(int machine) const {
  const auto recovered = recovered_ms_.find(machine);
  if (recovered == recovered_ms_.end()) return machines_[machine]->up();
  return machines_[machine]->up() && outages_.at(machine) == 0 &&
         site_.scheduler.now_ms() - recovered->second >= kCatchUpMs;
}

int Oracle::HealthyServers(const Roster& roster) const {
  return static_cast<int>(std::ranges::count_if(
      machines_, [&](const auto& one) { return IsHealthy(one->number()) && one->Serves(roster); }));
}

// After the first switch, a member that has not approved the roster counts as a fault too.
std::set<int> Oracle::Impaired() const {
  std::set<int> impaired;
  for (const auto& machine : machines_) {
    const int number = machine->number();
    const bool never_ran = !machine->has_joined() && !site_.script.faulty.contains(number);
    if (never_ran && only_adds_ && !had_too_many_faults_) continue;
    const auto approved = approved_ms_.find(number);
    const bool is_linked = approved != approved_ms_.end() &&
                           site_.scheduler.now_ms() - approved->second >= kLinkedAfterMs;
    const bool is_missed = IndexIn(next_, number) && !is_linked && !switched_.empty();
    if (!IsHealthy(number) || is_missed) impaired.insert(number);
  }
  return impaired;
}

bool Oracle::LacksNewcomer() const {
  return std::ranges::any_of(machines_, [](const auto& one) { return !one->has_joined(); });
}

// Without its newcomers, a roster promises only what the old one withstands too.
bool Oracle::IsPromised(const Roster& roster, const std::set<int>& impaired,
                        bool lacks_newcomer) const {
  if (!has_promises_ || !Withstands(next_, next_, impaired)) return false;
  if (lacks_newcomer && only_adds_) return Withstands(old_, next_, impaired);
  return roster.cluster_id() == next_.cluster_id() || Withstands(old_, old_, impaired);
}

void Oracle::EachSecond() {
  const std::set<int> impaired = Impaired();
  had_too_many_faults_ |= !Withstands(old_, old_, impaired);
  for (auto& [round, asked] : site_.questions) {
    if (asked.ended() && asked.is_observed) continue;
    asked.is_observed = asked.ended();
    asked.impaired.insert(impaired.begin(), impaired.end());
    asked.lacked_newcomer |= LacksNewcomer();
  }
  if (!has_promises_) return;
  CheckQuorums(impaired);
  CheckProgress();
}

void Oracle::CheckQuorums(const std::set<int>& impaired) {
  for (const RosterNode& node : next_.nodes()) {
    const Machine& machine = *machines_[MachineOf(node)];
    const bool is_founder = IndexIn(old_, machine.number()).has_value();
    if (!is_founder || impaired.contains(machine.number())) continue;
    const Roster& roster = machine.Present();
    if (!IsPromised(roster, impaired, LacksNewcomer())) continue;
    const auto servers = std::ranges::count_if(machines_, [&](const auto& one) {
      return !impaired.contains(one->number()) && one->Serves(roster);
    });
    if (only_adds_ && LacksNewcomer() && !impaired.empty()) {
      site_.Reach(machine.number(), "a council withstands a fault without its newcomer");
    }
    if (servers >= roster.needed_voters()) continue;
    return site_.Fail("a change stops no council within its promise",
                      Concat(node.name, " uses ", Named(roster), ", which only ", servers,
                             " healthy nodes serve, with ", impaired.size(), " faults"));
  }
}

void Oracle::CheckProgress() {
  const auto is_ready = [this](const RosterNode& node) {
    return IsHealthy(MachineOf(node)) && approved_ms_.contains(MachineOf(node));
  };
  const auto is_old_or_ready = [&](const RosterNode& node) {
    return old_.FindKey(node.key) || is_ready(node);
  };
  const bool may_switch = std::ranges::count_if(old_.nodes(), is_ready) >= old_.quorum() &&
                          HealthyServers(next_) >= next_.needed_voters() &&
                          (!only_adds_ || std::ranges::all_of(next_.nodes(), is_old_or_ready));
  const int64_t now_ms = site_.scheduler.now_ms();
  ready_since_ms_ = may_switch ? ready_since_ms_.value_or(now_ms) : std::optional<int64_t>();
  for (const RosterNode& node : next_.nodes()) {
    if (!may_switch || !is_ready(node)) continue;
    const int64_t since_ms = std::max(*ready_since_ms_, approved_ms_.at(MachineOf(node)));
    const bool has_switched = machines_[MachineOf(node)]->Present().epoch() == next_.epoch();
    if (has_switched || now_ms - since_ms < kCatchUpMs) continue;
    return site_.Fail("the approvers switch once a quorum has approved and the nodes run",
                      node.name + " still uses the old roster");
  }
}

void Oracle::OnSwitch(Machine& machine, const Roster& old, const Roster& next) {
  const auto supports = [&](const RosterNode& node) {
    const int number = MachineOf(node);
    return site_.script.faulty.contains(number) || machines_[number]->HasAdopted(next) ||
           approvers_[next.cluster_id()].contains(number);
  };
  if (std::ranges::count_if(old.nodes(), supports) < old.quorum()) {
    site_.Fail("a switch needs a quorum of the old roster",
               MachineName(machine.number()) + " switches to " + Named(next));
  }
  if (switched_.try_emplace(next.epoch(), next.cluster_id()).first->second != next.cluster_id()) {
    site_.Fail("an epoch has one roster",
               MachineName(machine.number()) + " switches to the second " + Named(next));
  }
  if (machine.SeatOf(old).Status().rounds_open > 0) {
    site_.Reach(machine.number(), "a node switches with an open round");
  }
  const auto never_ran = [this](const RosterNode& node) {
    return !machines_[MachineOf(node)]->has_joined() &&
           !site_.script.faulty.contains(MachineOf(node));
  };
  if (std::ranges::none_of(next.nodes(), never_ran)) return;
  site_.Reach(machine.number(), RemovedMembers(old, next).Empty()
                                    ? "an addition proceeds without a newcomer"
                                    : "a replacement proceeds without its newcomer");
}

void Oracle::OnHandoverEnd(Machine& machine, SimSeat& old) {
  if (old.Status().awaited_open == 0) return;
  site_.Reach(machine.number(), "a node abandons a round of the old roster");
  if (!IsHealthy(machine.number()) || HealthyServers(old.roster()) < old.roster().needed_voters()) {
    return;
  }
  site_.Fail("a handover abandons only rounds without a quorum",
             MachineName(machine.number()) + " retires " + Named(old.roster()));
}

bool Oracle::HasSettled(const Roster& last) const {
  const auto has_settled = [&](const RosterNode& node) {
    const Machine& machine = *machines_[MachineOf(node)];
    if (site_.script.faulty.contains(machine.number())) return true;
    return std::ranges::all_of(machine.seats(), [&](const auto& seat) {
      return seat->up() == (seat->roster().cluster_id() == last.cluster_id()) &&
             seat->UnfinishedLocalRounds() == 0;
    });
  };
  const auto waits = [&](const auto& entry) {
    const Asked& asked = entry.second;
    SimSeat& seat = machines_[asked.machine]->SeatOf(asked.arena->cluster.roster());
    // The disk counts, because a replica forgets a round before its record is durable.
    return IndexIn(last, asked.machine) && seat.up() &&
           HasJournalOf(seat.node().disk(), asked.round);
  };
  return std::ranges::all_of(last.nodes(), has_settled) &&
         std::ranges::none_of(site_.questions, waits);
}

void Oracle::AtEnd(const Roster& last) {
  EachSecond();
  if (!HasSettled(last)) {
    site_.Fail("all honest members end with one roster, and their rounds end", Named(last));
  }
  for (const auto& [round, asked] : site_.questions) {
    CheckQuestion(asked, last);
    CheckVerdicts(asked);
  }
}

void Oracle::CheckQuestion(const Asked& asked, const Roster& last) {
  const Roster& roster = asked.arena->cluster.roster();
  if (!IndexIn(last, asked.machine)) return;
  const Store& disk = machines_[asked.machine]->SeatOf(roster).node().disk();
  const bool was_acknowledged =
      asked.state != Asked::State::kSubmitted && asked.state != Asked::State::kRefused;
  if (was_acknowledged && !archive::ReadSummary(disk, asked.round).ok() &&
      archive::ReadTombstone(disk, asked.round).value() != Tombstone::kGivenUp) {
    site_.Fail("an acknowledged round ends or is abandoned", Subject(asked));
  }
  // A newcomer can ask before the others serve its roster.
  if (!IndexIn(old_, asked.machine) || asked.impaired.contains(asked.machine) ||
      !IsPromised(roster, asked.impaired, asked.lacked_newcomer)) {
    return;
  }
  if (!asked.impaired.empty()) site_.Reach(asked.machine, "a question is promised despite a fault");
  if (asked.state != Asked::State::kDecided) {
    site_.Fail("a change loses no question within its promise", Subject(asked));
  }
}

void Oracle::CheckVerdicts(const Asked& asked) {
  const Cluster& cluster = asked.arena->cluster;
  std::optional<Verdict> first;
  for (SimSeat* seat : asked.arena->seats) {
    if (seat == nullptr) continue;
    const absl::StatusOr<std::string> bytes = archive::ReadBundle(seat->node().disk(), asked.round);
    if (!bytes.ok()) continue;
    const auto proof = VerifyBundle(*bytes, &cluster.roster(), 0, cluster.scheme());
    if (proof.ok() && !first) first = proof->verdict;
    if (!proof.ok() || proof->verdict != *first) {
      return site_.Fail("a round has one verdict", Subject(asked));
    }
  }
}

}  // namespace decentd::sim::changes
