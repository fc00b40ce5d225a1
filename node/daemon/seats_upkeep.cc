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

std::string Named(const Roster& roster) {
  return "roster " + roster.cluster_id().Hex().substr(0, 12) + " (epoch " +
         std::to_string(roster.epoch()) + ")";
}

// Abandons the open rounds durably before the roster is retired. After a crash or a full disk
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

void Seats::Maintain() {
  std::lock_guard changing(changing_);
  confirmed_unix_ms_ = Present()->seat->TimeOfPeers().value_or(confirmed_unix_ms_);
  Now now = Driver::Clock();
  now.confirmed_unix_ms = confirmed_unix_ms_;
  for (const AdoptedPtr& one : served()) {
    for (const Shelf& shelf : one->shelves) shelf.driver->ConfirmTime(confirmed_unix_ms_);
    if (one->record.state != SeatRecord::State::kClosing) continue;
    // Until then, another node can have an open round for this roster.
    const auto lifetime =
        static_cast<int64_t>(one->record.roster.parameters().longest_lifetime_ms);
    // Such a round then needs both phases, whose deadlines its query can extend.
    const NodeStatus seat = one->seat->Status();
    const int64_t end = one->record.since_unix_ms + lifetime + seat.awaited_phases_ms;
    if ((seat.rounds_open == 0 ? now.unix_ms : now.ForDeletions()) < end) continue;
    if (absl::Status ended = End(one, "this node has retired the round's roster"); !ended.ok()) {
      environment_.logger->warn("cannot retire {}: {}", Named(one->record.roster),
                                std::string(ended.message()));
    }
  }
  if (now.monotonic_ms < next_retain_ms_ || confirmed_unix_ms_ == 0) return;
  next_retain_ms_ = now.monotonic_ms + kRetainEveryMs;
  for (const ShelfPtr& one : shelves()) {
    if (one->kept) RetainKept(*one, now.ForDeletions());
  }
}

// Served rosters delete their old rounds themselves.
void Seats::RetainKept(Shelf& kept, int64_t now_unix_ms) {
  WriteBatch writes;
  absl::StatusOr<Archive> archive = Archive::Open(kept.store);
  absl::Status status = archive.status();
  if (archive.ok()) {
    archive->Retain(RetentionOf(environment_.config, kept.roster), now_unix_ms, &writes);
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
  for (const AdoptedPtr& one : served()) one->seat->Stop();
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
