#include "node/runtime/database/archive.h"

#include <algorithm>

#include "node/council/error_codes.h"
#include "node/runtime/database/keys.h"
#include "node/runtime/database/split_record.h"

namespace decentd {
namespace {

// A tombstone is stored as its expiry. This byte follows if a record was discarded.
constexpr char kDiscarded = 1;
constexpr size_t kExpiryBytes = 8;

absl::Status DamagedTombstone() {
  return absl::DataLossError("a stored tombstone does not decode");
}

absl::StatusOr<Tombstone> ParseTombstone(std::string_view value) {
  if (value.size() == kExpiryBytes) return Tombstone::kGivenUp;
  if (value.size() == kExpiryBytes + 1 && value.back() == kDiscarded) return Tombstone::kDiscarded;
  return DamagedTombstone();
}

absl::Status DamagedSummary() {
  return absl::DataLossError("the summary of a stored round does not decode");
}

bool IsTooOld(const Retention& retention, int64_t finished_unix_ms, int64_t now_unix_ms) {
  return retention.age_ms != 0 && finished_unix_ms < now_unix_ms - retention.age_ms;
}

}  // namespace

absl::StatusOr<Archive> Archive::Open(const Store& store) {
  absl::StatusOr<PartStore> parts = PartStore::Open(store);
  if (!parts.ok()) return parts.status();
  Archive archive(*std::move(parts));
  absl::Status damage;
  absl::Status status = store.Scan(
      keys::kSummary, PrefixEnd(keys::kSummary), false,
      [&](std::string_view key, std::string_view value) {
        const auto round = keys::RoundOf(key);
        store::v1::RoundSummary summary;
        if (!round || !summary.ParseFromArray(value.data(), static_cast<int>(value.size()))) {
          damage = DamagedSummary();
          return false;
        }
        archive.Note(*round, summary, summary.expiry_unix_ms());
        return true;
      });
  if (!status.ok()) return status;
  if (!damage.ok()) return damage;
  status = store.Scan(keys::kTombstone, PrefixEnd(keys::kTombstone), false,
                      [&](std::string_view key, std::string_view value) {
                        const auto round = keys::RoundOf(key);
                        const auto tombstone = ParseTombstone(value);
                        if (!round || !tombstone.ok()) {
                          damage = DamagedTombstone();
                          return false;
                        }
                        archive.tombstones_[*round] = {
                            static_cast<int64_t>(keys::FromBigEndian(value.substr(0, kExpiryBytes))),
                            *tombstone};
                        return true;
                      });
  if (!status.ok()) return status;
  if (!damage.ok()) return damage;
  const auto note_decision = [&](std::string_view key, std::string_view value) {
    const auto round = keys::RoundOf(key);
    if (round) archive.decided_unix_ms_[*round] = static_cast<int64_t>(keys::FromBigEndian(value));
    return true;
  };
  status = store.Scan(keys::kDecided, PrefixEnd(keys::kDecided), false, note_decision);
  if (!status.ok()) return status;
  absl::StatusOr<std::set<RoundId>> deleted = archive::ReadDeleted(store);
  if (!deleted.ok()) return deleted.status();
  archive.deleted_ = *std::move(deleted);
  const absl::StatusOr<std::string> watermark = store.Get(keys::kWatermark);
  if (watermark.ok()) {
    archive.watermark_ = static_cast<int64_t>(keys::FromBigEndian(*watermark));
  } else if (!absl::IsNotFound(watermark.status())) {
    return watermark.status();
  }
  return archive;
}

void Archive::Note(const RoundId& round, const store::v1::RoundSummary& summary,
                   int64_t expiry_unix_ms) {
  const uint64_t bytes = summary.ByteSizeLong() + summary.bundle_bytes() - summary.bytes_in_parts();
  records_[round] = {expiry_unix_ms, summary.finished_unix_ms(), bytes};
  record_bytes_ += bytes;
  by_time_.emplace(summary.finished_unix_ms(), round);
}

bool Archive::Lacks(const RoundId& round) const {
  if (records_.contains(round)) return false;
  const auto it = tombstones_.find(round);
  return it == tombstones_.end() || it->second.tombstone != Tombstone::kDiscarded;
}

std::vector<RoundId> Archive::Newest(size_t limit) const {
  std::vector<RoundId> rounds;
  for (auto it = by_time_.rbegin(); it != by_time_.rend() && rounds.size() < limit; ++it) {
    rounds.push_back(it->second);
  }
  return rounds;
}

void Archive::AddRecord(const RoundId& round, const store::v1::RoundSummary& summary,
                        int64_t expiry_unix_ms, std::string bundle, WriteBatch* writes) {
  writes->Put(keys::OfRound(keys::kSummary, round), summary.SerializeAsString());
  writes->Put(keys::OfRound(keys::kBundle, round), std::move(bundle));
  writes->Put(keys::ByTime(summary.finished_unix_ms(), round), "");
  Note(round, summary, expiry_unix_ms);
  ++added_;
  EraseTombstone(round, writes);
}

void Archive::AddTombstone(const RoundId& round, int64_t expiry_unix_ms, WriteBatch* writes) {
  // A repair can bring back the journal of a deleted or a finished round.
  if (!deleted_.contains(round)) PutTombstone(round, {expiry_unix_ms, Tombstone::kGivenUp}, writes);
  if (!HasRecord(round)) parts_.Release(round, writes);
}

// The mark has a key of its own, because earlier releases reject a longer tombstone.
void Archive::Delete(const RoundId& round, int64_t expiry_unix_ms, WriteBatch* writes) {
  if (HasRecord(round)) EraseRecord(round, writes);
  parts_.Release(round, writes);
  PutTombstone(round, {std::max(expiry_unix_ms, tombstones_[round].expiry), Tombstone::kDiscarded},
               writes);
  deleted_.insert(round);
  writes->Put(keys::OfRound(keys::kDeleted, round), "");
}

void Archive::EraseRecord(const RoundId& round, WriteBatch* writes) {
  const Kept kept = records_.at(round);
  writes->Delete(keys::OfRound(keys::kSummary, round));
  writes->Delete(keys::OfRound(keys::kBundle, round));
  writes->Delete(keys::ByTime(kept.finished, round));
  for (const auto cache : keys::kCaches) writes->Delete(keys::ByTime(kept.finished, round, cache));
  record_bytes_ -= kept.bytes;
  by_time_.erase({kept.finished, round});
  records_.erase(round);
}

void Archive::PutTombstone(const RoundId& round, const Mark& mark, WriteBatch* writes) {
  tombstones_[round] = mark;
  std::string value = keys::BigEndian(static_cast<uint64_t>(mark.expiry));
  if (mark.tombstone == Tombstone::kDiscarded) value += kDiscarded;
  writes->Put(keys::OfRound(keys::kTombstone, round), std::move(value));
}

void Archive::EraseTombstone(const RoundId& round, WriteBatch* writes) {
  if (tombstones_.erase(round) > 0) writes->Delete(keys::OfRound(keys::kTombstone, round));
  if (deleted_.erase(round) > 0) writes->Delete(keys::OfRound(keys::kDeleted, round));
  if (decided_unix_ms_.erase(round) > 0) writes->Delete(keys::OfRound(keys::kDecided, round));
}

// In a key of its own, because earlier releases reject a longer tombstone.
void Archive::NoteDecision(const RoundId& round, int64_t unix_ms, WriteBatch* writes) {
  decided_unix_ms_[round] = unix_ms;
  writes->Put(keys::OfRound(keys::kDecided, round), keys::BigEndian(static_cast<uint64_t>(unix_ms)));
}

std::optional<int64_t> Archive::DecidedAt(const RoundId& round) const {
  const auto it = decided_unix_ms_.find(round);
  if (it == decided_unix_ms_.end()) return std::nullopt;
  return it->second;
}

void Archive::RaiseWatermark(int64_t to_unix_ms, WriteBatch* writes) {
  if (to_unix_ms <= watermark_) return;
  watermark_ = to_unix_ms;
  writes->Put(std::string(keys::kWatermark), keys::BigEndian(static_cast<uint64_t>(to_unix_ms)));
}

void Archive::Retain(const Retention& retention, int64_t now_unix_ms, WriteBatch* writes) {
  DiscardRecords(retention, now_unix_ms, writes);
  DiscardTombstones(retention.tombstones, now_unix_ms, writes);
}

bool Archive::LacksRoom(const Retention& retention, size_t remaining) const {
  return (retention.rounds != 0 && remaining > retention.rounds) ||
         (retention.bytes != 0 && record_bytes_ + parts_.bytes() > retention.bytes);
}

size_t Archive::UnexpiredExcess(const Retention& retention, int64_t now_unix_ms) const {
  size_t remaining = by_time_.size(), unexpired = 0;
  for (const auto& [finished, round] : by_time_) {
    if (!LacksRoom(retention, remaining--) && !IsTooOld(retention, finished, now_unix_ms)) break;
    if (records_.at(round).expiry >= now_unix_ms) ++unexpired;
  }
  return unexpired;
}

void Archive::DiscardRecords(const Retention& retention, int64_t now_unix_ms, WriteBatch* writes) {
  // Older rounds that must stay do not count. Otherwise, a late expiry would displace a newer round.
  size_t remaining = by_time_.size();
  // The tombstone still shows that this node voted in the round, and that it had the record.
  for (auto it = by_time_.begin(); it != by_time_.end(); --remaining) {
    const auto [finished, round] = *it++;
    const bool lacks_room = LacksRoom(retention, remaining);
    if (!lacks_room && !IsTooOld(retention, finished, now_unix_ms)) break;
    const int64_t expiry = records_[round].expiry;
    // If the clock was behind when the round finished, only the query shows the round's age.
    const bool asked_recently =
        retention.lifetime_ms && expiry - *retention.lifetime_ms >= now_unix_ms - retention.age_ms;
    if (expiry >= now_unix_ms || (asked_recently && !lacks_room)) continue;
    PutTombstone(round, {expiry, Tombstone::kDiscarded}, writes);
    EraseRecord(round, writes);
    parts_.Release(round, writes);
  }
}

// Discards the earliest expiry first, which raises the watermark as little as possible.
void Archive::DiscardTombstones(uint64_t max_tombstones, int64_t now_unix_ms, WriteBatch* writes) {
  if (tombstones_.size() <= max_tombstones) return;
  std::vector<std::pair<int64_t, RoundId>> expired;
  for (const auto& [round, mark] : tombstones_) {
    if (mark.expiry < now_unix_ms) expired.emplace_back(mark.expiry, round);
  }
  const size_t count = std::min(expired.size(), tombstones_.size() - max_tombstones);
  const auto end = expired.begin() + static_cast<std::ptrdiff_t>(count);
  std::partial_sort(expired.begin(), end, expired.end());
  for (auto it = expired.begin(); it != end; ++it) {
    RaiseWatermark(it->first, writes);
    EraseTombstone(it->second, writes);
  }
}

namespace archive {

absl::StatusOr<std::string> ReadBundle(const Store& store, const RoundId& round) {
  const std::string key = keys::OfRound(keys::kBundle, round);
  absl::StatusOr<std::string> record = store.Get(key);
  const std::optional<Digest> root = record.ok() ? split_record::RootOf(*record) : std::nullopt;
  if (!root) return record;
  absl::StatusOr<std::string> body = parts::ReadBody(store, *root);
  if (body.ok()) return split_record::Complete(*record, *std::move(body));
  record = store.Get(key);  // the round may be discarded between the reads
  return record.ok() ? body.status() : record.status();
}

absl::StatusOr<store::v1::RoundSummary> ReadSummary(const Store& store, const RoundId& round) {
  absl::StatusOr<std::string> bytes = store.Get(keys::OfRound(keys::kSummary, round));
  if (!bytes.ok()) return bytes.status();
  store::v1::RoundSummary summary;
  if (!summary.ParseFromString(*bytes)) return DamagedSummary();
  return summary;
}

absl::StatusOr<Tombstone> ReadTombstone(const Store& store, const RoundId& round) {
  const absl::StatusOr<std::string> value = store.Get(keys::OfRound(keys::kTombstone, round));
  if (value.ok()) return ParseTombstone(*value);
  if (absl::IsNotFound(value.status())) return Tombstone::kNone;
  return value.status();
}

absl::StatusOr<std::set<RoundId>> ReadDeleted(const Store& store) {
  std::set<RoundId> deleted;
  const auto add = [&](std::string_view key, std::string_view /*value*/) {
    if (const std::optional<RoundId> round = keys::RoundOf(key)) deleted.insert(*round);
    return true;
  };
  const absl::Status status = store.Scan(keys::kDeleted, PrefixEnd(keys::kDeleted), false, add);
  if (!status.ok()) return status;
  return deleted;
}

bool IsDeleted(const Store& store, const RoundId& round) {
  return store.Get(keys::OfRound(keys::kDeleted, round)).ok();
}

absl::Status WhyNoRecord(const Store& store, const RoundId& round) {
  if (IsDeleted(store, round)) return absl::NotFoundError("round " + round.Hex() + kWasDeleted);
  const absl::StatusOr<Tombstone> tombstone = ReadTombstone(store, round);
  if (!tombstone.ok()) return tombstone.status();
  switch (*tombstone) {
    case Tombstone::kGivenUp:
      return absl::FailedPreconditionError("this node gave up round " + round.Hex() +
                                           " undecided; ask another node for it");
    case Tombstone::kDiscarded:
      return absl::NotFoundError("this node discarded its record of round " + round.Hex() +
                                 " (section `retention` of node.yaml); ask another node for it");
    case Tombstone::kNone:
      break;
  }
  return absl::NotFoundError("this node does not know round " + round.Hex());
}

absl::StatusOr<std::vector<store::v1::RoundSummary>> ReadSummaries(
    const Store& store, size_t limit, const std::optional<Position>& after) {
  const std::string end =
      after ? keys::ByTime(after->finished_unix_ms, after->round) : PrefixEnd(keys::kByTime);
  std::vector<RoundId> rounds;
  absl::Status status =
      store.Scan(keys::kByTime, end, true, [&](std::string_view key, std::string_view) {
        const auto digest = Digest::FromBytes(key.substr(std::min<size_t>(key.size(), 10)));
        if (digest) rounds.push_back(RoundId{*digest});
        return rounds.size() < limit;
      });
  if (!status.ok()) return status;
  std::vector<store::v1::RoundSummary> summaries;
  for (const RoundId& round : rounds) {
    const auto summary = ReadSummary(store, round);
    // The round may be discarded between the two reads.
    if (absl::IsNotFound(summary.status())) continue;
    if (!summary.ok()) return summary.status();
    summaries.push_back(*summary);
  }
  return summaries;
}

}  // namespace archive
}  // namespace decentd
