#include "tests/sim/history/run.h"

#include <algorithm>
#include <array>
#include <map>
#include <memory>
#include <set>
#include <utility>

#include "node/base/text/text.h"
#include "node/core/limits.h"
#include "tests/sim/history/audits.h"
#include "tests/sim/history/site.h"

namespace decentd::sim {
namespace {

using Role = Machine::Role;

constexpr int64_t kQuietMs = 62'000;  // the nodes extend their logs at each full minute
constexpr int64_t kLongestSettlingMs = 400'000;
constexpr char kWitnessed[] = "honest logs become witnessed when the network heals";

class HistoryRun {
 public:
  HistoryRun(uint64_t seed, std::ostream* text) : site_(seed, text), draw_(Random(seed).Fork(51)) {}

  void DrawAll(std::optional<int> n) {
    SitePlan& plan = site_.plan;
    plan.healed_ms = 70'000;
    plan.longest_delay_ms = std::array{20, 100, 400}[draw_.Below(3)];
    plan.crash_permille = std::array{0, 30, 100}[draw_.Below(3)];
    plan.refused_permille = draw_.Chance(300) ? 200 : 0;
    plan.full_queue_permille = draw_.Chance(300) ? 200 : 0;
    if (draw_.Chance(400)) plan.keep.retention.rounds = 1 + draw_.Below(3);
    if (draw_.Chance(300)) plan.max_leaves = 1 + draw_.Below(4);
    DrawCouncil(n.value_or(std::array{4, 4, 4, 4, 4, 4, 4, 3, 5, 7}[draw_.Below(10)]), 3);
    for (int left = draw_.Index(7); left > 0; --left) DrawFault();
  }

  void DrawShort(std::optional<uint64_t> crash_at) {
    site_.plan.healed_ms = 10'000;
    site_.plan.crash_at = crash_at;
    site_.plan.max_leaves = 2;
    DrawCouncil(4, 2);
    site_.plan.victim = site_.machine(1).role() == Role::kForges ? 2 : 1;
  }

  Result Run() {
    AuditUntil(site_.plan.healed_ms + 20'000);
    if (Settle()) {
      CheckWitnesses();
      // No log grows any more, so only what the peers repeat can restore the cosignatures.
      site_.machine(AnyId()).Crash(1'000);
      site_.RunFor(15'000);
      CheckWitnesses();
      CheckLastAudit();
      if (hub_ && site_.plan.victim < 0) CheckClockBehindHub(*hub_);
    }
    std::set<PublicKey> faulty;
    for (const auto& machine : site_.machines) {
      if (machine->role() != Role::kHonest) faulty.insert(machine->key());
    }
    for (const auto& term : site_.terms) site_.oracle.CheckForks(term->cluster.roster(), faulty);
    site_.result.steps = site_.scheduler.steps();
    site_.result.simulated_ms = site_.scheduler.now_ms();
    return site_.result;
  }

  uint64_t writes() const { return site_.writes; }

 private:
  int64_t AnyTime() { return draw_.Between(0, site_.plan.healed_ms * 4 / 5); }
  int AnyId() { return draw_.Index(static_cast<int>(site_.machines.size())); }

  // The second roster adds a member, and can remove the first one.
  void DrawCouncil(int n, int min_questions) {
    const bool changes = draw_.Chance(400);
    const int size = n + (changes ? 1 : 0), first = changes && n > 1 ? draw_.Index(2) : 0;
    std::vector<Role> roles(static_cast<size_t>(size), Role::kHonest);
    for (int left = draw_.Chance(850) ? limits::Faulty(n) : 0; left > 0; --left) {
      roles[draw_.Below(roles.size())] = draw_.Chance(800) ? Role::kForges : Role::kForgets;
    }
    for (int id = 0; id < size; ++id) AddMachine(id, roles[static_cast<size_t>(id)]);
    site_.AddTerm(0, n);
    for (int id = 0; id < n; ++id) {
      site_.scheduler.At(draw_.Between(0, 500), [this, id] { site_.machine(id).Adopt(0); });
    }
    if (changes) DrawChange(first, size);
    if (draw_.Chance(500)) DrawMissingPairs(first, n);
    for (int left = min_questions + draw_.Index(min_questions); left > 0; --left) {
      site_.scheduler.At(1'000 + AnyTime(), [&machine = site_.machine(AnyId()), left] {
        machine.Ask(static_cast<uint64_t>(left));
      });
    }
    site_.Every(500, [this] { site_.Link(); });
  }

  void AddMachine(int id, Role role) {
    Machine& machine = *site_.machines.emplace_back(
        std::make_unique<Machine>(site_, id, role, Random(draw_.Next())));
    if (role == Role::kForgets) site_.scheduler.At(AnyTime(), [&machine] { machine.Forget(); });
    if (role != Role::kForges) return;
    site_.Tell(id, "forges");
    site_.Every(draw_.Between(3'000, 6'000), [this, &machine] { machine.Forge(site_.healed()); });
  }

  void DrawChange(int first, int size) {
    site_.AddTerm(first, size - first);
    const int64_t from_ms = 1'000 + AnyTime() / 2;
    const bool retires = draw_.Chance(600);
    for (int id = first; id < size; ++id) {
      Machine& machine = site_.machine(id);
      site_.scheduler.At(from_ms + AnyTime() / 8, [&machine] { machine.Adopt(1); });
      if (retires)
        site_.scheduler.At(site_.plan.healed_ms, [&machine] { machine.RetireIfIdle(0); });
    }
  }

  // A star or a line connects the members of both rosters that forward. Each other node has a link
  // with one of these. Some further links exist.
  void DrawMissingPairs(int first, int end) {
    std::vector<int> hubs;
    for (int id = first; id < end; ++id) {
      if (site_.machine(id).role() != Role::kForges) hubs.push_back(id);
    }
    hub_ = hubs.front();
    const bool star = draw_.Chance(500);
    std::set<std::pair<int, int>> kept;
    const int size = static_cast<int>(site_.machines.size());
    for (int id = 0; id < size; ++id) {
      const auto place = std::ranges::find(hubs, id);
      const bool in_line = !star && place != hubs.end() && place != hubs.begin();
      kept.insert(std::minmax(id, in_line ? *(place - 1) : hubs.front()));
    }
    for (int b = 0; b < size; ++b) {
      for (int a = 0; a < b; ++a) {
        if (!kept.contains({a, b}) && draw_.Chance(750)) site_.Block(a, b, true);
      }
    }
  }

  void DrawFault() {
    const int id = AnyId(), other = AnyId(), kind = draw_.Index(5);
    Machine& machine = site_.machine(id);
    const int64_t from_ms = draw_.Chance(100) ? 0 : AnyTime();
    const int64_t ms = draw_.Between(100, site_.plan.healed_ms / 5);
    Scheduler& scheduler = site_.scheduler;
    if (kind <= 1) {
      const int64_t back_ms = draw_.Chance(500) ? 2 * ms : 600'000;
      scheduler.At(from_ms, [&machine, ms, kind, back_ms] {
        machine.Crash(ms);
        if (kind == 1) machine.SetClockBack(back_ms);
      });
    } else if (kind == 2) {
      scheduler.At(from_ms, [this, id, other] { site_.Block(id, other, true); });
      scheduler.At(from_ms + ms, [this, id, other] { site_.Block(id, other, false); });
    } else {
      scheduler.At(from_ms, [&machine] { machine.SetFull(true); });
      scheduler.At(from_ms + ms, [&machine, kind] {
        if (kind == 4) machine.Crash(500);
        machine.SetFull(false);
      });
    }
  }

  void Audit(AuditPlan plan) {
    const Roster& roster = site_.terms[plan.term]->cluster.roster();
    if (!plan.left_out.Empty() || draw_.Chance(500)) {
      while (plan.left_out.Size() < roster.f()) plan.left_out.Add(Index(draw_.Index(roster.n())));
    }
    plan.saved = saved_[plan.term];
    plan.stocks = stocks_[plan.term];
    const history::AuditReport report = CheckAudit(site_, plan);
    if (report.Tampered()) return;
    saved_[plan.term] = report.to_save;
    stocks_[plan.term] = report.stocks_to_save;
    // A forger's second log has no proofs, which the audit rightly reports.
    std::erase_if(stocks_[plan.term], [&](const history::Stock& stock) {
      return site_.member(plan.term, roster.FindKey(stock.origin.owner).value()).role() ==
             Role::kForges;
    });
  }

  // The hardest moment for an audit is the first proof of a round, without the node that has it.
  void AuditUntil(int64_t end_ms) {
    const int64_t pause_ms = std::min<int64_t>(40'000, site_.plan.healed_ms * 3);
    for (int64_t next_ms = AnyTime() / 2; site_.scheduler.now_ms() < end_ms;) {
      if (!site_.scheduler.RunNext(std::min(next_ms, end_ms))) {
        Audit({.term = draw_.Below(site_.terms.size()), .slow = true});
        next_ms = site_.scheduler.now_ms() + draw_.Between(0, pause_ms);
        site_.just_certified.reset();
      }
      const auto certified = std::exchange(site_.just_certified, std::nullopt);
      if (!certified || !draw_.Chance(500)) continue;
      const Term& term = *site_.terms[certified->term];
      AuditPlan plan{.term = certified->term};
      if (term.cluster.roster().f() > 0) plan.left_out.Add(Index(certified->machine - term.first));
      Audit(plan);
    }
  }

  // Without an audit. Forgers still replay old bulletins.
  bool Settle() {
    const auto waits = [](const auto& one) {
      return one->role() != Role::kForges && !one->Queued().empty();
    };
    const int64_t end_ms = site_.scheduler.now_ms() + kLongestSettlingMs;
    do {
      site_.RunFor(2'000);
      const bool quiet = site_.scheduler.now_ms() - site_.last_bulletin_ms >= kQuietMs;
      if (quiet && std::ranges::none_of(site_.machines, waits)) return true;
    } while (site_.scheduler.now_ms() < end_ms);
    site_.oracle.Fail("an idle council has logged all leaves, and sends no bulletins",
                      Concat("the last bulletin was sent at ", site_.last_bulletin_ms, " ms"));
    return false;
  }

  void CheckWitnesses() {
    for (const auto& member : site_.machines) {
      if (member->role() == Role::kForges || !member->Serves(site_.terms.size() - 1)) continue;
      const Historian::Standing standing = member->standing().value();
      if (standing.witnessed_size != standing.checkpoint.size) {
        site_.oracle.Fail(kWitnessed, Concat(Named(standing.checkpoint), " is witnessed up to ",
                                             standing.witnessed_size));
      }
      for (const auto& other : site_.machines) {
        const bool rewritten = standing.rewritten.contains(other->key());
        if (rewritten) site_.oracle.Reach("a witness holds contradicting checkpoints");
        if ((rewritten && other->role() != Role::kForges) ||
            (standing.reset.contains(other->key()) && other->role() == Role::kHonest)) {
          site_.oracle.Fail("a witness accuses no honest node", other->key().Hex());
        }
      }
    }
  }

  void CheckLastAudit() {
    const size_t term = site_.terms.size() - 1;
    const history::AuditReport report = CheckAudit(site_, {.term = term});
    for (NodeIndex i{0}; i.value < report.logs.size(); ++i.value) {
      if (site_.member(term, i).role() != Role::kForges && !report.logs[i.value].witnessed) {
        site_.oracle.Fail(kWitnessed, Concat("the audit denies it for member ", i.value));
      }
    }
    CheckRewriteByAll(site_, term, report.to_save);
  }

  // The hub forgets a node's last bulletin, and the node's clock goes back. Then the logs grow.
  void CheckClockBehindHub(int hub) {
    Machine& machine = site_.machine(AnyId());
    machine.Crash(1'000);
    machine.SetClockBack(600'000);
    site_.machine(hub).Crash(1'000);
    site_.RunFor(5'000);
    site_.machine(hub).Ask(0);
    site_.last_bulletin_ms = site_.scheduler.now_ms();
    if (Settle()) CheckWitnesses();
  }

  Site site_;
  Random draw_;
  std::optional<int> hub_;
  std::map<size_t, history::Book> saved_;  // by term
  std::map<size_t, std::vector<history::Stock>> stocks_;
};

}  // namespace

Result RunHistory(uint64_t seed, std::optional<int> n, std::ostream* text) {
  HistoryRun run(seed, text);
  run.DrawAll(n);
  return run.Run();
}

Result RunHistoryWithEachCrash(uint64_t seed, std::ostream* text) {
  HistoryRun calm(seed, text);
  calm.DrawShort(std::nullopt);
  Result all = calm.Run();
  for (uint64_t at = 0; at < 2 * calm.writes() && all.violations.empty(); ++at) {
    if (text != nullptr) *text << "\nwith a crash at write " << at / 2 << "\n";
    HistoryRun run(seed, text);
    run.DrawShort(at);
    const Result one = run.Run();
    all.violations = one.violations;
    all.rounds += one.rounds;
    all.steps += one.steps;
    for (const auto& [branch, count] : one.reached) all.reached[branch] += count;
  }
  return all;
}

const std::vector<std::string>& HistoryBranches() {
  static const std::vector<std::string> branches = {
      "a bulletin is forwarded",
      "a crash after a write",
      "a crash before a write",
      "a full disk refuses a write of the history",
      "a log does not extend its saved checkpoint",
      "a log is pruned",
      "a new origin is signed",
      "a node has two seats",
      "a roster is retired",
      "a round of the second roster is certified",
      "a witness holds contradicting checkpoints",
      "all operators reset",
      "all operators rewrite",
      "an audit finds a reset",
      "an audit finds a rewritten log",
      "an audit finds different verdicts",
      "an audit passes discarded proofs",
      "an audit reads only n - f logs",
  };
  return branches;
}

}  // namespace decentd::sim
