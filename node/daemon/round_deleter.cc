#include "node/daemon/round_deleter.h"

#include <algorithm>
#include <chrono>
#include <string>

#include "node/base/text/text.h"
#include "node/core/bytes.h"
#include "node/runtime/database/keys.h"
#include "node/runtime/database/texts.h"

namespace decentd {
namespace {

// A client deletes the rounds of a conversation one by one.
constexpr std::chrono::seconds kPauseBeforePurge{3}, kPauseAfterFailedPurge{60};
// A purge rewrites the whole database, so it gets at most a fifth of the time.
constexpr int kPausesPerPurge = 4;

WriteBatch NoteOfDeletion(const std::vector<RoundToDelete>& rounds) {
  ByteWriter out;
  for (const RoundToDelete& one : rounds) {
    out.Raw(one.cluster_id.View());
    out.Raw(one.round.digest.View());
    out.I64(one.expiry_unix_ms);
    out.U8(one.local ? 1 : 0);
  }
  WriteBatch writes;
  writes.Put(std::string(keys::kDeleting), out.bytes());
  return writes;
}

std::vector<RoundToDelete> RoundsInNote(std::string_view note) {
  std::vector<RoundToDelete> rounds;
  for (ByteReader in(note); in.ok() && !in.AtEnd();) {
    rounds.push_back(
        {in.ReadDigest(), {in.ReadDigest()}, static_cast<int64_t>(in.U64()), in.U8() != 0});
  }
  return rounds;
}

}  // namespace

RoundDeleter::RoundDeleter(DiskStore& store, Seats& seats, members::Record& record,
                           spdlog::logger& logger)
    : store_(store), seats_(seats), record_(record), logger_(logger) {
  Resume();
  thread_ = std::jthread([this] { Run(stop_.get_token()); });
}

void RoundDeleter::Resume() {
  const absl::StatusOr<std::string> note = store_.Get(keys::kDeleting);
  if (!note.ok()) return;
  const absl::Status status = seats_.Delete(RoundsInNote(*note));
  if (status.ok()) {
    ++removals_;
  } else {
    logger_.warn("cannot complete a deletion, so repeat it: {}", MessageOf(status));
  }
}

absl::Status RoundDeleter::Remove(const std::vector<RoundToDelete>& rounds) {
  for (const RoundToDelete& one : rounds) {
    if (!seats_.MustEndFirst(one)) continue;
    return absl::FailedPreconditionError(
        Concat(ShortName(one.round), " is still open, and the other operators count a node that ",
               "leaves it as faulty; cancel it, or wait until it has ended"));
  }
  const std::lock_guard lock(mutex_);
  absl::Status status = store_.WriteSynced(NoteOfDeletion(rounds));
  if (status.ok()) status = seats_.Delete(rounds);
  if (!status.ok()) return status;
  for (const RoundToDelete& one : rounds) logger_.info("deleted {}", ShortName(one.round));
  ++removals_;
  removed_.notify_one();
  return status;
}

absl::Status RoundDeleter::PurgeUnlessDone(bool is_forced) {
  const std::lock_guard purging(purging_);
  std::unique_lock lock(mutex_);
  const uint64_t covered = removals_;
  if (covered == purged_ && !is_forced) return absl::OkStatus();
  lock.unlock();
  absl::Status status = record_.RemoveOrphans();
  if (status.ok()) status = store_.Purge(stop_.get_token());
  if (!status.ok()) return status;
  lock.lock();
  purged_ = covered;
  WriteBatch writes;
  if (purged_ == removals_) writes.Delete(std::string(keys::kDeleting));
  return store_.WriteSynced(writes);
}

void RoundDeleter::Run(const std::stop_token& stop) {
  using Clock = std::chrono::steady_clock;
  Clock::duration pause = kPauseBeforePurge;
  std::unique_lock lock(mutex_);
  while (removed_.wait(lock, stop, [&] { return purged_ != removals_; })) {
    removed_.wait_for(lock, stop, pause, [] { return false; });
    if (stop.stop_requested()) return;
    lock.unlock();
    const Clock::time_point start = Clock::now();
    const absl::Status status = PurgeUnlessDone(/*is_forced=*/false);
    pause = std::max<Clock::duration>(status.ok() ? kPauseBeforePurge : kPauseAfterFailedPurge,
                                      kPausesPerPurge * (Clock::now() - start));
    if (!status.ok() && !stop.stop_requested()) {
      logger_.warn("deleted text is still in the database's files, will retry: {}",
                   MessageOf(status));
    }
    lock.lock();
  }
}

}  // namespace decentd
