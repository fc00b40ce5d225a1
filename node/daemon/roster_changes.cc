#include "node/daemon/roster_changes.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "node/base/log/log.h"
#include "node/base/text/text.h"
#include "node/config/card.h"
#include "node/config/roster_file.h"
#include "node/config/roster_line.h"
#include "node/config/roster_plan.h"
#include "node/council/roster_standing.h"

namespace decentd {
namespace {

// One approval cannot use up the epochs.
constexpr uint32_t kMaxEpochStep = 1'000;
constexpr int64_t kRetryHandoverMs = 30'000;

// The addresses are outside the code that operators compare. A proposal therefore sets only those
// of new keys.
absl::StatusOr<Roster> Following(const Roster& base, const Roster& next) {
  if (next.epoch() <= base.epoch() || next.epoch() - base.epoch() > kMaxEpochStep) {
    return InvalidArgument("the epoch ", next.epoch(), " must be 1 to ", kMaxEpochStep,
                           " above the present epoch ", base.epoch());
  }
  if (absl::Status kept = CheckKeepsVersion(base, next); !kept.ok()) return kept;
  std::vector<RosterNode> nodes = next.nodes();
  for (RosterNode& node : nodes) {
    if (const auto known = base.FindKey(node.key)) node.addresses = base.node(*known).addresses;
  }
  return MakeRoster(next.epoch(), std::move(nodes), next.parameters());
}

// A linked node that does not vote, as after a restored backup, still takes part in a change.
bool HasQuorum(const NodeStatus& status) {
  const auto silent = std::ranges::count_if(
      status.members, [](const MemberPace& one) { return !one.not_voting_because.empty(); });
  return status.reachable + silent >= status.n - status.f;
}

bool SeatReaches(const NodeStatus& seat, const std::string& name) {
  return std::ranges::count(seat.rosters.front().reached, name) > 0;
}

}  // namespace

RosterChanges::RosterChanges(const SeatEnvironment& environment, Seats& seats,
                             const Roster& configured)
    : environment_(environment),
      self_(environment.identity.public_key()),
      seats_(seats),
      exchange_(environment, seats) {
  // The file shows that the node has switched before the restart.
  if (HasApproved(self_, seats.present(), configured)) seats.Switch();
  exchange_.Resume();
}

absl::StatusOr<RosterStatus> RosterChanges::Adopt(const Roster& roster) {
  std::lock_guard lock(mutex_);
  // As at a start with this roster, a closing one makes room.
  if (const std::vector<Seats::Served> served = seats_.Serving();
      served.size() == 2 && served[0].closing && served[1].roster.epoch() < roster.epoch() &&
      roster.FindKey(self_) && served[0].seat->Status().awaited_open == 0) {
    const absl::Status retired = seats_.Retire(/*now=*/true, /*anyway=*/true).status();
    if (!retired.ok()) return retired;
  }
  absl::StatusOr<RosterStatus> adopted = seats_.Adopt(roster);
  if (adopted.ok()) exchange_.Announce(roster);
  return adopted;
}

NoticePtr RosterChanges::About(NoticeKind kind, const PublicKey& author, const Roster& base) const {
  NoticePtr notice = environment_.notices->Find({kind, author, base.cluster_id()});
  return notice && notice->roster ? notice : nullptr;
}

bool RosterChanges::HasApproved(const PublicKey& member, const Roster& base,
                                const Roster& next) const {
  const NoticePtr approval = About(NoticeKind::kApproval, member, base);
  return approval && approval->roster->cluster_id() == next.cluster_id();
}

RosterProposal RosterChanges::Report(const Roster& base, const Roster& next) const {
  RosterProposal report{.id = RosterCode(next.cluster_id()),
                        .epoch = next.epoch(),
                        .line = EncodeRosterLine(next),
                        .changes = RosterDifferences(base, next),
                        .approvals_needed = base.quorum(),
                        .approved = HasApproved(self_, base, next),
                        .removes_this_node = !next.FindKey(self_)};
  for (const RosterNode& node : base.nodes()) {
    const NoticePtr proposal = About(NoticeKind::kProposal, node.key, base);
    if (proposal && proposal->roster->cluster_id() == next.cluster_id()) {
      report.proposers.push_back(node.name);
    }
    if (HasApproved(node.key, base, next)) report.approvals.push_back(node.name);
  }
  ReportObstacles(base, next, report);
  return report;
}

void RosterChanges::ReportObstacles(const Roster& base, const Roster& next,
                                    RosterProposal& report) const {
  report.members_needed = next.n() - next.f();
  std::optional<NodeStatus> of_base, of_next;
  for (const Seats::Served& one : seats_.Serving()) {
    if (one.roster.cluster_id() == base.cluster_id()) of_base = one.seat->Status();
    if (one.roster.cluster_id() == next.cluster_id()) of_next = one.seat->Status();
  }
  if (!of_base) return;  // retired in this moment
  std::vector<std::string> missing;
  for (const RosterNode& node : next.nodes()) {
    if (of_next && SeatReaches(*of_next, node.name)) continue;
    // The link of an approving member follows soon. Only the new roster's seat sees a new member.
    const std::optional<NodeIndex> known = base.FindKey(node.key);
    const bool is_expected =
        known ? HasApproved(node.key, base, next) && SeatReaches(*of_base, base.node(*known).name)
              : !of_next;
    if (!is_expected) missing.push_back(node.name);
  }
  if (std::ssize(missing) > next.f()) report.missing_members = std::move(missing);
  report.needs_retire = of_next && HasQuorum(*of_next) && !HasQuorum(*of_base) &&
                        CountSupporters(base, next, *of_next) < base.quorum();
}

int RosterChanges::CountSupporters(const Roster& old, const Roster& next,
                                   const NodeStatus& of_next) const {
  return static_cast<int>(std::ranges::count_if(old.nodes(), [&](const RosterNode& node) {
    const std::optional<NodeIndex> stays = next.FindKey(node.key);
    const bool serves = stays && (SeatReaches(of_next, next.node(*stays).name) ||
                                  !of_next.members[stays->value].not_voting_because.empty());
    return serves || HasApproved(node.key, old, next);
  }));
}

std::vector<RosterProposal> RosterChanges::Proposals() const {
  const Roster present = seats_.present();
  std::vector<RosterProposal> proposals;
  // If the copies differ in a newcomer's address, the own approval counts, and then a proposal.
  std::vector<NoticePtr> notices = {About(NoticeKind::kApproval, self_, present)};
  for (const NoticeKind kind : {NoticeKind::kProposal, NoticeKind::kApproval}) {
    for (const RosterNode& node : present.nodes())
      notices.push_back(About(kind, node.key, present));
  }
  for (const NoticePtr& notice : notices) {
    if (!notice || std::ranges::count(proposals, RosterCode(notice->roster->cluster_id()),
                                      &RosterProposal::id) > 0) {
      continue;
    }
    const absl::StatusOr<Roster> next = Following(present, *notice->roster);
    if (next.ok()) proposals.push_back(Report(present, *next));
  }
  return proposals;
}

absl::StatusOr<RosterProposal> RosterChanges::Propose(const std::string& line,
                                                      const std::string& base) {
  std::lock_guard lock(mutex_);
  Step();
  const Roster present = seats_.present();
  if (!IsRosterCode(base, present.cluster_id())) {
    return absl::FailedPreconditionError(
        Concat("the proposal changes another roster than the node's ", Named(present),
               "; repeat the command, or put this roster into ", environment_.config.roster));
  }
  absl::StatusOr<Roster> next = StorableRoster(line);
  if (next.ok()) next = Following(present, *next);
  if (!next.ok()) return next.status();
  const absl::Status status =
      exchange_.Publish(NoticeKind::kProposal, present.cluster_id(), EncodeRosterLine(*next));
  if (!status.ok()) return status;
  environment_.logger->info("proposed {}", Named(*next));
  Step();
  return Report(present, *next);
}

absl::Status RosterChanges::Withdraw() {
  std::lock_guard lock(mutex_);
  const Roster present = seats_.present();
  if (!About(NoticeKind::kProposal, self_, present)) {
    return absl::FailedPreconditionError("this node has no proposal");
  }
  const absl::Status status = exchange_.Publish(NoticeKind::kProposal, present.cluster_id(), "");
  Step();
  return status;
}

absl::StatusOr<Roster> RosterChanges::Lookup(const std::string& id_or_line,
                                             const Roster& present) const {
  if (id_or_line.starts_with(kRosterLineStart)) return StorableRoster(id_or_line);
  if (IsRosterCode(id_or_line, present.cluster_id())) return present;
  for (const RosterProposal& proposal : Proposals()) {
    absl::StatusOr<Roster> roster = ParseRosterLine(proposal.line);
    if (roster.ok() && IsRosterCode(id_or_line, roster->cluster_id())) return roster;
  }
  return absl::NotFoundError(
      "this node has no proposal with this id; 'decentctl status' lists the proposals. If the node "
      "has no link to the proposer, run 'decentctl join' with the line that 'roster propose' has "
      "printed. If the others have already switched, use the line of their 'decentctl roster "
      "line'");
}

absl::Status RosterChanges::CheckFirstOfEpoch(const Roster& next, const Roster& present) const {
  // The first quorum of an epoch is its only one, so the other members may follow it.
  const bool has_won =
      std::cmp_greater_equal(Report(present, next).approvals.size(), present.quorum());
  std::vector<RosterStatus> chosen = seats_.Status().rosters;
  if (const NoticePtr own = About(NoticeKind::kApproval, self_, present)) {
    chosen.emplace_back().epoch = own->roster->epoch();
    chosen.back().cluster_id = own->roster->cluster_id();
  }
  for (const RosterStatus& one : chosen) {
    if (one.epoch < next.epoch() || one.cluster_id == next.cluster_id()) continue;
    if (one.epoch == next.epoch() && has_won) continue;
    return absl::FailedPreconditionError(
        Concat("this node has already approved ", RosterCode(one.cluster_id), " for epoch ",
               one.epoch, ". If that roster finds no quorum, propose the change with --epoch ",
               one.epoch + uint64_t{1}));
  }
  return absl::OkStatus();
}

// A node serves at most two rosters. Active ones of `roster adopt` are left to the operator.
absl::Status RosterChanges::MakeRoom(const Roster& next, const Roster& present) {
  const std::vector<Seats::Served> served = seats_.Serving();
  if (served.size() < 2 || served[1].roster.cluster_id() == next.cluster_id()) {
    return absl::OkStatus();
  }
  const bool hands_over = HasApproved(self_, served[0].roster, served[1].roster);
  if (!hands_over && !served[0].closing) return absl::OkStatus();
  if (served[0].roster.cluster_id() == present.cluster_id()) return seats_.AbandonNewest();
  // A handover would wait for a quorum that may have moved on. Without one, as after a restored
  // backup, the roster would be closing for its longest_lifetime.
  if (served[0].seat->Status().awaited_open == 0 &&
      (!hands_over || !HasQuorum(served[1].seat->Status()))) {
    return seats_.Retire(/*now=*/true, /*anyway=*/true).status();
  }
  return absl::ResourceExhaustedError(
      Concat("the previous change has not finished, because ", Named(served[0].roster),
             " waits for rounds or members; repeat the command later, or run 'decentctl roster "
             "retire --now --anyway'"));
}

absl::StatusOr<RosterProposal> RosterChanges::Approve(const std::string& id_or_line) {
  std::lock_guard lock(mutex_);
  Step();
  const Roster present = seats_.present();
  absl::StatusOr<Roster> next = Lookup(id_or_line, present);
  if (next.ok() && next->cluster_id() == present.cluster_id()) {
    RosterProposal done = Report(present, present);
    done.approved = true;
    done.approvals_needed = 0;
    return done;
  }
  if (next.ok()) next = Following(present, *next);
  absl::Status status = next.status();
  if (status.ok()) status = CheckFirstOfEpoch(*next, present);
  if (status.ok()) status = MakeRoom(*next, present);
  // The seat comes first. A notice alone never adopts a roster, because a stolen key can sign one.
  if (status.ok() && next->FindKey(self_) &&
      seats_.Serving().back().roster.cluster_id() != next->cluster_id()) {
    status = seats_.Adopt(*next).status();
  }
  if (status.ok()) {
    status =
        exchange_.Publish(NoticeKind::kApproval, present.cluster_id(), EncodeRosterLine(*next));
  }
  if (!status.ok()) return status;
  environment_.logger->info("approved {}", Named(*next));
  Step();
  return Report(present, *next);
}

absl::Status RosterChanges::SetAddresses(const std::vector<std::string>& addresses) {
  std::lock_guard lock(mutex_);
  RosterNode node;
  node.name = environment_.config.name;
  node.addresses = addresses;
  absl::Status status = CheckNodeFields(node);
  if (status.ok()) status = exchange_.MoveSelf(addresses);
  Step();
  return status;
}

void RosterChanges::Maintain() {
  std::lock_guard lock(mutex_);
  Step();
}

void RosterChanges::Step() {
  const int64_t now = Driver::Clock().monotonic_ms;
  if (now >= next_attempt_ms_) Advance(now);
  exchange_.Step(now);
  seats_.RejectQuestions(CheckNotLeftBehind());
  ReportWaiting();
}

void RosterChanges::ReportWaiting() {
  std::set<std::string> waiting;
  for (const RosterProposal& one : Proposals()) {
    if (one.approved) continue;
    waiting.insert(one.id);
    if (waiting_.contains(one.id)) continue;
    // A member that keeps changing its proposal uses only its own share of the log.
    const std::string member = one.proposers.empty() ? "" : one.proposers.front();
    Log(*environment_.logger, spdlog::level::warn, {"proposal", member, ""},
        Concat("the proposal ", one.id, " for epoch ", one.epoch,
               " waits for this node's operator; 'decentctl status' shows its changes"));
  }
  waiting_ = std::move(waiting);
  waiting_count_ = waiting_.size();
}

// A question would pay a model, and then wait for members that have retired the roster.
absl::Status RosterChanges::CheckNotLeftBehind() const {
  for (const RosterProposal& one : Proposals()) {
    const bool follows = one.approved && !one.removes_this_node;
    if (follows || std::cmp_less(one.approvals.size(), one.approvals_needed) ||
        HasQuorum(seats_.Status())) {
      continue;
    }
    // Its approval would not help, and the missing quorum names the remedy.
    if (RosterStandingOf(seats_.Status(), seats_.Peers()).Outdates(one)) continue;
    return absl::FailedPreconditionError(
        one.removes_this_node
            ? Concat("the council has removed this node in epoch ", one.epoch, "; ask a member")
            : Concat("the council has moved to epoch ", one.epoch,
                     "; to follow, run 'decentctl roster approve ", one.id, "'"));
  }
  return absl::OkStatus();
}

void RosterChanges::Advance(int64_t monotonic_ms) {
  const std::vector<Seats::Served> served = seats_.Serving();
  if (served.size() < 2 || !HasApproved(self_, served[0].roster, served[1].roster)) {
    handover_ = {};
    return;
  }
  const Roster &old = served[0].roster, &next = served[1].roster;
  const NodeStatus of_old = served[0].seat->Status();
  const NodeStatus of_next = served[1].seat->Status();
  const auto has_switched = [&](const PublicKey& member) {
    return environment_.notices->Find({NoticeKind::kSwitched, member, next.cluster_id()}) !=
           nullptr;
  };
  Handover::Facts facts{.switched = seats_.present().cluster_id() == next.cluster_id(),
                        .closing = served[0].closing,
                        .new_has_quorum = HasQuorum(of_next),
                        .old_has_quorum = HasQuorum(of_old),
                        .all_switched = true,
                        .open_rounds = of_old.awaited_open,
                        .ended_rounds = of_old.awaited_ended};
  // Two quorums of the old roster share an honest member, so an epoch has only one roster.
  const int supporters = CountSupporters(old, next, of_next);
  int voters = of_next.reachable;
  for (const RosterNode& node : old.nodes()) {
    const std::optional<NodeIndex> stays = next.FindKey(node.key);
    const bool reached = stays && SeatReaches(of_next, next.node(*stays).name);
    // A new link has not yet carried the node's report.
    if (reached && !of_old.members[old.FindKey(node.key)->value].not_voting_because.empty())
      --voters;
    if (stays && !has_switched(node.key)) facts.all_switched = false;
  }
  // A council that can decide does not move to a roster that cannot.
  facts.accepted = supporters >= old.quorum() &&
                   (voters >= of_next.n - of_next.f || of_old.reachable < of_old.n - of_old.f);

  absl::Status status;
  if (facts.closing && facts.open_rounds == 0 && !has_switched(self_)) {
    status = exchange_.Publish(NoticeKind::kSwitched, next.cluster_id(), "");
  }
  const Handover::Step step = handover_.Next(facts, monotonic_ms);
  if (step == Handover::Step::kSwitch) {
    seats_.Switch();
  } else if (step != Handover::Step::kWait) {
    status = seats_.Retire(/*now=*/step == Handover::Step::kEnd, /*anyway=*/true).status();
  }
  if (status.ok()) return;
  environment_.logger->warn("cannot retire {}: {}", Named(old), MessageOf(status));
  next_attempt_ms_ = monotonic_ms + kRetryHandoverMs;
}

}  // namespace decentd
