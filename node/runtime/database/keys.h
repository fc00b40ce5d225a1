// The keys of the store. Each kind of data has a prefix of one letter. Numbers are big-endian, so
// that keys sort by number.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "node/core/ids.h"

namespace decentd::keys {

inline std::string BigEndian(uint64_t value) {
  std::string bytes(8, '\0');
  for (int i = 7; i >= 0; --i, value >>= 8) bytes[i] = static_cast<char>(value & 0xff);
  return bytes;
}
inline uint64_t FromBigEndian(std::string_view bytes) {
  uint64_t value = 0;
  for (char c : bytes) value = value << 8 | static_cast<uint8_t>(c);
  return value;
}
// The round in a key, after the prefix of two bytes.
inline std::optional<RoundId> RoundOf(std::string_view key) {
  if (key.size() < 2 + Digest::kSize) return std::nullopt;
  const auto digest = Digest::FromBytes(key.substr(2, Digest::kSize));
  if (!digest) return std::nullopt;
  return RoundId{*digest};
}

inline constexpr std::string_view kJournal = "j/";    // round, record number -> JournalRecord
inline constexpr std::string_view kSummary = "r/";    // round -> RoundSummary
inline constexpr std::string_view kBundle = "b/";     // round -> bundle, or split record
inline constexpr std::string_view kByTime = "t/";     // finished, round -> nothing
inline constexpr std::string_view kTally = "y/";      // finished, round -> members::Tally, a cache
inline constexpr std::string_view kOrigin = "d/";     // finished, round -> see round_cache.h
inline constexpr std::string_view kWords = "f/";      // the same
inline constexpr std::string_view kTombstone = "x/";  // round -> expiry, why it has no record
inline constexpr std::string_view kDeleted = "X/";    // round whose tombstone is from a deletion
inline constexpr std::string_view kDecided = "D/";    // round that was given up -> when it decided
inline constexpr std::string_view kEvidence = "e/";   // digest -> StoredEvidence
inline constexpr std::string_view kRoot = "q/";       // round -> top part of its large Query
inline constexpr std::string_view kPart = "p/";       // digest -> part
inline constexpr std::string_view kUses = "m/";       // digest -> rounds and parts that name it
inline constexpr std::string_view kQueued = "a/";     // Leaf::Id -> leaf that awaits the history's log
inline constexpr std::string_view kPartsState = "v";  // number of changes, bytes of all parts
inline constexpr std::string_view kWatermark = "w";   // time, see archive.h
inline constexpr std::string_view kHalted = "h";      // why this node must not vote
inline constexpr std::string_view kCluster = "c";     // cluster_id of the open rounds
inline constexpr std::string_view kReceivers = "g";   // the models at the last start (receivers.h)
inline constexpr std::string_view kLastRound = "L";   // the round that began last, in hexadecimal
inline constexpr std::string_view kVoter = "V";       // only of a twin: this node's index
// The keys above exist once for each roster, in its keyspace (seat_table.h). The keys below exist
// once in the database.
inline constexpr std::string_view kBinding = "i";     // binds the database to the key's directory
inline constexpr std::string_view kNotANodes = "k";   // mark of a copy or a repair (binding.h)
inline constexpr std::string_view kLostUntil = "W";   // time of the last lost database (binding.h)
inline constexpr std::string_view kSeat = "s/";       // keyspace -> Seat
inline constexpr std::string_view kKeyspace = "n/";   // prefix of the keyspaces of later rosters
inline constexpr std::string_view kTwin = "T/";       // prefix of the keyspaces of twins
inline constexpr std::string_view kBudget = "u/";     // client of the HTTP API -> its open rounds
inline constexpr std::string_view kNotice = "o/";     // kind, author, cluster_id -> signed notice
inline constexpr std::string_view kHistory = "l/";    // see node/proof/history/log.h
inline constexpr std::string_view kOwner = "z/";      // see node/api/ask/round_owners.cc
inline constexpr std::string_view kDeleting = "P";    // see node/daemon/round_deleter.h
inline constexpr std::string_view kUpgradeRoster = "U";  // see node/stored/upgrade_members.h

inline constexpr std::string_view kCaches[] = {kTally, kOrigin, kWords};

inline std::string OfRound(std::string_view prefix, const RoundId& round) {
  return std::string(prefix) + std::string(round.digest.View());
}
inline std::string OfPart(std::string_view prefix, const Digest& digest) {
  return std::string(prefix).append(digest.View());
}
inline std::string OfRecord(const RoundId& round, uint64_t number) {
  return OfRound(kJournal, round) + BigEndian(number);
}
inline std::string ByTime(int64_t finished_unix_ms, const RoundId& round,
                          std::string_view prefix = kByTime) {
  return std::string(prefix) + BigEndian(static_cast<uint64_t>(finished_unix_ms)) +
         std::string(round.digest.View());
}

}  // namespace decentd::keys
