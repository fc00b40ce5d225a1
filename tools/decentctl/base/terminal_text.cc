#include "tools/decentctl/base/terminal_text.h"

#include <unistd.h>
#include <utf8proc.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdlib>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "node/base/text/text.h"
#include "node/base/text/unicode.h"
#include "node/config/units.h"

namespace decentd {
namespace {

// Scripts and emoji need the two joiners.
bool IsHidden(char32_t code) { return code != 0x200C && code != 0x200D && IsInvisible(code); }

// Terminals follow the C library, which has more columns for vowel signs and two ranges of symbols.
size_t Width(char32_t code) {
  const auto point = static_cast<utf8proc_int32_t>(code);
  if (utf8proc_category(point) == UTF8PROC_CATEGORY_MC)
    return std::max(utf8proc_charwidth(point), 1);
  if ((code >= 0x3248 && code <= 0x324F) || (code >= 0x4DC0 && code <= 0x4DFF)) return 2;
  return static_cast<size_t>(utf8proc_charwidth(point));
}

// As in systemd's tools, an unset locale counts as UTF-8, because containers have none.
bool LocaleIsUtf8() {
  for (const char* name : {"LC_ALL", "LC_CTYPE", "LANG"}) {
    const char* value = std::getenv(name);
    if (value != nullptr && *value != '\0') return ContainsAny(LowerCase(value), {"utf-8", "utf8"});
  }
  return true;
}

}  // namespace

const char* Symbol(const char* utf8, const char* ascii) {
  static const bool only_ascii = isatty(STDOUT_FILENO) != 0 && !LocaleIsUtf8();
  return only_ascii ? ascii : utf8;
}

std::string PrintableText(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  while (!text.empty()) {
    const char32_t code = TakeCharacter(text);
    if (code == '\r') {
      if (text.empty() || text.front() != '\n') out += '\n';
    } else if (code == '\n' || code == '\t') {
      out += static_cast<char>(code);
    } else if (code < 0x20) {
      out += Utf8Of(0x2400 + code);  // the symbol for it: ␛ for ESC
    } else if (code == 0x7F) {
      out += Utf8Of(0x2421);
    } else if (code == 0x2028 || code == 0x2029) {
      out += '\n';
    } else if (IsHidden(code)) {
      absl::StrAppendFormat(&out, "<U+%04X>", static_cast<uint32_t>(code));
    } else {
      out += Utf8Of(code);
    }
  }
  return out;
}

std::string PrintableLine(std::string_view text) {
  std::string out;
  bool space = false;
  for (const char c : PrintableText(text)) {
    if (c == ' ' || c == '\n' || c == '\t') {
      space = !out.empty();
      continue;
    }
    if (std::exchange(space, false)) out += ' ';
    out += c;
  }
  return out;
}

std::string PrintableJson(std::string_view json) {
  std::string out;
  while (!json.empty()) {
    const std::string_view before = json;
    const uint32_t code = TakeCharacter(json);
    if (code < 0x7F || !IsHidden(code)) {
      out += before.substr(0, before.size() - json.size());
    } else if (code < 0x10000) {
      absl::StrAppendFormat(&out, "\\u%04x", code);
    } else {
      absl::StrAppendFormat(&out, "\\u%04x\\u%04x", 0xD7C0 + (code >> 10), 0xDC00 + (code & 0x3FF));
    }
  }
  return out;
}

size_t DisplayWidth(std::string_view text) {
  size_t width = 0;
  while (!text.empty()) width += Width(TakeCharacter(text));
  return width;
}

size_t MaxColumnsOf(std::string_view text) {
  size_t columns = 0;
  while (!text.empty()) {
    const std::string_view next = text.substr(0, Utf8CharacterLength(text));
    columns += next == "\uFE0F" ? 1 : next.size() == 4 ? 2 : DisplayWidth(next);
    text.remove_prefix(next.size());
  }
  return columns;
}

std::string Shorten(std::string_view text, size_t width) {
  if (DisplayWidth(text) <= width) return std::string(text);
  const char* ellipsis = Symbol("…", "...");
  size_t used = DisplayWidth(ellipsis);
  if (width < used) return "";
  std::string out;
  while (!text.empty()) {
    const char32_t code = TakeCharacter(text);
    used += Width(code);
    if (used > width) break;
    out += Utf8Of(code);
  }
  return out + ellipsis;
}

std::string DurationText(absl::Duration duration) {
  const int64_t ms = std::max<int64_t>(absl::ToInt64Milliseconds(duration), 0);
  if (ms < 1'000) return absl::StrCat(ms, " ms");
  if (ms < 59'950) return absl::StrFormat("%.1f s", static_cast<double>(ms) / 1'000);
  const int64_t seconds = (ms + 500) / 1'000;
  if (seconds < 3'600) return absl::StrFormat("%d min %02d s", seconds / 60, seconds % 60);
  return absl::StrFormat("%d h %02d min", seconds / 3'600, seconds / 60 % 60);
}

std::string FormatMicroPoints(int64_t micro) {
  // Rounded down, as the score itself.
  const int64_t hundredths = std::max<int64_t>(micro, 0) / 10'000;
  return absl::StrFormat("%d.%02d", hundredths / 100, hundredths % 100);
}

std::string FormatUsd(double usd) {
  int decimals = 2;  // and more for two significant digits
  for (double unit = 0.1; usd > 0 && usd < unit && decimals < 7; unit /= 10) ++decimals;
  return absl::StrFormat("$%.*f", decimals, usd);
}

std::string FormatBytes(uint64_t bytes) {
  if (bytes < 1024) return absl::StrCat(bytes, " B");
  constexpr std::array<const char*, 4> kUnits = {"KiB", "MiB", "GiB", "TiB"};
  double value = static_cast<double>(bytes) / 1024;
  size_t unit = 0;
  for (; value >= 1024 && unit + 1 < kUnits.size(); ++unit) value /= 1024;
  return absl::StrFormat("%.1f %s", value, kUnits[unit]);
}

std::string FormatLocalTime(int64_t unix_ms) {
  if (unix_ms == 0) return "-";
  return absl::FormatTime("%Y-%m-%d %H:%M:%S", absl::FromUnixMillis(unix_ms),
                          absl::LocalTimeZone());
}

std::string FormatCount(uint64_t count, std::string_view noun) {
  return absl::StrCat(count, " ", std::string(noun), count == 1 ? "" : "s");
}

std::string FormatOptional(const std::optional<uint64_t>& value) {
  return value ? absl::StrCat(*value) : "-";
}

absl::StatusOr<absl::Duration> ParseTimeout(const std::string& text) {
  const absl::Duration duration = absl::Milliseconds(ParseMilliseconds(text).value_or(0));
  if (duration <= absl::ZeroDuration() || duration > absl::Hours(24 * 365)) {
    return absl::InvalidArgumentError(
        absl::StrCat("invalid duration '", PrintableLine(text),
                     "'; expected a number with a unit, such as 90s, ", "5m or 1h30m"));
  }
  return duration;
}

}  // namespace decentd
