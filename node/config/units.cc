#include "node/config/units.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <span>

#include "node/base/text/text.h"
#include "node/core/limits.h"
#include "node/core/roster.h"

namespace decentd {
namespace {

struct Unit {
  std::string_view name;
  double size;
};

constexpr std::array<Unit, 5> kDurations{
    {{"d", 86'400'000}, {"h", 3'600'000}, {"m", 60'000}, {"s", 1'000}, {"ms", 1}}};
constexpr std::array<Unit, 4> kSizes{
    {{"GiB", 1ull << 30}, {"MiB", 1ull << 20}, {"KiB", 1ull << 10}, {"B", 1}}};

// Further spellings, in lower case.
constexpr auto kDurationWords = std::to_array<Unit>(
    {{"day", 86'400'000}, {"days", 86'400'000}, {"hr", 3'600'000}, {"hour", 3'600'000},
     {"hours", 3'600'000}, {"min", 60'000}, {"minute", 60'000}, {"minutes", 60'000},
     {"sec", 1'000}, {"second", 1'000}, {"seconds", 1'000}, {"us", 1e-3}, {"ns", 1e-6}});
constexpr auto kSizeWords = std::to_array<Unit>(
    {{"gi", 1ull << 30}, {"mi", 1ull << 20}, {"ki", 1ull << 10}, {"gb", 1'000'000'000},
     {"mb", 1'000'000}, {"kb", 1'000}, {"tb", 1'000'000'000'000}, {"ti", 1ull << 40},
     {"tib", 1ull << 40}});

constexpr double kMaxExactNumber = 1ull << 53;

std::string WithoutDecoration(std::string_view text) {
  std::string number(Trim(text));
  if (number.starts_with('+') && !number.starts_with("+-")) number.erase(0, 1);
  std::erase(number, '_');
  return number;
}

// In "1.500", the point can separate thousands.
bool MayHaveThousands(std::string_view number) {
  return number.size() > 4 && number[number.size() - 4] == '.' && !number.starts_with('0') &&
         number.find_first_of("eE") == std::string_view::npos;
}

std::string_view TakeUntil(std::string_view& rest, size_t end) {
  const std::string_view taken = rest.substr(0, end);
  rest.remove_prefix(taken.size());
  return Trim(taken);
}

// 0 if the unit is unknown. "M" can mean months.
double SizeOfUnit(std::string_view name, std::span<const Unit> units) {
  for (const Unit& unit : units) {
    if (name != "M" && LowerCase(unit.name) == LowerCase(name)) return unit.size;
  }
  return 0;
}

// The meaning of a point before three digits, as in "1.500".
enum class DecimalPoint { kDecimal, kAmbiguous };

absl::StatusOr<double> SumOfUnits(std::string_view text, std::span<const Unit> units,
                                  std::span<const Unit> words, DecimalPoint point,
                                  std::string_view expected) {
  constexpr std::string_view kDigits = "0123456789.";
  std::string_view rest = Trim(text);
  if (rest.starts_with('+')) rest.remove_prefix(1);
  if (rest == "0") return 0;
  double sum = 0;
  do {
    const std::string_view number = TakeUntil(rest, rest.find_first_not_of(kDigits));
    const std::string_view name = TakeUntil(rest, rest.find_first_of(kDigits));
    const std::optional<double> count = ParseDecimal(number);
    if (!count || (point == DecimalPoint::kAmbiguous && MayHaveThousands(number))) {
      return InvalidArgument("expected ", expected);
    }
    if (name.empty()) return InvalidArgument(number, " has no unit; expected ", expected);
    const double size = std::max(SizeOfUnit(name, units), SizeOfUnit(name, words));
    if (size == 0) return InvalidArgument("unknown unit '", name, "'; expected ", expected);
    sum += *count * size;
  } while (!rest.empty());
  if (sum >= kMaxExactNumber) return InvalidArgument(text, " is too large; expected ", expected);
  return sum;
}

absl::StatusOr<uint64_t> ParseUnits(std::string_view text, std::span<const Unit> units,
                                    std::span<const Unit> words, std::string_view expected) {
  const auto sum = SumOfUnits(text, units, words, DecimalPoint::kAmbiguous, expected);
  if (!sum.ok()) return sum.status();
  if (*sum > 0 && *sum < 1) return InvalidArgument(text, " is too small; expected ", expected);
  return static_cast<uint64_t>(std::llround(*sum));
}

template <size_t kCount>
std::string FormatUnits(uint64_t value, const std::array<Unit, kCount>& units) {
  for (const Unit& unit : units) {
    const auto size = static_cast<uint64_t>(unit.size);
    if (value >= size && value % size == 0) return Concat(value / size, unit.name);
  }
  return Concat(value, units.back().name);
}

}  // namespace

std::optional<double> ParseDecimal(std::string_view text) {
  double number = 0;
  if (!ParseNumber(WithoutDecoration(text), number) || !std::isfinite(number)) return std::nullopt;
  return number;
}

std::optional<int64_t> ParseWholeNumber(std::string_view text) {
  if (int64_t whole = 0; ParseNumber(WithoutDecoration(text), whole)) return whole;
  const std::optional<double> number = ParseDecimal(text);
  if (!number || std::trunc(*number) != *number || std::abs(*number) >= kMaxExactNumber ||
      MayHaveThousands(Trim(text))) {
    return std::nullopt;
  }
  return static_cast<int64_t>(*number);
}

absl::StatusOr<uint64_t> ParseDuration(std::string_view text) {
  return ParseUnits(text, kDurations, kDurationWords,
                    "a duration with its unit, such as 500ms, 30s, 2m, 1h or 7d");
}

std::optional<double> ParseMilliseconds(std::string_view text) {
  const auto sum = SumOfUnits(text, kDurations, kDurationWords, DecimalPoint::kDecimal, "");
  return sum.ok() ? std::optional(*sum) : std::nullopt;
}

std::string FormatDuration(uint64_t milliseconds) {
  return milliseconds == 0 ? "0s" : FormatUnits(milliseconds, kDurations);
}

absl::StatusOr<uint64_t> ParseSize(std::string_view text) {
  return ParseUnits(text, kSizes, kSizeWords,
                    "a size with its unit, such as 4096B, 64KiB, 1MiB or 2GiB");
}

std::string FormatSize(uint64_t bytes) { return FormatUnits(bytes, kSizes); }

absl::Status CheckNodeName(std::string_view name) {
  const bool valid =
      !name.empty() && name.size() <= limits::kMaxNodeNameBytes &&
      name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_.") == std::string_view::npos;
  if (valid) return absl::OkStatus();
  return InvalidArgument("expected a name of 1 to ", limits::kMaxNodeNameBytes,
                         " characters of a-z, 0-9, '-', '_' and '.'");
}

absl::Status CheckLabel(std::string_view label) {
  if (IsLabel(label)) return absl::OkStatus();
  return InvalidArgument("expected at most ", limits::kMaxLabelBytes, " bytes of printable UTF-8");
}

}  // namespace decentd
