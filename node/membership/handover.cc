#include "node/membership/handover.h"

#include <algorithm>
#include <utility>

#include "node/core/check.h"

namespace decentd {
namespace {

bool ReportsNoVotes(const ServedRoster& served, const PublicKey& member) {
  const std::optional<NodeIndex> index = served.roster.FindKey(member);
  return index && !served.status.members[index->value].not_voting_because.empty();
}

bool CanDecide(const NodeStatus& status) { return status.reachable >= status.n - status.f; }

// A new link has not yet carried a node's report that it does not vote, but its old link has.
bool NewRosterCanDecide(const Transition& change) {
  const auto voters = std::ranges::count_if(change.next.roster.nodes(), [&](const RosterNode& one) {
    return Reaches(change.next, one.key) && !ReportsNoVotes(change.old, one.key);
  });
  return voters >= change.next.roster.needed_voters();
}

// Whether the new roster, without its absent members, withstands as many stops as the weaker of
// both rosters. Witnesses replace neither answers nor sheets, so each panel counts too.
bool KeepsTolerance(const Roster& old, const Roster& next, const NodeSet& absent) {
  const auto panel_keeps_it = [&](Phase phase) {
    const int missing = next.panel_size(phase) - (next.panel(phase) - absent).Size();
    const int spare = next.panel_faulty(phase) - missing;
    return spare >= std::min(old.panel_faulty(phase), next.panel_faulty(phase));
  };
  return next.f() - absent.Size() >= std::min(old.f(), next.f()) &&
         panel_keeps_it(Phase::kAnswer) && panel_keeps_it(Phase::kSheet);
}

bool AllHaveSwitched(const Transition& change) {
  const Roster& old = change.old.roster;
  return (change.switched | RemovedMembers(old, change.next.roster)).Size() == old.n();
}

}  // namespace

bool HasQuorum(const NodeStatus& status) {
  const auto silent = std::ranges::count_if(
      status.members, [](const MemberPace& one) { return !one.not_voting_because.empty(); });
  return status.reachable + silent >= status.n - status.f;
}

bool Reaches(const ServedRoster& served, const PublicKey& member) {
  const std::optional<NodeIndex> index = served.roster.FindKey(member);
  const std::vector<std::string>& reached = served.status.rosters.front().reached;
  return index && std::ranges::count(reached, served.roster.node(*index).name) > 0;
}

bool Transition::IsAccepted() const {
  NodeSet supporters = approved;
  for (NodeIndex member{0}; member.value < old.roster.n(); ++member.value) {
    const PublicKey& key = old.roster.node(member).key;
    if (Reaches(next, key) || ReportsNoVotes(next, key)) supporters.Add(member);
  }
  return supporters.Size() >= old.roster.quorum();
}

std::vector<std::string> Transition::AwaitedNewcomers() const {
  if (!RemovedMembers(old.roster, next.roster).Empty()) return {};
  // An honest member has stopped waiting, and the old roster is about to lose its quorum.
  if (switched.Size() > old.roster.f()) return {};
  NodeSet absent;
  std::vector<std::string> newcomers;
  for (NodeIndex member{0}; member.value < next.roster.n(); ++member.value) {
    const RosterNode& node = next.roster.node(member);
    if (Reaches(next, node.key)) continue;
    absent.Add(member);
    if (!old.roster.FindKey(node.key)) newcomers.push_back(node.name);
  }
  if (KeepsTolerance(old.roster, next.roster, absent)) return {};
  return newcomers;
}

Handover::Step Handover::Next(const Transition& change, bool has_switched, int64_t now) {
  Require(change.old.roster.epoch() < change.next.roster.epoch(), "a change raises the epoch");
  const bool awaits_newcomers = AwaitsNewcomers(change, now);
  if (has_switched) return AfterSwitch(change, awaits_newcomers, now);
  switched_ms_.reset();
  if (!change.IsAccepted() || !HasQuorum(change.next.status)) return Step::kWait;
  // A council that can decide does not move to a roster that cannot.
  if (CanDecide(change.old.status) && !NewRosterCanDecide(change)) return Step::kWait;
  return awaits_newcomers ? Step::kWait : Step::kSwitch;
}

bool Handover::AwaitsNewcomers(const Transition& change, int64_t now) {
  if (CanDecide(change.old.status) || !HasQuorum(change.next.status)) {
    only_new_decides_since_ms_.reset();
  } else if (!only_new_decides_since_ms_) {
    only_new_decides_since_ms_ = now;
  }
  const bool old_is_lost = now - only_new_decides_since_ms_.value_or(now) >= kLinkingMs;
  return !old_is_lost && !change.AwaitedNewcomers().empty();
}

Handover::Step Handover::AfterSwitch(const Transition& change, bool awaits_newcomers, int64_t now) {
  const NodeStatus& old = change.old.status;
  if (!switched_ms_) switched_ms_ = last_round_ms_ = last_quorum_ms_ = now;
  const bool finished_one = std::exchange(ended_rounds_, old.awaited_ended) != old.awaited_ended;
  // Without the new quorum, this node can be the one that is cut off, and can miss old rounds.
  const bool is_cut_off = !HasQuorum(change.next.status);
  if (finished_one || old.awaited_open > 0 || is_cut_off) last_round_ms_ = now;
  if (HasQuorum(old) || is_cut_off) last_quorum_ms_ = now;
  const int64_t quiet = now - last_round_ms_;
  if (!change.old.closing) {
    return quiet >= kQuietMs || now - *switched_ms_ >= kMaxActiveMs ? Step::kClose : Step::kWait;
  }
  // The members that still wait need this node for the old roster's rounds.
  if (awaits_newcomers) return Step::kWait;
  const bool ends = quiet >= (AllHaveSwitched(change) ? kQuietMs : kPatienceMs) ||
                    now - last_quorum_ms_ >= kPatienceMs;
  return ends ? Step::kEnd : Step::kWait;
}

}  // namespace decentd
