#include "node/membership/seating.h"

#include <algorithm>
#include <functional>

#include "node/base/text/text.h"
#include "node/config/roster_plan.h"
#include "node/core/check.h"

namespace decentd {
namespace {

const SeatRecord& NewestServed(const std::vector<SeatRecord>& records) {
  const auto newest =
      std::find_if(records.rbegin(), records.rend(), std::mem_fn(&SeatRecord::live));
  Require(newest != records.rend(), "a node serves a roster");
  return *newest;
}

}  // namespace

std::string Named(const Roster& roster) {
  return Concat("roster ", roster.cluster_id().Hex().substr(0, 12), " (epoch ", roster.epoch(),
                ")");
}

NodeSet RemovedMembers(const Roster& old, const Roster& next) {
  NodeSet removed;
  for (NodeIndex member{0}; member.value < old.n(); ++member.value) {
    if (!next.FindKey(old.node(member).key)) removed.Add(member);
  }
  return removed;
}

bool MayBePresent(const SeatRecord& record, uint32_t switched_epoch) {
  return record.state == SeatRecord::State::kActive && record.roster.epoch() >= switched_epoch;
}

absl::Status CheckRoomFor(const std::vector<SeatRecord>& records, const Roster& roster) {
  std::vector<std::string> served;
  for (const SeatRecord& one : records) {
    if (one.roster.cluster_id() == roster.cluster_id() && !one.live()) {
      return absl::FailedPreconditionError(Concat(
          Named(roster), " has been retired on this node; to use it again, raise its epoch"));
    }
  }
  for (const SeatRecord& one : records) {
    if (!one.live()) continue;
    if (one.roster.epoch() >= roster.epoch()) {
      return absl::FailedPreconditionError(
          Concat(Named(roster), " is not newer than ", Named(one.roster),
                 ", which this node serves; raise its epoch ('decentctl roster add' and "
                 "'remove' do this)"));
    }
    if (absl::Status kept = CheckKeepsVersion(one.roster, roster); !kept.ok()) return kept;
    served.push_back(Named(one.roster));
  }
  if (served.size() < 2) return absl::OkStatus();
  return absl::FailedPreconditionError(
      Concat("this node already serves two rosters, ", Join(served, " and "),
             "; retire the older one first (decentctl roster retire --now)"));
}

// The roster file shows a switch, and so does the state `closing` if the file is read-only.
std::optional<NodeSet> RemovedAtStart(const std::vector<SeatRecord>& records,
                                      const SeatRecord& record, const Roster& configured) {
  if (configured.epoch() > record.roster.epoch()) return RemovedMembers(record.roster, configured);
  if (record.state != SeatRecord::State::kClosing) return std::nullopt;
  return RemovedMembers(record.roster, NewestServed(records).roster);
}

bool IsPastClosingEnd(const SeatRecord& closing, const NodeStatus& status, Now now) {
  // Until then, another node can have an open round for this roster.
  const auto lifetime = static_cast<int64_t>(closing.roster.parameters().longest_lifetime_ms);
  // Such a round then needs both phases, whose deadlines its query can extend.
  const int64_t end = closing.since_unix_ms + lifetime + status.awaited_phases_ms;
  return (status.rounds_open == 0 ? now.unix_ms : now.ForDeletions()) >= end;
}

}  // namespace decentd
