// The status of a replica and of its open rounds, for people.
#include <algorithm>
#include <string>
#include <utility>

#include "node/runtime/replica.h"
#include "node/runtime/database/texts.h"
#include "node/runtime/sync/paths.h"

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
  status->awaited_open =
      std::ranges::count_if(rounds_, [this](const auto& one) { return IsAwaited(one.second); });
  for (const auto& [id, open] : rounds_) {
    if (!IsAwaited(open)) continue;
    const int64_t phases_ms =
        int64_t{open.round.set(Phase::kAnswer).hard_ms()} + open.round.set(Phase::kSheet).hard_ms();
    status->awaited_phases_ms = std::max(status->awaited_phases_ms, phases_ms);
  }
  status->awaited_ended = awaited_ended_;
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
    member.over_budget = node == self_ ? SpentLimit() : health.over_budget;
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

std::optional<RoundSummary> Replica::OpenSummary(const RoundId& id, Now now) const {
  const auto it = rounds_.find(id);
  if (it == rounds_.end()) return std::nullopt;
  const Round& round = it->second.round;
  RoundSummary summary;
  summary.id = id;
  summary.cluster_id = roster_.cluster_id();
  summary.epoch = roster_.epoch();
  summary.state = RoundSummary::State::kRunning;
  summary.started_unix_ms = it->second.started_unix_ms;
  summary.question = QuestionForLists(*round.query());
  summary.sponsor = SponsorName(it->second);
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
  const int reachable = Present(now).Size();
  const int needed = roster_.n() - roster_.f();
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
