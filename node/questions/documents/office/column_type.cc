#include "node/questions/documents/office/column_type.h"

#include <re2/re2.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/time/time.h"
#include "node/base/text/text.h"

namespace decentd::office {
namespace {

size_t FractionLength(const std::string& number) {
  const size_t point = number.find('.');
  return point == number.npos ? 0 : number.size() - point - 1;
}

std::optional<SheetCell> NumberInCell(std::string text, bool decimal_points) {
  // Excel keeps 15 digits. Long whole numbers are ids.
  constexpr size_t kMaxNumberBytes = 15, kMaxWholeBytes = 11;
  static const re2::RE2 plain(R"(-?(?:0|[1-9]\d*|[1-9]\d{0,2}(?:,\d{3})+)(?:\.\d+)?)");
  const bool is_whole = !ContainsAny(text, {".", ","});
  if (!(is_whole || decimal_points) || !re2::RE2::FullMatch(text, plain)) return std::nullopt;
  std::string code = std::erase(text, ',') > 0 ? "#,##0" : "0";
  const bool is_minus_zero = text[0] == '-' && text.find_first_not_of("-0.") == text.npos;
  if (is_minus_zero || text.size() > (is_whole ? kMaxWholeBytes : kMaxNumberBytes))
    return std::nullopt;
  if (const size_t length = FractionLength(text); length > 0)
    Append(code, ".", std::string(length, '0'));
  return SheetCell{SheetCell::Type::kNumber, text, {.code = code}};
}

// 01/02/2024 is ambiguous, and spreadsheets disagree before March 1900.
std::optional<SheetCell> DateInCell(const std::string& text, bool from_1904) {
  constexpr double kUnixEpoch = 25'569, kMarch1900 = 61, kYear1904 = 1'462, kYear10000 = 2'958'466;
  constexpr struct {
    const char *of_abseil, *of_excel;
  } kForms[] = {{"%Y-%m-%d", R"(yyyy\-mm\-dd)"},
                {"%Y-%m-%d %H:%M", R"(yyyy\-mm\-dd hh:mm)"},
                {"%Y-%m-%d %H:%M:%S", R"(yyyy\-mm\-dd hh:mm:ss)"},
                {"%d.%m.%Y", R"(dd\.mm\.yyyy)"}};
  for (const auto& form : kForms) {
    absl::Time time;
    if (!absl::ParseTime(form.of_abseil, text, &time, nullptr)) continue;
    if (absl::FormatTime(form.of_abseil, time, absl::UTCTimeZone()) != text) continue;
    double days = kUnixEpoch + absl::ToDoubleHours(time - absl::UnixEpoch()) / 24;
    if (from_1904) days -= kYear1904;
    if (days < kMarch1900 || days >= kYear10000) continue;
    return SheetCell{SheetCell::Type::kNumber, Concat(days), {.code = form.of_excel}};
  }
  return std::nullopt;
}

}  // namespace

void ColumnType::Observe(const std::string& text) {
  if (text.empty()) return;
  dates_ = dates_ && DateInCell(text, /*from_1904=*/false);
  numbers_ = numbers_ && NumberInCell(text, decimal_points_);
  if (!numbers_) return;
  const size_t decimals = FractionLength(text);
  const auto commas = std::ranges::count(text, ',');
  if (decimals > 0) decimals_.insert(decimals);
  has_padded_fraction_ |= decimals > 1 && text.ends_with('0');
  has_comma_ |= commas > 0;
  commas_group_ |= commas > 1 || (commas == 1 && decimals > 0);
}

// Beside 1.9, 1.10 can be a version. Without 1,200.50 or 1,200,000, the cell 1,200 can mean 1.2.
bool ColumnType::HasClearNumbers() const {
  const bool can_be_versions = has_padded_fraction_ && decimals_.size() > 1;
  return numbers_ && !can_be_versions && has_comma_ == commas_group_;
}

SheetCell ColumnType::CellOf(std::string text, bool from_1904) const {
  std::optional<SheetCell> cell;
  if (HasClearNumbers()) cell = NumberInCell(text, decimal_points_);
  if (dates_) cell = DateInCell(text, from_1904);
  return cell ? *std::move(cell) : TextCell(std::move(text));
}

}  // namespace decentd::office
