// Beginnings of a Query's nonce that inform nodes and readers of its proof. They change no rule of
// the agreement, so they need no feature of the roster. SignNewQuery keeps them.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "node/core/confidence.h"
#include "node/core/message.h"

namespace decentd {

// A proof is also a stored response, so it must show that its client had a minimum.
inline std::string NonceWithMinimum(ConfidenceLevel minimum) {
  return std::string("minconf") + static_cast<char>(minimum);
}

// Other questions overtake the rows of `batch` and `evaluate` in a model's queue. The mark also has
// the minimum and three bytes that name the run, because the other half of the nonce must stay
// random.
inline constexpr std::string_view kTableRowMark = "rows";
inline bool IsTableRow(const Query& query) { return query.nonce.starts_with(kTableRowMark); }

inline std::string RunOfTableRow(const Query& query) {
  return query.nonce.substr(kTableRowMark.size() + 1, 3);
}

inline std::string NonceOfTableRow(std::optional<ConfidenceLevel> minimum) {
  return std::string(kTableRowMark) + (minimum ? static_cast<char>(*minimum) : '\0');
}

inline std::optional<ConfidenceLevel> MinConfidenceOf(const Query& query) {
  using enum ConfidenceLevel;
  for (const ConfidenceLevel level : {kLow, kMedium, kHigh}) {
    if (query.nonce.starts_with(IsTableRow(query) ? NonceOfTableRow(level)
                                                  : NonceWithMinimum(level)))
      return level;
  }
  return std::nullopt;
}

}  // namespace decentd
