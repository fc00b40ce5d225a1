#include "node/daemon/fetched_proofs.h"

#include <algorithm>
#include <utility>

#include "node/base/mutex_lock.h"
#include "node/core/check.h"
#include "node/runtime/database/archive.h"
#include "node/runtime/database/seat_table.h"
#include "storage/keyspace.h"

namespace decentd {

absl::StatusOr<std::vector<SeatRecord>> FetchedProofs::ReadSeats() {
  const MutexLock lock(mutex_);
  if (absl::Status status = RenewSeats(); !status.ok()) return status;
  return stored_seats_;
}

FetchedProofs::Need FetchedProofs::Begin(const PublicKey& peer, const RoundId& round, Turn turn,
                                         std::stop_source superseded) {
  const MutexLock lock(mutex_);
  if (!Lacks(round)) return Need::kNone;
  const auto has_round = [&](const auto& entry) { return entry.second.round == round; };
  if (turn == Turn::kOnlyAlone && std::ranges::any_of(transfers_, has_round)) {
    return Need::kPostponed;
  }
  const bool is_first = transfers_.emplace(peer, Transfer{round, std::move(superseded)}).second;
  Require(is_first, "two transfers from one peer");
  return Need::kFetch;
}

void FetchedProofs::End(const PublicKey& peer) {
  const MutexLock lock(mutex_);
  transfers_.erase(peer);
}

bool FetchedProofs::Add(const Roster& roster, CheckedBundle proof) {
  const MutexLock lock(mutex_);
  if (!Lacks(proof.round)) return false;
  for (auto& [peer, transfer] : transfers_) {
    if (transfer.round == proof.round) transfer.superseded.request_stop();
  }
  unstored_rounds_.insert(proof.round);
  unstored_bytes_ += proof.bytes.size();
  const auto place = unstored_.try_emplace(roster.cluster_id(), OfRoster{roster}).first;
  place->second.proofs.push_back(std::move(proof));
  return true;
}

size_t FetchedProofs::unstored_bytes() const {
  const MutexLock lock(mutex_);
  return unstored_bytes_;
}

// Keeps the lock, so a step never returns before another step has stored its proofs.
absl::Status FetchedProofs::StoreAll() {
  const MutexLock lock(mutex_);
  unstored_rounds_.clear();
  unstored_bytes_ = 0;
  for (auto& [cluster_id, one] : std::exchange(unstored_, {})) {
    absl::Status status = seats_.Import(one.roster, std::move(one.proofs));
    if (!status.ok()) return status;
  }
  return RenewSeats();  // an import can add a roster
}

// Only saves a transfer. The archive decides again when it stores the round.
bool FetchedProofs::Lacks(const RoundId& round) const {
  if (unstored_rounds_.contains(round)) return false;
  return std::ranges::none_of(stored_seats_, [&](const SeatRecord& seat) {
    const Keyspace keyspace(store_, seat.keyspace);
    return archive::ReadSummary(keyspace, round).ok() ||
           archive::ReadTombstone(keyspace, round).value_or(Tombstone::kNone) ==
               Tombstone::kDiscarded;
  });
}

absl::Status FetchedProofs::RenewSeats() {
  absl::StatusOr<std::vector<SeatRecord>> stored = seat_table::Read(store_);
  if (!stored.ok()) return stored.status();
  stored_seats_ = *std::move(stored);
  return absl::OkStatus();
}

}  // namespace decentd
