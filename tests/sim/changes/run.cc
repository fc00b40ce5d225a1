#include "tests/sim/changes/run.h"

#include <algorithm>
#include <functional>
#include <list>
#include <map>
#include <utility>

#include "node/base/text/text.h"
#include "node/config/roster_line.h"
#include "tests/sim/changes/oracle.h"
#include "tests/sim/changes/saboteur.h"

namespace decentd::sim {
namespace changes {
namespace {

constexpr int64_t kOperatorLooksEveryMs = 2'000;
constexpr int64_t kOperatorRetiresAfterMs = 40'000;  // the healing
constexpr int64_t kSettlesWithinMs = 400'000;
constexpr int kQuestions = 5;

// Plays the operators, the clients and the outages of a script.
class ChangeRun {
 public:
  ChangeRun(uint64_t seed, std::optional<int> founders, std::ostream* text)
      : site_(seed, DrawScript(seed, founders), text) {}

  Result Run() && {
    Found();
    for (const Proposal& proposal : script_.proposals) Schedule(proposal);
    for (const Outage& outage : script_.outages) Schedule(outage);
    for (int i = 0; i < kQuestions; ++i) AskIn(site_.random.Between(5'000, script_.healed_ms));
    scheduler_.At(script_.healed_ms, [this] { Heal(); });
    for (int64_t now_ms = 0; site_.result.violations.empty(); now_ms += 1'000) {
      while (scheduler_.RunNext(now_ms)) {
      }
      for (const auto& machine : machines_) {
        if (now_ms % kOperatorLooksEveryMs == 0) Operate(*machine);
      }
      oracle_.EachSecond();
      if (!last_ ||
          (!oracle_.HasSettled(*last_) && now_ms < script_.healed_ms + kSettlesWithinMs)) {
        continue;
      }
      oracle_.AtEnd(*last_);
      break;
    }
    site_.result.steps = scheduler_.steps();
    site_.result.rounds = site_.questions.size();
    site_.result.simulated_ms = scheduler_.now_ms();
    return std::move(site_.result);
  }

 private:
  void Found() {
    const Machine::Hooks hooks{
        .on_switch =
            [this](Machine& machine, const Roster& old, const Roster& next) {
              oracle_.OnSwitch(machine, old, next);
              if (site_.random.Chance(100)) machine.SeatOf(old).AskLocally();
              if (!last_ && site_.random.Chance(300)) AskIn(site_.random.Between(0, 8'000));
            },
        .on_handover_end = std::bind_front(&Oracle::OnHandoverEnd, &oracle_),
        .on_death =
            [this](Machine& machine) {
              const int64_t now_ms = scheduler_.now_ms();
              const int64_t until_ms = std::min(now_ms + 3'000, script_.healed_ms);
              Schedule(deaths_.emplace_back(Outage{false, {machine.number()}, now_ms, until_ms}));
            }};
    for (int number = 0; number < script_.machines; ++number) {
      machines_.push_back(std::make_unique<Machine>(site_, number, hooks));
      if (script_.faulty.contains(number)) {
        saboteurs_.try_emplace(number, site_, number).first->second.Learn(script_.first);
      } else if (IndexIn(script_.first, number)) {
        machines_.back()->Join(script_.first);
        machines_.back()->Start();
      }
    }
  }

  void Schedule(const Proposal& proposal) {
    scheduler_.At(proposal.at_ms, [this, &proposal] {
      for (auto& [number, saboteur] : saboteurs_) saboteur.Learn(proposal.roster);
      Machine& proposer = *machines_[proposal.proposer];
      if (!proposer.up()) return;  // its operator sends the line to the others
      const std::string base = proposer.Present().cluster_id().Hex();
      proposer.changes().Propose(EncodeRosterLine(proposal.roster), base).IgnoreError();
    });
    for (int number = 0; number < script_.machines; ++number) {
      const std::optional<int64_t>& at_ms = proposal.follows_at_ms[number];
      if (!at_ms || *at_ms >= script_.healed_ms) continue;
      scheduler_.At(*at_ms, [this, number, &proposal] { Follow(number, proposal.roster); });
    }
  }

  void Schedule(const Outage& outage) {
    for (const bool begins : {true, false}) {
      scheduler_.At(begins ? outage.from_ms : outage.until_ms, [this, &outage, begins] {
        for (const int number : outage.machines) {
          oracle_.OnOutage(number, begins);
          outage.is_cut ? Cut(number, outage, begins) : Stop(number, begins);
        }
      });
    }
  }

  void Cut(int number, const Outage& outage, bool begins) {
    site_.Trace(number, begins ? "is cut off" : "is connected again");
    for (int other = 0; other < script_.machines; ++other) {
      if (!outage.machines.contains(other)) site_.Block(number, other, begins);
    }
  }

  void Stop(int number, bool begins) {
    Machine& machine = *machines_[number];
    stops_[number] += begins ? 1 : -1;
    if (begins) machine.Crash();
    if (stops_[number] == 0 && machine.has_joined()) machine.Start();
  }

  void AskIn(int64_t wait_ms) {
    scheduler_.In(wait_ms, [this] {
      Machine& machine = *machines_[site_.random.Below(machines_.size())];
      if (machine.up()) machine.Ask();
    });
  }

  // The operator joins the roster, or tries from now on to approve it.
  void Follow(int number, const Roster& roster) {
    Machine& machine = *machines_[number];
    if (script_.faulty.contains(number)) return;
    if (machine.has_joined()) {
      wishes_.insert_or_assign(number, roster);
      return Operate(machine);
    }
    if (!IndexIn(roster, number)) return;
    machine.Join(roster);
    oracle_.OnApproved(number, roster);
    if (stops_[number] == 0) machine.Start();
  }

  void Operate(Machine& machine) {
    if (!machine.up()) return;
    if (script_.proposals.size() > 1) FollowAdvice(machine);
    const auto wish = wishes_.find(machine.number());
    if (wish == wishes_.end() || !machine.up()) return;
    const absl::Status status = Approve(machine, wish->second);
    if (!absl::IsResourceExhausted(status)) {
      if (machine.up()) wishes_.erase(wish);
      return;
    }
    site_.Reach(machine.number(), "an approval waits for the previous change");
    if (!IsOperatorTired()) return;
    site_.Reach(machine.number(), "an operator ends the previous change, as the error advises");
    machine.Retire(/*now=*/true, /*anyway=*/true).IgnoreError();
  }

  absl::Status Approve(Machine& machine, const Roster& roster) {
    const absl::Status status = machine.changes().Approve(EncodeRosterLine(roster)).status();
    site_.Trace(machine.number(), Concat("approves ", Named(roster), ": ", status.ToString()));
    if (status.ok() || !machine.up()) oracle_.OnConsent(machine.number(), roster);
    if (status.ok()) oracle_.OnApproved(machine.number(), roster);
    return status;
  }

  // A run with one proposal must settle without such help.
  bool IsOperatorTired() const {
    return script_.proposals.size() > 1 &&
           scheduler_.now_ms() >= script_.healed_ms + kOperatorRetiresAfterMs;
  }

  // The operator does what `status` advises to a node that is left behind.
  void FollowAdvice(Machine& machine) {
    for (const RosterProposal& one : machine.changes().Proposals()) {
      if (one.approved && one.needs_retire && IsOperatorTired()) {
        site_.Reach(machine.number(), "an operator retires a roster without a quorum");
        return machine.Retire(/*now=*/false, /*anyway=*/true).IgnoreError();
      }
      if (last_ || one.approved || one.refusal.empty() || one.removes_this_node) continue;
      if (!Approve(machine, ParseRosterLine(one.line).value()).ok()) return;
      return site_.Reach(machine.number(), "an operator follows the roster that has won");
    }
  }

  // All operators now follow one roster. After several proposals, it is a new one with the members
  // of the latest roster in use.
  void Heal() {
    last_ = script_.proposals.front().roster;
    if (script_.proposals.size() > 1) {
      const Roster* latest = &script_.first;
      for (const auto& machine : machines_) {
        const bool is_founder = machine->has_joined() && IndexIn(script_.first, machine->number());
        if (is_founder && machine->Present().epoch() > latest->epoch())
          latest = &machine->Present();
      }
      last_ = Roster(4, latest->nodes(), latest->parameters());
      for (auto& [number, saboteur] : saboteurs_) saboteur.Learn(*last_);
    }
    for (auto& [number, saboteur] : saboteurs_) {
      saboteur.Settle(*last_, /*runs=*/!IndexIn(script_.first, number));
    }
    for (int number = 0; number < script_.machines; ++number) Follow(number, *last_);
  }

  Site site_;
  const Script& script_ = site_.script;
  Scheduler& scheduler_ = site_.scheduler;
  Machines machines_;
  std::map<int, Saboteur> saboteurs_;
  Oracle oracle_{site_, machines_};
  std::map<int, int> stops_;      // by machine: the outages that keep it down
  std::list<Outage> deaths_;      // of fragile machines
  std::map<int, Roster> wishes_;  // by machine: the roster that its operator has yet to approve
  std::optional<Roster> last_;    // set at the healing
};

}  // namespace
}  // namespace changes

Result RunChanges(uint64_t seed, std::optional<int> n, std::ostream* text) {
  return changes::ChangeRun(seed, n, text).Run();
}

const std::vector<std::string>& ChangeBranches() {
  static const std::vector<std::string> branches = {
      "a council withstands a fault without its newcomer",
      "a question is promised despite a fault",
      "an addition proceeds without a newcomer",
      "a replacement proceeds without its newcomer",
      "a node switches with an open round",
      "a node abandons a round of the old roster",
      "a local round outlives its roster",
      "a node dies between two steps",
      "a node that is left behind refuses a question",
      "an approval replaces an earlier one",
      "an approval waits for the previous change",
      "an operator follows the roster that has won"};
  return branches;
}

}  // namespace decentd::sim
