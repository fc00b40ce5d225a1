// Reads the summaries that releases up to 0.10 have given to clients, which send them back.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace decentd {

// The text of a summary that names no receivers. No value for any other content of an item.
inline std::optional<std::string> SummaryWithoutReceivers(const std::string& content) {
  constexpr std::string_view kMark = "decentd-summary:";
  if (!content.starts_with(kMark)) return std::nullopt;
  return content.substr(kMark.size());
}

}  // namespace decentd
