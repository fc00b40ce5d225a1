// The status of a replica and of its open rounds, for people.
#include <algorithm>
#include <string>
#include <utility>

#include "node/runtime/replica.h"
#include "node/proof/facts.h"
#include "node/runtime/database/texts.h"
#include "node/runtime/gossip/paths.h"
#include "node/runtime/verdict_words.h"
#include "node/spending/spending.h"
#include "node/base/text/text.h"

namespace decentd {

std::string Replica::NotVotingBecause(Now now) const {
  if (!halted_.empty()) return halted_;
  if (archive_.watermark() <= now.unix_ms) return "";
  return "its memory was lost: until " + TimeText(archive_.watermark()) +
         " it does not vote in rounds that may have been open before";
}

Health Replica::OwnHealth(Now now) const {
  std::string because = NotVotingBecause(now);
  if (because.empty()) return {};
  return {halted_.empty() ? archive_.watermark() : INT64_MAX, std::move(because)};
}

NodeSet Replica::Present(Now now) const {
  NodeSet present;
  reachability_.Reachable(now.monotonic_ms).ForEach([&](NodeIndex node) {
    const Health health = node == self_ ? OwnHealth(now) : health_.Of(node);
    if (health.not_voting_because.empty()) present.Add(node);
  });
  return present;
}

void Replica::FillStatus(Now now, NodeStatus* status) const {
  const RosterNode& self = roster_.node(self_);
  status->name = self.name;
  status->index = self_;
  status->cluster_id = roster_.cluster_id();
  status->epoch = roster_.epoch();
  status->n = roster_.n();
  status->f = roster_.f();
  status->quorum = roster_.quorum();
  const NodeSet reachable = Present(now);
  status->reachable = reachable.Size();
  status->not_voting_because = NotVotingBecause(now);
  status->voting = status->not_voting_because.empty();
  status->no_quorum = WhyNoQuorum(now);
  status->linking = now.monotonic_ms < members_linking_until_ms_;
  status->rounds_open = rounds_.size();
  status->awaited_open = std::ranges::count_if(
      rounds_, [this](const auto& one) { return funder_.IsAwaited(one.second.funding); });
  for (const auto& [id, open] : rounds_) {
    if (!funder_.IsAwaited(open.funding)) continue;
    const int64_t phases_ms =
        int64_t{open.round.set(Phase::kAnswer).hard_ms()} + open.round.set(Phase::kSheet).hard_ms();
    status->awaited_phases_ms = std::max(status->awaited_phases_ms, phases_ms);
  }
  status->awaited_ended = awaited_ended_;
  status->consecutive_failures = failures_.rounds();
  status->consecutive_missed_answers = waiting_.SilentRounds(self_, Phase::kAnswer);
  status->consecutive_missed_sheets = waiting_.SilentRounds(self_, Phase::kSheet);
  status->rounds_stored = archive_.size();
  status->signatures_verified = verifier_.signatures_verified();
  status->evidence = evidence_.size();
  RosterStatus& roster = status->rosters.emplace_back();
  roster.cluster_id = roster_.cluster_id();
  roster.epoch = roster_.epoch();
  roster.n = roster_.n();
  roster.quorum = roster_.quorum();
  roster.rounds_open = rounds_.size();
  for (uint16_t i = 0; i < roster_.n(); ++i) {
    const NodeIndex node{i};
    (reachable.Has(node) ? roster.reached : roster.missing).push_back(roster_.node(node).name);
    MemberPace& member = status->members.emplace_back(waiting_.PaceOf(node));
    if (!reachable.Has(node)) member.patience_ms = 0;
    const Health health = node == self_ ? OwnHealth(now) : health_.Of(node);
    member.not_voting_because = health.not_voting_because;
    member.answer_error = health.errors.answer;
    member.judge_error = health.errors.judge;
    member.answer_cause = health.errors.answer_cause;
    member.judge_cause = health.errors.judge_cause;
    member.over_budget = node == self_ ? funder_.SpentLimit() : health.over_budget;
    const bool is_own_budget = node == self_ && options_.spending != nullptr;
    member.budget_notice = is_own_budget ? options_.spending->Notice() : health.budget_notice;
  }
  const auto names = [this](const NodeSet& nodes) {
    std::vector<std::string> all;
    nodes.ForEach([&](NodeIndex node) { all.push_back(roster_.node(node).name); });
    return all;
  };
  const Paths paths = FindPaths(reachability_, self_, now.monotonic_ms);
  for (const auto& [node, through] : paths.through) {
    status->paths.push_back({roster_.node(node).name, names(through)});
  }
  status->hubs = names(paths.hubs);
  const auto oldest = std::ranges::min_element(
      rounds_, {}, [](const auto& entry) { return entry.second.started_unix_ms; });
  if (oldest == rounds_.end()) return;
  status->oldest_open_unix_ms = oldest->second.started_unix_ms;
  status->waiting_for = OpenSummary(oldest->first, now)->waiting_for;
}

void Replica::ReportEnd(const OpenRound& open) {
  const Round& round = open.round;
  const std::string outcome = OutcomeOfEvents(open.events);
  const bool decided = outcome == OutcomeName(Outcome::kDecided);
  const bool cancelled = outcome == OutcomeName(Outcome::kCancelled);
  failures_.OnEnded(round, open.started_unix_ms, decided);
  if (options_.spending == nullptr) return;  // the simulator's nodes have no operator
  const std::string sponsor = funder_.SponsorName(open.funding);
  std::string line = Concat(ShortName(round.id()), " has ended, ",
                            sponsor.empty() ? "no known sponsor" : "sponsor " + sponsor, ": ",
                            outcome);
  // Otherwise, the node has not seen the round's end, but fetched its proof or given up.
  if (round.outcome()) {
    const int64_t tenths = std::max<int64_t>(0, now_.unix_ms - open.started_unix_ms) / 100;
    Append(line, " after ", tenths / 10, ".", tenths % 10, " s");
  }
  if (!cancelled) line += DescribeMissingMembers(round);
  if (round.outcome()) {
    line += VerdictForLog(roster_, *round.outcome(),
                          round.verdict() ? round.agreed_answers() : SlotSet(), open.disposition);
  }
  // Without a cause, the log omits no line.
  out_.Then(action::Report{!decided && !cancelled, "", std::move(line), round.id(),
                           open.funding.named()});
  ReportSilentModel(Phase::kAnswer);
  ReportSilentModel(Phase::kSheet);
}

// The end of each round cancels the call of such a model, so the call has no error.
void Replica::ReportSilentModel(Phase phase) {
  constexpr uint64_t kSilentRounds = 5;  // as in the alert DecentdModelSilent
  const uint64_t rounds = waiting_.SilentRounds(self_, phase);
  const bool silent = rounds >= kSilentRounds;
  if (std::exchange(reported_silent_[static_cast<size_t>(phase)], silent) || !silent) return;
  const char* model = phase == Phase::kAnswer ? "answer" : "judge";
  out_.Then(action::Report{true, Concat(model, " model silent"),
                           Concat("the ", model, " model has not replied in time for ", rounds,
                                  " rounds; test it with 'decentctl doctor --deep'"),
                           std::nullopt, std::nullopt});
}

std::optional<RoundSummary> Replica::OpenSummary(const RoundId& id, Now now) const {
  const auto it = rounds_.find(id);
  if (it == rounds_.end()) return std::nullopt;
  const Round& round = it->second.round;
  RoundSummary summary;
  summary.id = id;
  summary.cluster_id = roster_.cluster_id();
  summary.epoch = roster_.epoch();
  summary.local = roster_.only_voter().has_value();
  summary.state = RoundSummary::State::kRunning;
  summary.started_unix_ms = it->second.started_unix_ms;
  summary.question = QuestionForLists(*round.query());
  summary.sponsor = funder_.SponsorName(it->second.funding);
  summary.asker = round.query()->client_key;
  summary.cancelled = round.cancellation().has_value();
  summary.expired = !HasBegun(round) && round.query()->expiry_unix_ms <= now.unix_ms;
  summary.stranded = it->second.stranded;
  summary.obstacle = it->second.obstacle;
  const auto usable = [&](Phase phase) {
    int count = 0;
    round.set(phase).panel().ForEach([&](NodeIndex author) {
      const Verified<Propose>* payload = round.set(phase).broadcast(author)->payload();
      count += payload != nullptr && (*payload)->usable();
    });
    return count;
  };
  summary.answers = usable(Phase::kAnswer);
  summary.sheets = usable(Phase::kSheet);
  summary.workers = round.roster().panel(Phase::kAnswer);
  summary.evaluators = round.roster().panel(Phase::kSheet);
  summary.waiting_for = round.WaitingFor();
  const SetAgreement& sheets = round.set(Phase::kSheet);
  summary.disputed = waiting_.IsDisputed(id) && sheets.closed() == Closed::kNone &&
                     !sheets.Missing().Empty();
  if (summary.disputed) {
    std::vector<std::string> judges;
    sheets.Missing().ForEach([&](NodeIndex one) { judges.push_back(ModelAndName(roster_.node(one))); });
    summary.waiting_for = "sheets of " + decentd::Join(judges, ", ") +
                          ", because the other judges disagree";
  }
  const int reachable = Present(now).Size();
  const int needed = roster_.needed_voters();
  if (reachable < needed) {
    summary.waiting_for = "no quorum: " + std::to_string(reachable) + " of " +
                          std::to_string(roster_.n()) + " nodes reachable, " +
                          std::to_string(needed) + " needed";
  }
  return summary;
}

std::vector<RoundSummary> Replica::OpenSummaries(Now now) const {
  std::vector<RoundSummary> summaries;
  for (const auto& [id, open] : rounds_) summaries.push_back(*OpenSummary(id, now));
  std::ranges::sort(summaries, [](const RoundSummary& a, const RoundSummary& b) {
    return std::pair(b.started_unix_ms, b.id) < std::pair(a.started_unix_ms, a.id);
  });
  return summaries;
}

}  // namespace decentd
