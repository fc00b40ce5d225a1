// The background work of Seats: ends closing rosters, deletes old rounds, and stops voting in all
// seats.
#include <algorithm>
#include <utility>

#include "node/daemon/seats.h"
#include "node/runtime/database/archive.h"
#include "node/runtime/database/keys.h"

namespace decentd {
namespace {

constexpr int64_t kRetainEveryMs = 60 * 60 * 1000;

}  // namespace

// Abandons the council's open rounds durably before the roster is retired. After a crash or a full disk
// between the two steps, the roster is still closing.
absl::Status Seats::End(const AdoptedPtr& closing, const std::string& reason) {
  if (absl::Status status = Save(closing->record); !status.ok()) return status;
  closing->seat->End(reason);
  absl::Status saved = SetState(closing, SeatRecord::State::kRetired).status();
  if (!saved.ok()) return saved;
  environment_.logger->info("retired {}; its finished rounds stay readable",
                            Named(closing->record.roster));
  return absl::OkStatus();
}

// A twin has no peers, so it trusts this node's clock.
Now Seats::TimeFor(const Shelf& shelf) const {
  Now now = Driver::Clock();
  now.confirmed_unix_ms = shelf.roster.only_voter() ? now.unix_ms : confirmed_unix_ms_;
  return now;
}

void Seats::Maintain() {
  std::lock_guard changing(changing_);
  confirmed_unix_ms_ = Present()->seat->TimeOfPeers().value_or(confirmed_unix_ms_);
  for (const AdoptedPtr& one : all()) {
    if (one->twin && !one->seat) EndIdleTwin(one);
    if (one->record.state != SeatRecord::State::kClosing) continue;
    const NodeStatus seat = one->seat->council().Status();
    if (!IsPastClosingEnd(one->record, seat, TimeFor(one->council()))) continue;
    if (absl::Status ended = End(one, "this node has retired the round's roster"); !ended.ok()) {
      environment_.logger->warn("cannot retire {}: {}", Named(one->record.roster),
                                std::string(ended.message()));
    }
  }
  for (const ShelfPtr& one : shelves()) {
    const Now now = TimeFor(*one);
    if (one->kept) {
      RetainKept(*one, now);
    } else {
      one->driver->ConfirmTime(now.confirmed_unix_ms);
    }
  }
}

void Seats::EndIdleTwin(const AdoptedPtr& retired) {
  Driver& twin = retired->twin->driver();
  const NodeStatus status = twin.Status();
  if (status.rounds_open > 0 || status.mailbox_inputs > 0) return;
  twin.End("this node has retired the round's roster");
  Exchange(retired, std::make_shared<Adopted>(environment_, retired->record, nullptr, nullptr));
}

// Served rosters delete their old rounds themselves.
void Seats::RetainKept(Shelf& kept, Now now) {
  if (now.monotonic_ms < kept.next_retain_ms || now.confirmed_unix_ms == 0) return;
  kept.next_retain_ms = now.monotonic_ms + kRetainEveryMs;
  WriteBatch writes;
  absl::StatusOr<Archive> archive = Archive::Open(kept.store);
  absl::Status status = archive.status();
  if (archive.ok()) {
    archive->Retain(RetentionOf(environment_.config, kept.roster), now.ForDeletions(), &writes);
    if (!writes.empty()) status = environment_.store.WriteSynced(kept.store.InWhole(writes));
    if (status.ok()) kept.kept_rounds = archive->size();
  }
  if (!status.ok()) {
    environment_.logger->warn("cannot delete old rounds of {}: {}", Named(kept.roster),
                              std::string(status.message()));
  }
}

void Seats::Stop() {
  std::lock_guard changing(changing_);
  for (const AdoptedPtr& one : all()) {
    if (one->seat) one->seat->Stop();
    if (one->twin) one->twin->driver().Stop();
  }
}

// One seat has found statements of this key that are not in the database. This affects all seats.
void Seats::OnHalt(const Seat* found_by, const std::string& reason) {
  for (const AdoptedPtr& one : served()) {
    if (one->seat.get() != found_by) one->seat->council().Halt(reason);
  }
}

// Repeats a halt that did not reach all seats before the node stopped.
void Seats::SpreadHalts() {
  for (const AdoptedPtr& one : served()) {
    const absl::StatusOr<std::string> halted = one->council().store.Get(keys::kHalted);
    if (halted.ok()) OnHalt(one->seat.get(), *halted);
  }
}

}  // namespace decentd
