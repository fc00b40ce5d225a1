// Parts of a Query's nonce that inform nodes and readers of its proof. They change no rule of
// the agreement, so they need no feature of the roster. SignNewQuery keeps them.
// tools/dashboard/proof/nonce_marks.js is the browser's reader.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "node/core/bytes.h"
#include "node/core/confidence.h"
#include "node/core/message.h"
#include "node/core/second_pass.h"

namespace decentd {

// A proof is also a stored response, so it must show which answers its client did not receive. This
// is the mark of a client without a minimum. A query without any mark delivers each winner.
inline constexpr std::string_view kVetoMark = "veto";

// Older rosters lack Query::instruction_bytes, so this number follows one of these marks, which
// replace all others.
inline constexpr std::string_view kInstructionsMark = "inst", kInstructionsAndVetoMark = "insv";

inline std::string NonceWithMinimum(std::optional<ConfidenceLevel> minimum) {
  if (!minimum) return std::string(kVetoMark);
  if (*minimum == ConfidenceLevel::kRejected) return "";
  return std::string("minconf") + static_cast<char>(*minimum);
}

// Other questions overtake the rows of `batch` and `evaluate` in a model's queue. The mark also has
// the minimum and three bytes that name the run.
inline constexpr std::string_view kTableRowMark = "rows";
inline bool IsTableRow(const Query& query) { return query.nonce.starts_with(kTableRowMark); }

inline std::string RunOfTableRow(const Query& query) {
  return query.nonce.substr(kTableRowMark.size() + 1, 3);
}

inline std::string NonceOfTableRow(std::optional<ConfidenceLevel> minimum) {
  if (minimum == ConfidenceLevel::kRejected) return std::string(kTableRowMark) + '\xff';
  return std::string(kTableRowMark) + (minimum ? static_cast<char>(*minimum) : '\0');
}

// No value unless the minimum is at least `low`.
inline std::optional<ConfidenceLevel> MinConfidenceOf(const Query& query) {
  using enum ConfidenceLevel;
  for (const ConfidenceLevel level : {kLow, kMedium, kHigh}) {
    if (query.nonce.starts_with(IsTableRow(query) ? NonceOfTableRow(level)
                                                  : NonceWithMinimum(level)))
      return level;
  }
  return std::nullopt;
}

// The minimum of the client's Demand (node/proof/delivery.h).
inline std::optional<ConfidenceLevel> DemandOf(const Query& query) {
  constexpr ConfidenceLevel kAny = ConfidenceLevel::kRejected;
  if (query.nonce.starts_with(NonceOfTableRow(kAny))) return kAny;
  for (const std::string_view mark : {kVetoMark, kInstructionsAndVetoMark, kTableRowMark}) {
    if (query.nonce.starts_with(mark)) return MinConfidenceOf(query);
  }
  return MinConfidenceOf(query).value_or(kAny);
}

// A check's proof does not show the members of the checked conversation, so its nonce states
// whether they are the same.
inline constexpr std::string_view kMarkOfSameMembers = "chk-same", kMarkOfOtherMembers = "chk-else";

// One of the two marks. Empty for other queries, and if the signer did not know the conversation.
inline std::string_view MarkOfCheckMembers(const Query& query) {
  for (const std::string_view mark : {kMarkOfSameMembers, kMarkOfOtherMembers}) {
    if (IsCheck(query) && query.nonce.starts_with(mark)) return mark;
  }
  return "";
}

// The marks above, without the rest of the nonce.
inline std::string MarksToKeep(const Query& query) {
  if (IsTableRow(query)) return NonceOfTableRow(DemandOf(query)) + RunOfTableRow(query);
  return NonceWithMinimum(DemandOf(query)) + std::string(MarkOfCheckMembers(query));
}

inline uint32_t InstructionBytes(const Query& query) {
  ByteReader nonce(query.nonce);
  if (query.instruction_bytes != 0) return query.instruction_bytes;
  const auto mark = nonce.Raw(kInstructionsMark.size());
  return mark == kInstructionsMark || mark == kInstructionsAndVetoMark ? nonce.U32() : 0;
}

// After the marks above, three bytes state the seconds from the signature to the expiry. The rest
// of the nonce is random, except for the user's day (node/questions/asking/days.h).
inline constexpr size_t kLifetimeMarkBegin = 8, kLifetimeMarkEnd = 11;

// REQUIRES: the nonce has its full size.
inline void MarkLifetime(Query& query, int64_t lifetime_ms) {
  int64_t seconds = (lifetime_ms + 999) / 1000;
  if (seconds < 0 || seconds > 0xff'ff'ff) seconds = 0;
  for (size_t i = kLifetimeMarkEnd; i-- > kLifetimeMarkBegin; seconds >>= 8) {
    query.nonce.at(i) = static_cast<char>(seconds & 0xff);
  }
}

// By the signer's clock. No value without a valid mark.
inline std::optional<int64_t> SigningMs(const Query& query, int64_t longest_lifetime_ms) {
  int64_t seconds = 0;
  for (size_t i = kLifetimeMarkBegin; i < kLifetimeMarkEnd; ++i) {
    seconds = seconds << 8 | static_cast<uint8_t>(query.nonce.at(i));
  }
  if (seconds == 0 || seconds * 1000 > longest_lifetime_ms) return std::nullopt;
  return query.expiry_unix_ms - seconds * 1000;
}

}  // namespace decentd
