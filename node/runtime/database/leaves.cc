#include "node/runtime/database/leaves.h"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "node/codec/peer_codec.h"
#include "node/proof/bundle.h"
#include "node/runtime/database/archive.h"
#include "node/runtime/database/journal.h"
#include "node/runtime/database/keys.h"
#include "node/runtime/database/seat_table.h"
#include "storage/keyspace.h"

namespace decentd {
namespace {

using history::Leaf;

constexpr size_t kLeavesPerWrite = 4096, kRoundsPerCheck = 256;

// A round that is gone or damaged gets no leaf. `decentctl db check` reports the damage.
absl::Status AddStoredRound(const Store& seat, const RoundId& round, const history::Log& log,
                            std::vector<Leaf>& leaves) {
  const auto unless_unreadable = [](const absl::Status& status) {
    return absl::IsNotFound(status) || absl::IsDataLoss(status) ? absl::OkStatus() : status;
  };
  const auto summary = archive::ReadSummary(seat, round);
  if (!summary.ok()) return unless_unreadable(summary.status());
  const absl::StatusOr<bool> had = log.Had(round, summary->started_unix_ms());
  if (!had.ok() || *had) return had.status();
  const absl::StatusOr<std::string> bytes = archive::ReadBundle(seat, round);
  if (!bytes.ok()) return unless_unreadable(bytes.status());
  const absl::StatusOr<Bundle> bundle = DecodeBundle(*bytes);
  if (!bundle.ok() || bundle->decisions.empty()) return absl::OkStatus();
  const std::optional<Roster> roster = Roster::FromCanonicalBytes(bundle->roster);
  const std::optional<Decision> decision = DecodeDecision(bundle->decisions.front()->body);
  if (!roster || !decision) return absl::OkStatus();
  leaves.push_back({Leaf::Type::kRound, roster->cluster_id(), round, summary->finished_unix_ms(),
                    summary->expiry_unix_ms(), decision->verdict});
  return absl::OkStatus();
}

absl::Status AddStoredRounds(const Store& seat, const history::Log& log, std::string& cursor,
                             std::vector<Leaf>& leaves) {
  std::vector<std::string> found;
  absl::Status status = seat.Scan(cursor, PrefixEnd(keys::kByTime), false,
                                  [&](std::string_view key, std::string_view) {
                                    found.emplace_back(key);
                                    return found.size() < kRoundsPerCheck;
                                  });
  for (const std::string& key : found) {
    const std::optional<RoundId> round = keys::RoundOf(key.substr(std::min<size_t>(key.size(), 8)));
    if (round) status.Update(AddStoredRound(seat, *round, log, leaves));
  }
  cursor = found.size() < kRoundsPerCheck ? "" : found.back() + '\0';
  return status;
}

absl::StatusOr<int64_t> FinishedAt(const Store& seat, const RoundId& round) {
  const auto summary = archive::ReadSummary(seat, round);
  const absl::Status status =
      summary.ok() ? seat.Get(keys::OfRound(keys::kBundle, round)).status() : summary.status();
  if (status.ok()) return std::max<int64_t>(summary->finished_unix_ms(), 1);
  if (!absl::IsNotFound(status) && !absl::IsDataLoss(status)) return status;
  const bool abandoned =
      archive::ReadTombstone(seat, round).value_or(Tombstone::kNone) == Tombstone::kGivenUp;
  return abandoned ? history::Page::kUncertified : history::Page::kNoProof;
}

// Retention has discarded even the tombstones of rounds that were decided and expired before this
// time. Most leaves of a long log are that old, and need no read of the store.
absl::Status ReadHorizon(const Store& seat, int64_t& unix_ms) {
  const absl::StatusOr<std::string> watermark = seat.Get(keys::kWatermark);
  if (absl::IsNotFound(watermark.status())) return absl::OkStatus();
  if (!watermark.ok()) return watermark.status();
  const auto oldest_record = [&](std::string_view key, std::string_view) {
    const uint64_t finished = keys::FromBigEndian(key.substr(keys::kByTime.size(), 8));
    unix_ms = static_cast<int64_t>(std::min(finished, keys::FromBigEndian(*watermark)));
    return false;
  };
  return seat.Scan(keys::kByTime, PrefixEnd(keys::kByTime), false, oldest_record);
}

}  // namespace

absl::StatusOr<bool> LeafCollector::AppendSome(Store& store, history::Log& log, int64_t unix_ms) {
  const auto seats = seat_table::Read(store);
  const auto keyspaces = seat_table::Keyspaces(store);
  if (!seats.ok() || !keyspaces.ok()) return seats.ok() ? keyspaces.status() : seats.status();
  std::vector<Leaf> leaves;
  for (const SeatRecord& seat : *seats) {
    leaves.push_back(
        {Leaf::Type::kRoster, seat.roster.cluster_id(), {seat.roster.cluster_id()}, unix_ms});
  }
  const auto rosters = static_cast<std::ptrdiff_t>(leaves.size());
  std::map<std::string, std::string> cursors = cursors_;
  WriteBatch writes;
  absl::Status status;
  bool more = false;
  for (const std::string& prefix : *keyspaces) {
    const Keyspace seat(store, prefix);
    std::string& cursor = cursors.try_emplace(prefix, keys::kByTime).first->second;
    if (!cursor.empty()) status.Update(AddStoredRounds(seat, log, cursor, leaves));
    more |= !cursor.empty();
    if (!cursor.empty()) continue;  // the older rounds come first
    const auto take = [&](std::string_view key, std::string_view value) {
      if (std::optional<Leaf> leaf = Leaf::Decode(value)) leaves.push_back(*std::move(leaf));
      writes.Delete(prefix + std::string(key));
      return writes.operations().size() < kLeavesPerWrite;
    };
    status.Update(seat.Scan(keys::kQueued, PrefixEnd(keys::kQueued), false, take));
  }
  more |= writes.operations().size() >= kLeavesPerWrite;
  std::ranges::stable_sort(leaves.begin() + rosters, leaves.end(), {}, &Leaf::unix_ms);
  if (status.ok()) status = log.Append(leaves, std::move(writes));
  if (!status.ok()) return status;
  cursors_ = std::move(cursors);
  return more;
}

absl::StatusOr<std::string> DeletedRounds(Store& store) {
  const auto keyspaces = seat_table::Keyspaces(store);
  if (!keyspaces.ok()) return keyspaces.status();
  std::string ids;
  for (const std::string& prefix : *keyspaces) {
    const absl::StatusOr<std::set<RoundId>> deleted = archive::ReadDeleted(Keyspace(store, prefix));
    if (!deleted.ok()) return deleted.status();
    for (const RoundId& round : *deleted) ids += round.digest.View();
  }
  return ids;
}

absl::Status AddStoredProofs(Store& store, history::Page& page) {
  const auto seats = seat_table::Read(store);
  if (!seats.ok()) return seats.status();
  // The journals are read first, so a round that finishes meanwhile appears in one of both.
  std::set<RoundId> open;
  absl::Status status = journal::AddOpenRounds(store, open);
  std::map<Digest, std::string> keyspaces;
  std::map<Digest, int64_t> horizons;
  for (const SeatRecord& seat : *seats) {
    status.Update(ReadHorizon(Keyspace(store, seat.keyspace), horizons[seat.roster.cluster_id()]));
    if (seat.keyspace.empty()) continue;
    keyspaces[seat.roster.cluster_id()] = seat.keyspace;
    status.Update(journal::AddOpenRounds(Keyspace(store, seat.keyspace), open));
  }
  // In the order of the store's keys, so that each file and block is read once.
  std::multimap<RoundId, std::pair<Digest, int64_t*>> to_read;
  for (history::Page::Entry& entry : page.entries) {
    const std::optional<Leaf> leaf = Leaf::Decode(entry.leaf);
    if (!leaf || leaf->type != Leaf::Type::kRound) continue;
    if (open.contains(leaf->round)) {
      entry.finished_unix_ms = history::Page::kUncertified;
    } else if (std::max(leaf->unix_ms, leaf->expiry_unix_ms) >= horizons[leaf->cluster_id]) {
      to_read.emplace(leaf->round, std::pair(leaf->cluster_id, &entry.finished_unix_ms));
    }
  }
  for (const auto& [round, place] : to_read) {
    const auto finished = FinishedAt(Keyspace(store, keyspaces[place.first]), round);
    if (!finished.ok()) return finished.status();
    *place.second = *finished;
  }
  return status;
}

}  // namespace decentd
