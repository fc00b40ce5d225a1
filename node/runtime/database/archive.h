// Rounds that are over (SPEC.md, sections 11 and 12). A record is the proof and the summary of
// a finished round. A tombstone marks a round without a record. The watermark is a time: this node
// never votes in rounds whose query expires before it. Only the ids are kept in memory.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "decentd/store/v1/store.pb.h"
#include "node/core/ids.h"
#include "node/runtime/database/part_store.h"
#include "storage/store.h"

namespace decentd {

// Limits for stored rounds. No round is discarded before its query has expired.
struct Retention {
  uint64_t rounds = 100'000;                         // newest records; 0 = unlimited
  int64_t age_ms = 90ll * 24 * 60 * 60 * 1000;       // of a record; 0 = unlimited
  int64_t undecided_ms = 7ll * 24 * 60 * 60 * 1000;  // then an open round is given up
  // Far more than the rounds that peers name when a link comes up. Needs a few MiB of memory.
  uint64_t tombstones = 100'000;
  uint64_t bytes = 0;  // of records and parts, before compression; 0 = unlimited
  // The roster's longest_lifetime. A query was asked at most this long before its expiry.
  std::optional<int64_t> lifetime_ms{};
};

// Why a round is over here without a record: given up undecided, or its record was discarded.
enum class Tombstone { kNone, kGivenUp, kDiscarded };

// Not thread-safe.
class Archive {
 public:
  // Returns DATA_LOSS if stored data does not decode. The store must outlive the result.
  static absl::StatusOr<Archive> Open(const Store& store);

  bool HasRecord(const RoundId& round) const { return records_.contains(round); }
  // There is a record or a tombstone, so this node never votes in the round again.
  bool IsOver(const RoundId& round) const {
    return records_.contains(round) || tombstones_.contains(round);
  }
  // This node never had the record, so it takes one over from a peer.
  bool Lacks(const RoundId& round) const;
  size_t size() const { return records_.size(); }
  size_t records_added() const { return added_; }  // since Open
  int64_t watermark() const { return watermark_; }
  // The newest records, at most `limit`.
  std::vector<RoundId> Newest(size_t limit) const;
  bool IsNewest(const RoundId& round) const { return Newest(1) == std::vector{round}; }

  // The parts of a round stay until the round gets a tombstone.
  PartStore& parts() { return parts_; }

  void AddRecord(const RoundId& round, const store::v1::RoundSummary& summary,
                 int64_t expiry_unix_ms, std::string bundle, WriteBatch* writes);
  // For a round that is given up undecided.
  void AddTombstone(const RoundId& round, int64_t expiry_unix_ms, WriteBatch* writes);
  // The time of this node's decision in such a round. It stays as long as the tombstone.
  void NoteDecision(const RoundId& round, int64_t unix_ms, WriteBatch* writes);
  std::optional<int64_t> DecidedAt(const RoundId& round) const;
  // Discards the round whatever its state is, so that this node neither votes in it nor stores it
  // again. The caller removes its journal.
  void Delete(const RoundId& round, int64_t expiry_unix_ms, WriteBatch* writes);
  void RaiseWatermark(int64_t to_unix_ms, WriteBatch* writes);
  // Discards what exceeds the retention. A discarded record leaves a tombstone. A discarded
  // tombstone raises the watermark.
  void Retain(const Retention& retention, int64_t now_unix_ms, WriteBatch* writes);
  // The quick part of Retain, which keeps all tombstones.
  void DiscardRecords(const Retention& retention, int64_t now_unix_ms, WriteBatch* writes);
  // After Retain: the records that exceed the retention, but whose queries have not expired.
  size_t UnexpiredExcess(const Retention& retention, int64_t now_unix_ms) const;

 private:
  explicit Archive(PartStore parts) : parts_(std::move(parts)) {}
  void Note(const RoundId& round, const store::v1::RoundSummary& summary, int64_t expiry_unix_ms);

  // Whether a record exceeds the number or the bytes of the retention. `remaining` counts it and
  // all newer ones.
  bool LacksRoom(const Retention& retention, size_t remaining) const;

  struct Kept {
    int64_t expiry = 0;
    int64_t finished = 0;
    uint64_t bytes = 0;  // without parts
  };
  PartStore parts_;
  std::map<RoundId, Kept> records_;
  uint64_t record_bytes_ = 0;
  size_t added_ = 0;
  std::set<std::pair<int64_t, RoundId>> by_time_;
  struct Mark {
    int64_t expiry = 0;
    Tombstone tombstone = Tombstone::kGivenUp;
  };
  void EraseRecord(const RoundId& round, WriteBatch* writes);
  void PutTombstone(const RoundId& round, const Mark& mark, WriteBatch* writes);
  void EraseTombstone(const RoundId& round, WriteBatch* writes);
  void DiscardTombstones(uint64_t max_tombstones, int64_t now_unix_ms, WriteBatch* writes);

  std::map<RoundId, Mark> tombstones_;
  std::map<RoundId, int64_t> decided_unix_ms_;
  std::set<RoundId> deleted_;  // among the tombstones
  int64_t watermark_ = 0;
};

// These functions only read the store, so any thread may call them.
namespace archive {

// Return NOT_FOUND without a record.
absl::StatusOr<std::string> ReadBundle(const Store& store, const RoundId& round);
absl::StatusOr<store::v1::RoundSummary> ReadSummary(const Store& store, const RoundId& round);
absl::StatusOr<Tombstone> ReadTombstone(const Store& store, const RoundId& round);
// The rounds whose tombstone is from Archive::Delete.
absl::StatusOr<std::set<RoundId>> ReadDeleted(const Store& store);
bool IsDeleted(const Store& store, const RoundId& round);
// The error for a client that requests a round without record and journal: FAILED_PRECONDITION if
// the round was given up, otherwise NOT_FOUND.
absl::Status WhyNoRecord(const Store& store, const RoundId& round);
// The place of a finished round in lists, also of other stores.
struct Position {
  int64_t finished_unix_ms;
  RoundId round;
};
// The records after this position, newest first.
absl::StatusOr<std::vector<store::v1::RoundSummary>> ReadSummaries(
    const Store& store, size_t limit, const std::optional<Position>& after);

}  // namespace archive
}  // namespace decentd
