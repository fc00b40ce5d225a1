#include "tests/sim/history/audits.h"

#include <algorithm>
#include <deque>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "node/base/text/text.h"

namespace decentd::sim {
namespace {

using history::AuditedLog;
using history::AuditedRound;
using history::AuditReport;
using history::Leaf;

constexpr char kAccused[] = "an audit accuses no honest node";
constexpr char kComplete[] = "each certified round is in the audit of any n - f logs";
constexpr char kSaved[] = "an audit with saved checkpoints detects each later rewrite";

history::AuditOptions OptionsOf(Site& site, size_t term, const history::Book& saved) {
  history::AuditOptions options;
  for (const auto& one : site.terms) options.rosters.push_back(one->cluster.roster());
  std::swap(options.rosters[0], options.rosters[term]);
  options.nonce = std::to_string(site.random.Next());
  options.saved = saved;
  options.scheme = &site.terms[term]->cluster.scheme();
  return options;
}

std::vector<Leaf> RoundsIn(const LogOracle::Leaves& leaves, uint64_t from) {
  std::vector<Leaf> rounds;
  for (size_t i = from; i < leaves.size(); ++i) {
    Leaf leaf = Leaf::Decode(leaves[i]).value();
    if (leaf.type == Leaf::Type::kRound) rounds.push_back(std::move(leaf));
  }
  return rounds;
}

void CheckAccusations(Site& site, size_t term, const AuditReport& report) {
  NodeSet forgers;
  for (NodeIndex i{0}; i.value < report.logs.size(); ++i.value) {
    const AuditedLog& log = report.logs[i.value];
    const Machine::Role role = site.member(term, i).role();
    if (role == Machine::Role::kForges) forgers.Add(i);
    if (log.rewritten) site.oracle.Reach("an audit finds a rewritten log");
    if (log.reset) site.oracle.Reach("an audit finds a reset");
    if ((log.rewritten && role != Machine::Role::kForges) ||
        ((log.reset || log.reset_since) && role == Machine::Role::kHonest)) {
      site.oracle.Fail(kAccused, Concat("member ", i.value, log.rewritten ? " rewrote" : " reset"));
    }
  }
  // No node here deletes a proof, except by retention.
  for (const AuditedRound& round : report.missing) {
    site.oracle.Fail(kAccused, "it misses the proof of round " + round.round.Hex());
  }
  if (report.lost_since_saved)
    site.oracle.Fail(kAccused, "the saved retention explains too little");
  std::map<RoundId, int> honest_verdicts;
  for (const AuditedRound& round : report.disputed) {
    site.oracle.Reach("an audit finds different verdicts");
    if (!forgers.ContainsAll(round.logs) && ++honest_verdicts[round.round] > 1) {
      site.oracle.Fail(kAccused, "honest logs differ about round " + round.round.Hex());
    }
  }
}

// The report only counts the confirmed rounds, so this compares the numbers.
void CheckUnion(Site& site, const AuditReport& report) {
  std::map<Digest, Leaf> all;
  for (const AuditedLog& log : report.logs) {
    if (!log.read) continue;
    for (const Leaf& leaf : RoundsIn(site.oracle.LeavesOf(log.head), log.skipped)) {
      all[leaf.Id()] = leaf;
    }
  }
  if (report.rounds + report.unconfirmed.size() != all.size()) {
    site.oracle.Fail(kComplete, Concat("the logs have ", all.size(), " rounds, the report has ",
                                       report.rounds, " and ", report.unconfirmed.size()));
  }
  const auto lies = std::ranges::count_if(
      all, [](const auto& one) { return one.second.verdict.starts_with("lie "); });
  if (std::cmp_less(report.unconfirmed.size(), lies)) {
    site.oracle.Fail("an audit confirms no invented round", Concat(lies, " are invented"));
  }
  if (report.discarded > 0) site.oracle.Reach("an audit passes discarded proofs");
}

// Pruned leaves count, if the setting explains them.
void CheckCertified(Site& site, const AuditPlan& plan, std::set<RoundId> certified,
                    const AuditReport& report) {
  for (NodeIndex i{0}; i.value < report.logs.size(); ++i.value) {
    const Machine& member = site.member(plan.term, i);
    if (member.role() != Machine::Role::kHonest || plan.left_out.Has(i)) continue;
    const AuditedLog& log = report.logs[i.value];
    if (!log.read) return;  // the node is down, or its disk is full
    const uint64_t kept = site.oracle.LogOf(member.key()).size() - log.skipped;
    if (log.skipped > 0 && (site.plan.max_leaves == 0 || kept < site.plan.max_leaves)) {
      site.oracle.Fail(kComplete, Concat("it skips ", log.skipped, " leaves of ", Named(log.head)));
    }
    for (const Leaf& leaf : RoundsIn(site.oracle.LeavesOf(log.head), 0))
      certified.erase(leaf.round);
  }
  if (!plan.left_out.Empty()) site.oracle.Reach("an audit reads only n - f logs");
  for (const RoundId& round : certified) {
    site.oracle.Fail(kComplete, "no honest log has round " + round.Hex());
  }
}

void CheckSaved(Site& site, const history::Book& saved, const AuditReport& report) {
  for (const AuditedLog& log : report.logs) {
    if (!log.source || !report.errors[*log.source].ok()) continue;
    for (const history::Note* note : saved.Of(log.head.origin.owner)) {
      if (site.oracle.Extends(log.head, note->checkpoint)) continue;
      site.oracle.Reach("a log does not extend its saved checkpoint");
      if (report.Tampered() && (log.rewritten || log.reset_since)) continue;
      site.oracle.Fail(kSaved, Named(log.head) + " passes after " + Named(note->checkpoint));
    }
  }
}

}  // namespace

AuditReport CheckAudit(Site& site, const AuditPlan& plan) {
  history::AuditOptions options = OptionsOf(site, plan.term, plan.saved);
  options.stocks = plan.stocks;
  options.all_proofs = site.random.Chance(200);
  for (NodeIndex i{0}; i.value < options.rosters[0].n(); ++i.value) {
    if (plan.left_out.Has(i)) continue;
    options.sources.emplace_back([&site, &plan, i](const std::string& path) {
      if (plan.slow) site.RunFor(site.random.Between(0, 200));
      return site.member(plan.term, i).Reply(path);
    });
  }
  const std::set<RoundId> certified = site.terms[plan.term]->certified;
  AuditReport report = history::Audit(options);
  CheckAccusations(site, plan.term, report);
  CheckUnion(site, report);
  CheckCertified(site, plan, certified, report);
  CheckSaved(site, plan.saved, report);
  return report;
}

void CheckRewriteByAll(Site& site, size_t term, const history::Book& saved) {
  const std::set<RoundId>& certified = site.terms[term]->certified;
  if (certified.empty()) return;
  const RoundId unwelcome = *certified.begin();
  const bool new_origins = site.random.Chance(300);
  history::AuditOptions options = OptionsOf(site, term, saved);
  std::deque<FalseLog> logs;
  for (NodeIndex i{0}; i.value < options.rosters[0].n(); ++i.value) {
    const Machine& member = site.member(term, i);
    const std::optional<Historian::Standing> standing = member.standing();
    if (!standing) continue;
    std::vector<Leaf> leaves;
    std::set<RoundId> skipped = {unwelcome};  // a round that was pruned while open has two leaves
    for (const std::string& bytes : site.oracle.LeavesOf(standing->checkpoint)) {
      const Leaf leaf = Leaf::Decode(bytes).value();
      if (skipped.insert(leaf.round).second) leaves.push_back(leaf);
    }
    // The new log is shorter than the saved one, as long, or longer.
    for (int added = site.random.Index(3); added > 0; --added) {
      leaves.push_back({.type = Leaf::Type::kRoster, .round = {Sha256(std::to_string(added))}});
    }
    const auto began = static_cast<int64_t>(standing->checkpoint.origin.began_unix_ms);
    FalseLog& log = logs.emplace_back(member.identity(), member.binding(),
                                      began + (new_origins ? 1 : 0), leaves, site.oracle);
    options.sources.emplace_back([&log](const std::string& path) { return log.Get(path); });
  }
  const AuditReport report = history::Audit(options);
  CheckSaved(site, saved, report);
  if (!report.Tampered()) site.oracle.Fail(kSaved, "all operators deleted " + unwelcome.Hex());
  site.oracle.Reach(new_origins ? "all operators reset" : "all operators rewrite");
}

}  // namespace decentd::sim
