// The rosters of one node, as a change sees and moves them (SPEC.md, "Changing the roster"). The
// daemon and the simulator each have their own seats, and share all decisions about them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "node/core/roster.h"
#include "node/council/council.h"
#include "node/council/roster_standing.h"
#include "node/runtime/database/seat_table.h"
#include "node/runtime/now.h"

namespace decentd {

// A roster whose seat runs, at one moment. Invariant: the roster has this node.
struct ServedRoster {
  Roster roster;  // with its newest addresses
  bool closing = false;
  NodeStatus status{};  // without local rounds, because these need no roster's seat
};

// Invariant: it serves one or two rosters, and the newest one is active.
class Seating {
 public:
  virtual ~Seating() = default;

  virtual Now Clock() const = 0;
  virtual std::vector<SeatRecord> Records() const = 0;  // by epoch, also the retired ones
  virtual std::vector<ServedRoster> View() const = 0;   // oldest first
  // New questions use it by default.
  virtual Roster present() const = 0;
  virtual RosterStanding Standing() = 0;

  // Serves the roster permanently, in addition to the present one. For an adopted roster, only
  // updates its addresses. FAILED_PRECONDITION if the roster cannot be adopted.
  virtual absl::StatusOr<RosterStatus> Adopt(const Roster& roster) = 0;
  // Makes the newer of two rosters the present one, and puts it into the roster file. The older one
  // still accepts questions.
  virtual void Switch() = 0;
  // Replaces the roster file, and stops accepting questions for the oldest served roster. With
  // `now`, abandons the council's open rounds immediately. Else IsPastClosingEnd ends it.
  // FAILED_PRECONDITION if no newer roster is served, or if too few nodes serve the newer one and
  // `anyway` is false.
  virtual absl::StatusOr<RosterStatus> Retire(bool now, bool anyway) = 0;
  // Retires the newer of two rosters, and abandons the council's open rounds.
  virtual absl::Status AbandonNewest() = 0;
  // New questions to the council get this error, until it is OK again.
  virtual void RejectQuestions(absl::Status error) = 0;
  // A peer without a link, or with a full queue, misses the notice.
  virtual void SendNotice(const Roster& roster, NodeIndex peer, const std::string& bytes) = 0;
};

// "roster 5a0cde73b900 (epoch 2)".
std::string Named(const Roster& roster);

// The members of `old` whose keys `next` lacks.
NodeSet RemovedMembers(const Roster& old, const Roster& next);

// The oldest such roster is the present one. `switched_epoch`: that of the latest Switch.
bool MayBePresent(const SeatRecord& record, uint32_t switched_epoch);

// FAILED_PRECONDITION, with the next step, if a node with these Records cannot serve the roster
// too.
absl::Status CheckRoomFor(const std::vector<SeatRecord>& records, const Roster& roster);

// As Replica::Options::removed. No value unless the node has switched to a later roster before this
// start. `configured` is the content of the roster file.
std::optional<NodeSet> RemovedAtStart(const std::vector<SeatRecord>& records,
                                      const SeatRecord& record, const Roster& configured);

// Whether no node can have an open round of this closing roster any more. `status`: of its seat.
bool IsPastClosingEnd(const SeatRecord& closing, const NodeStatus& status, Now now);

}  // namespace decentd
