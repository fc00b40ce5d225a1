// The part of Seats that changes the stored rounds for an operator: their recovery
// (round_recovery.h), their deletion, and an immediate retention.
#include <algorithm>
#include <chrono>
#include <future>
#include <thread>
#include <utility>

#include "node/core/check.h"
#include "node/daemon/seats.h"
#include "node/runtime/database/keys.h"
#include "node/runtime/finished_round.h"

namespace decentd {
namespace {

// A driver waits indefinitely for a full disk.
constexpr std::chrono::seconds kImportStoredWithin{30};
constexpr std::chrono::seconds kClocksReportedWithin{5};

using Stored = std::function<void(const absl::Status&)>;

// `change` passes its argument to a driver.
absl::Status AwaitStored(const std::function<void(const Stored&)>& change) {
  const auto stored = std::make_shared<std::promise<absl::Status>>();
  std::future<absl::Status> result = stored->get_future();
  change([stored](const absl::Status& status) { stored->set_value(status); });
  if (result.wait_for(kImportStoredWithin) == std::future_status::ready) return result.get();
  return absl::UnavailableError("the node has not written to its database in time; check its disk");
}

}  // namespace

bool Seats::SendArchiveNotice(const PublicKey& member, const std::string& notice) const {
  if (!Present()->record.roster.FindKey(member)) return false;
  return std::ranges::any_of(served(), [&](const AdoptedPtr& one) {
    const std::optional<NodeIndex> peer = one->record.roster.FindKey(member);
    return peer && one->seat->SendNotice(*peer, notice);
  });
}

absl::StatusOr<Seats::AdoptedPtr> Seats::FindOrAddRetired(const Roster& roster) {
  for (const AdoptedPtr& one : all()) {
    if (one->record.roster.cluster_id() == roster.cluster_id()) return one;
  }
  const SeatRecord record{roster, NextKeyspace(), SeatRecord::State::kRetired,
                          Driver::Clock().unix_ms};
  if (absl::Status status = Save(record); !status.ok()) return status;
  auto added = std::make_shared<Adopted>(environment_, record, nullptr, nullptr);
  Add(added);
  return added;
}

absl::Status Seats::Import(const Roster& roster, std::vector<CheckedBundle> proofs) {
  const bool local = !proofs.empty() && proofs.front().query.local;
  for (const CheckedBundle& proof : proofs) {
    Require(proof.roster.cluster_id() == roster.cluster_id(), "a proof of another roster");
    Require(proof.roster.only_voter() == (local ? SelfIn(roster) : std::nullopt),
            "a proof of another shelf");
  }
  std::unique_lock changing(changing_);
  const absl::StatusOr<AdoptedPtr> found = FindOrAddRetired(roster);
  if (!found.ok()) return found.status();
  Shelf& shelf = local ? (*found)->shelves.back() : (*found)->council();
  return ImportInto(ShelfPtr(*found, &shelf), std::move(proofs), std::move(changing));
}

absl::Status Seats::ImportInto(const ShelfPtr& shelf, std::vector<CheckedBundle> proofs,
                               std::unique_lock<std::mutex> changing) {
  if (!shelf->kept) {
    changing.unlock();
    return AwaitStored([&](const Stored& done) { shelf->driver->Import(std::move(proofs), done); });
  }

  absl::StatusOr<Archive> archive = Archive::Open(shelf->store);
  if (!archive.ok()) return archive.status();
  const Now now = TimeFor(*shelf);
  WriteBatch writes;
  for (const CheckedBundle& proof : proofs) {
    if (!archive->Lacks(proof.round)) continue;
    StoreMissedRound(proof, now.unix_ms, *archive, writes);
    if (archive->IsNewest(proof.round))
      writes.Put(std::string(keys::kLastRound), proof.round.Hex());
  }
  if (const auto voter = shelf->roster.only_voter(); voter && !proofs.empty()) {
    writes.Put(std::string(keys::kVoter), keys::BigEndian(voter->value));
  }
  archive->Retain(RetentionOf(environment_.config, shelf->roster), now.ForDeletions(), &writes);
  absl::Status status = shelf->store.WriteSynced(writes);
  if (status.ok()) shelf->kept_rounds = archive->size();
  return status;
}

bool Seats::MustEndFirst(const RoundToDelete& round) const {
  return !round.local && std::ranges::any_of(served(), [&](const AdoptedPtr& one) {
    const absl::StatusOr<RoundSummary> summary = one->seat->council().GetRound(round.round);
    return summary.ok() && summary->state != RoundSummary::State::kUndecided &&
           summary->finished_unix_ms == 0 && own_nodes().IsShared(one->record.roster);
  });
}

absl::Status Seats::Delete(const std::vector<RoundToDelete>& rounds) {
  const std::lock_guard changing(changing_);
  for (const ShelfPtr& shelf : shelves()) {
    std::map<RoundId, int64_t> expiries;
    for (const RoundToDelete& one : rounds) {
      if (one.cluster_id == shelf->roster.cluster_id() &&
          one.local == shelf->roster.only_voter().has_value()) {
        expiries[one.round] = one.expiry_unix_ms;
      }
    }
    if (expiries.empty()) continue;
    if (absl::Status status = DeleteFrom(*shelf, expiries); !status.ok()) return status;
  }
  return absl::OkStatus();
}

absl::Status Seats::DeleteFrom(Shelf& shelf, const std::map<RoundId, int64_t>& expiries) {
  if (!shelf.kept) {
    return AwaitStored([&](const Stored& done) { shelf.driver->Delete(expiries, done); });
  }
  absl::StatusOr<Archive> archive = Archive::Open(shelf.store);
  if (!archive.ok()) return archive.status();
  WriteBatch writes;
  for (const auto& [round, expiry_unix_ms] : expiries)
    archive->Delete(round, expiry_unix_ms, &writes);
  absl::Status status = shelf.store.WriteSynced(writes);
  if (status.ok()) shelf.kept_rounds = archive->size();
  return status;
}

absl::StatusOr<uint64_t> Seats::ApplyRetention() {
  // The peers report their clocks shortly after their links have come up.
  const auto deadline = std::chrono::steady_clock::now() + kClocksReportedWithin;
  while (!Present()->seat->TimeOfPeers() && std::chrono::steady_clock::now() < deadline) {
    std::this_thread::sleep_for(std::chrono::milliseconds(50));
  }
  Maintain();
  bool lacks_time = false;
  uint64_t unexpired = 0;
  for (const ShelfPtr& one : shelves()) {
    const Roster& roster = one->roster;
    std::unique_lock changing(changing_);
    const Now now = TimeFor(*one);
    if (now.confirmed_unix_ms == 0) {
      lacks_time = true;
      continue;
    }
    // Each import ends with the retention.
    const absl::Status status = ImportInto(one, {}, std::move(changing));
    if (!status.ok()) return status;
    const absl::StatusOr<Archive> archive = Archive::Open(one->store);
    if (!archive.ok()) return archive.status();
    unexpired +=
        archive->UnexpiredExcess(RetentionOf(environment_.config, roster), now.ForDeletions());
  }
  if (!lacks_time) return unexpired;
  return absl::UnavailableError(
      "too few peers have confirmed the time, which all but local rounds need; repeat the command "
      "when they are connected");
}

}  // namespace decentd
