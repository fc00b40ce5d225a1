#include "node/membership/roster_changes.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "node/base/log/log.h"
#include "node/base/text/text.h"
#include "node/config/card.h"
#include "node/config/roster_file.h"
#include "node/config/roster_line.h"
#include "node/config/roster_plan.h"
#include "node/config/roster_words.h"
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

const ServedRoster* FindServed(const std::vector<ServedRoster>& served, const Roster& roster) {
  const auto found = std::ranges::find(served, roster.cluster_id(),
                                       [](const auto& one) { return one.roster.cluster_id(); });
  return found == served.end() ? nullptr : &*found;
}

}  // namespace

RosterChanges::RosterChanges(const ChangingNode& node, const Roster& configured)
    : node_(node), self_(node.identity.public_key()), seats_(node.seats), exchange_(node) {
  // The file shows that the node has switched before the restart.
  if (HasApproved(self_, seats_.present(), configured)) seats_.Switch();
  exchange_.Resume();
}

absl::StatusOr<RosterStatus> RosterChanges::Adopt(const Roster& roster) {
  std::lock_guard lock(mutex_);
  // As at a start with this roster, a closing one makes room.
  if (const std::vector<ServedRoster> served = seats_.View();
      served.size() == 2 && served[0].closing && served[1].roster.epoch() < roster.epoch() &&
      roster.FindKey(self_) && served[0].status.awaited_open == 0) {
    const absl::Status retired = seats_.Retire(/*now=*/true, /*anyway=*/true).status();
    if (!retired.ok()) return retired;
  }
  absl::StatusOr<RosterStatus> adopted = seats_.Adopt(roster);
  if (adopted.ok()) exchange_.Announce(roster);
  return adopted;
}

NoticePtr RosterChanges::About(NoticeKind kind, const PublicKey& author, const Roster& base) const {
  NoticePtr notice = node_.notices.Find({kind, author, base.cluster_id()});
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
                        .warnings = NewcomerWarnings(base, next, seats_.Standing().early_switchers),
                        .approvals_needed = base.quorum(),
                        .removes_this_node = !next.FindKey(self_)};
  for (const RosterNode& node : base.nodes()) {
    const NoticePtr proposal = About(NoticeKind::kProposal, node.key, base);
    if (proposal && proposal->roster->cluster_id() == next.cluster_id()) {
      report.proposers.push_back(node.name);
    }
    if (HasApproved(node.key, base, next)) report.approvals.push_back(node.name);
  }
  ReportProgress(base, next, report);
  return report;
}

void RosterChanges::ReportProgress(const Roster& base, const Roster& next,
                                   RosterProposal& report) const {
  report.members_needed = next.needed_voters();
  const std::vector<ServedRoster> served = seats_.View();
  const ServedRoster *of_base = FindServed(served, base), *of_next = FindServed(served, next);
  // A notice alone never adopts a roster, because a stolen key can sign one.
  report.approved =
      HasApproved(self_, base, next) && (report.removes_this_node || of_next != nullptr);
  if (of_base == nullptr) return;  // retired in this moment
  std::vector<std::string> missing;
  for (const RosterNode& node : next.nodes()) {
    if (of_next != nullptr && Reaches(*of_next, node.key)) continue;
    // The link of an approving member follows soon. Only the new roster's seat sees a new member.
    const bool is_expected = base.FindKey(node.key)
                                 ? HasApproved(node.key, base, next) && Reaches(*of_base, node.key)
                                 : of_next == nullptr;
    if (!is_expected) missing.push_back(node.name);
  }
  if (std::ssize(missing) > next.f()) report.missing_members = std::move(missing);
  if (!HasQuorum(of_base->status)) report.refusal = RefusalBecauseOf(report);
  if (of_next == nullptr || of_next == of_base) return;
  const Transition change = TransitionOf(*of_base, *of_next);
  report.needs_retire =
      HasQuorum(of_next->status) && !HasQuorum(of_base->status) && !change.IsAccepted();
  // Its advice is `roster retire`, which must not skip the quorum.
  if (report.approved && change.IsAccepted()) report.awaited_members = change.AwaitedNewcomers();
}

// A question would pay a model, and then wait for members that have retired the roster.
std::string RosterChanges::RefusalBecauseOf(const RosterProposal& proposal) const {
  const bool follows = proposal.approved && !proposal.removes_this_node;
  if (follows || !proposal.HasQuorum()) return "";
  // Its approval would not help, and the missing quorum names the remedy.
  if (seats_.Standing().Outdates(proposal)) return "";
  if (proposal.removes_this_node) return RemovalInWords(proposal);
  return Concat("the council has moved to epoch ", proposal.epoch,
                "; to follow, run 'decentctl roster approve ", proposal.id, "'");
}

Transition RosterChanges::TransitionOf(const ServedRoster& old, const ServedRoster& next) const {
  Transition change{old, next};
  for (NodeIndex member{0}; member.value < old.roster.n(); ++member.value) {
    const PublicKey& key = old.roster.node(member).key;
    if (HasApproved(key, old.roster, next.roster)) change.approved.Add(member);
    if (node_.notices.Find({NoticeKind::kSwitched, key, next.roster.cluster_id()})) {
      change.switched.Add(member);
    }
  }
  return change;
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
               "; repeat the command, or put this roster into ", node_.roster_file));
  }
  absl::StatusOr<Roster> next = StorableRoster(line);
  if (next.ok()) next = Following(present, *next);
  if (!next.ok()) return next.status();
  const absl::Status status =
      exchange_.Publish(NoticeKind::kProposal, present.cluster_id(), EncodeRosterLine(*next));
  if (!status.ok()) return status;
  node_.logger.info("proposed {}", Named(*next));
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
      "this node has no proposal with this id; 'decentctl status' lists the proposals, and you "
      "need "
      "all eight groups of the id. If the node "
      "has no link to the proposer, run 'decentctl join' with the line that 'roster propose' has "
      "printed. If the others have already switched, use the line of their 'decentctl roster "
      "line'");
}

absl::Status RosterChanges::CheckFirstOfEpoch(const Roster& next, const Roster& present) const {
  // The first quorum of an epoch is its only one, so the other members may follow it.
  const bool has_won = Report(present, next).HasQuorum();
  std::vector<Roster> chosen;
  for (const SeatRecord& record : seats_.Records()) chosen.push_back(record.roster);
  if (const NoticePtr own = About(NoticeKind::kApproval, self_, present)) {
    chosen.push_back(*own->roster);
  }
  for (const Roster& one : chosen) {
    if (one.epoch() < next.epoch() || one.cluster_id() == next.cluster_id()) continue;
    if (one.epoch() == next.epoch() && has_won) continue;
    return absl::FailedPreconditionError(
        Concat("this node has already approved ", RosterCode(one.cluster_id()), " for epoch ",
               one.epoch(), ". If that roster finds no quorum, propose the change with --epoch ",
               one.epoch() + uint64_t{1}));
  }
  return absl::OkStatus();
}

// A node serves at most two rosters. Active ones of `roster adopt` are left to the operator.
absl::Status RosterChanges::MakeRoom(const Roster& next, const Roster& present) {
  const std::vector<ServedRoster> served = seats_.View();
  if (served.size() < 2 || served[1].roster.cluster_id() == next.cluster_id()) {
    return absl::OkStatus();
  }
  const bool hands_over = HasApproved(self_, served[0].roster, served[1].roster);
  if (!hands_over && !served[0].closing) return absl::OkStatus();
  if (served[0].roster.cluster_id() == present.cluster_id()) return seats_.AbandonNewest();
  // A handover would wait for a quorum that may have moved on. Without one, as after a restored
  // backup, the roster would be closing for its longest_lifetime.
  if (served[0].status.awaited_open == 0 && (!hands_over || !HasQuorum(served[1].status))) {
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
  const absl::StatusOr<Roster> named = Lookup(id_or_line, present);
  if (!named.ok()) return named.status();
  if (named->cluster_id() == present.cluster_id()) {
    RosterProposal done = Report(present, present);
    done.approved = true;
    done.approvals_needed = 0;
    return done;
  }
  const absl::StatusOr<Roster> next = Following(present, *named);
  if (!next.ok()) return next.status();
  if (absl::Status first = CheckFirstOfEpoch(*next, present); !first.ok()) return first;
  if (absl::Status room = MakeRoom(*next, present); !room.ok()) return room;
  const bool needs_seat = next->FindKey(self_) && FindServed(seats_.View(), *next) == nullptr;
  const absl::Status fits = needs_seat ? CheckRoomFor(seats_.Records(), *next) : absl::OkStatus();
  if (!fits.ok()) return fits;
  // After a crash, a seat without its notice would look like one of `roster adopt`, and block each
  // later approval. A notice without its seat only needs this command again.
  const absl::Status published =
      exchange_.Publish(NoticeKind::kApproval, present.cluster_id(), EncodeRosterLine(*next));
  if (!published.ok()) return published;
  if (needs_seat) {
    if (absl::Status adopted = seats_.Adopt(*next).status(); !adopted.ok()) return adopted;
  }
  node_.logger.info("approved {}", Named(*next));
  Step();
  return Report(present, *next);
}

absl::Status RosterChanges::SetAddresses(const std::vector<std::string>& addresses) {
  std::lock_guard lock(mutex_);
  const Roster present = seats_.present();
  RosterNode node = present.node(*present.FindKey(self_));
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
  const int64_t now = seats_.Clock().monotonic_ms;
  if (now >= next_attempt_ms_) Advance(now);
  exchange_.Step(now);
  const std::vector<RosterProposal> proposals = Proposals();
  const auto refusing = std::ranges::find_if(
      proposals, [](const RosterProposal& one) { return !one.refusal.empty(); });
  seats_.RejectQuestions(refusing == proposals.end()
                             ? absl::OkStatus()
                             : absl::FailedPreconditionError(refusing->refusal));
  ReportWaiting(proposals);
}

void RosterChanges::ReportWaiting(const std::vector<RosterProposal>& proposals) {
  std::set<std::string> waiting;
  for (const RosterProposal& one : proposals) {
    if (one.approved || one.HasRemovedThisNode()) continue;
    waiting.insert(one.id);
    if (waiting_.contains(one.id)) continue;
    // A member that keeps changing its proposal uses only its own share of the log.
    const std::string member = one.proposers.empty() ? "" : one.proposers.front();
    Log(node_.logger, spdlog::level::warn, {"proposal", member, ""},
        Concat("the proposal ", one.id, " for epoch ", one.epoch,
               " waits for this node's operator; 'decentctl status' shows its changes"));
  }
  waiting_ = std::move(waiting);
  waiting_count_ = waiting_.size();
}

void RosterChanges::Advance(int64_t monotonic_ms) {
  const std::vector<ServedRoster> served = seats_.View();
  if (served.size() < 2 || !HasApproved(self_, served[0].roster, served[1].roster)) {
    handover_ = {};
    return;
  }
  const Transition change = TransitionOf(served[0], served[1]);
  const Roster &old = change.old.roster, &next = change.next.roster;
  absl::Status status;
  if (change.old.closing && change.old.status.awaited_open == 0 &&
      !change.switched.Has(*old.FindKey(self_))) {
    status = exchange_.Publish(NoticeKind::kSwitched, next.cluster_id(), "");
  }
  const bool has_switched = seats_.present().cluster_id() == next.cluster_id();
  const Handover::Step step = handover_.Next(change, has_switched, monotonic_ms);
  if (step == Handover::Step::kSwitch) {
    seats_.Switch();
  } else if (step != Handover::Step::kWait) {
    status = seats_.Retire(/*now=*/step == Handover::Step::kEnd, /*anyway=*/true).status();
  }
  if (status.ok()) return;
  node_.logger.warn("cannot retire {}: {}", Named(old), MessageOf(status));
  next_attempt_ms_ = monotonic_ms + kRetryHandoverMs;
}

}  // namespace decentd
