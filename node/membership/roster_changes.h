// Changes of the roster over the links: proposals, approvals, the move to the approved roster, and
// new addresses (docs/internals/adr/0010-roster-change.md). Only the operator adopts a roster.
#pragma once

#include <atomic>
#include <cstdint>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "node/council/roster_proposal.h"
#include "node/membership/handover.h"
#include "node/membership/notice_exchange.h"

namespace decentd {

// Thread-safe. The functions of the operator are those of OperatorActions.
class RosterChanges {
 public:
  // `configured` is the roster file's content.
  RosterChanges(const ChangingNode& node, const Roster& configured);

  absl::StatusOr<RosterStatus> Adopt(const Roster& roster);
  absl::StatusOr<RosterProposal> Propose(const std::string& line, const std::string& base);
  absl::Status Withdraw();
  absl::StatusOr<RosterProposal> Approve(const std::string& id_or_line);
  absl::Status SetAddresses(const std::vector<std::string>& addresses);
  // Does not wait for the disk.
  std::vector<RosterProposal> Proposals() const;
  // The number of those that this node's operator has not approved.
  size_t waiting_proposals() const { return waiting_count_; }

  // Call it every second.
  void Maintain();

 private:
  void Step();
  void ReportWaiting(const std::vector<RosterProposal>& proposals);
  void Advance(int64_t monotonic_ms);
  absl::StatusOr<Roster> Lookup(const std::string& id_or_line, const Roster& present) const;
  absl::Status CheckFirstOfEpoch(const Roster& next, const Roster& present) const;
  absl::Status MakeRoom(const Roster& next, const Roster& present);
  // The notice of a member about a roster that follows `base`, or null.
  NoticePtr About(NoticeKind kind, const PublicKey& author, const Roster& base) const;
  bool HasApproved(const PublicKey& member, const Roster& base, const Roster& next) const;
  RosterProposal Report(const Roster& base, const Roster& next) const;
  void ReportProgress(const Roster& base, const Roster& next, RosterProposal& report) const;
  std::string RefusalBecauseOf(const RosterProposal& proposal) const;
  Transition TransitionOf(const ServedRoster& old, const ServedRoster& next) const;

  const ChangingNode node_;
  const PublicKey& self_;
  Seating& seats_;
  std::mutex mutex_;
  NoticeExchange exchange_;
  Handover handover_;
  int64_t next_attempt_ms_ = 0;
  std::set<std::string> waiting_;  // the ids of the logged proposals
  std::atomic<size_t> waiting_count_ = 0;
};

}  // namespace decentd
