// Makes text of models and peers safe to print, and formats numbers for people.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "absl/time/time.h"

namespace decentd {

// Makes control characters visible, and marks that reorder or hide text. Bytes that are not UTF-8
// become U+FFFD. Tabs stay, and each line break becomes '\n'.
std::string PrintableText(std::string_view text);
// As PrintableText, on one line with single spaces.
std::string PrintableLine(std::string_view text);
// The same JSON value, with escapes for such characters and marks.
std::string PrintableJson(std::string_view json);

// `ascii` if standard output is a terminal, and the user has set a locale without UTF-8.
const char* Symbol(const char* utf8, const char* ascii);

// The number of columns on a terminal. REQUIRES: the text is printable.
size_t DisplayWidth(std::string_view text);
// As DisplayWidth, for terminals that draw emoji and new characters wider than the tables say.
size_t MaxColumnsOf(std::string_view text);
// At most `width` columns. A shortened text ends in "…".
std::string Shorten(std::string_view text, size_t width);

std::string DurationText(absl::Duration duration);               // "850 ms", "12.3 s", "2 min 05 s"
std::string FormatMicroPoints(int64_t micro);                    // "17.42"
std::string FormatUsd(double usd);                               // "$12.30", "$0.0042"
std::string FormatBytes(uint64_t bytes);                         // "812 B", "1.5 KiB", "3.0 MiB"
std::string FormatLocalTime(int64_t unix_ms);                    // local time, or "-" for 0
std::string FormatCount(uint64_t count, std::string_view noun);  // "1 node", "3 nodes"
std::string FormatOptional(const std::optional<uint64_t>& value);  // "-" if unknown

// "90s", "5m", "1h30m". INVALID_ARGUMENT if the text is not a duration above 0.
absl::StatusOr<absl::Duration> ParseTimeout(const std::string& text);

}  // namespace decentd
