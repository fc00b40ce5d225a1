#include "tools/decentctl/tables/batch/row_key.h"

#include <re2/re2.h>
#include <algorithm>
#include <charconv>
#include <map>
#include <utility>
#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_replace.h"

namespace decentd::evaluation {
namespace {

// Spreadsheets save 15 digits, and round a last decimal 5 away from zero.
std::string WithSavedDigits(double number) {
  static const re2::RE2 tie(R"((\.\d{14})5e)");
  char digits[32];
  std::string shortest(
      digits, std::to_chars(digits, std::end(digits), number, std::chars_format::scientific).ptr);
  if (re2::RE2::Replace(&shortest, tie, R"(\19e)")) ParseNumber(shortest, number);
  return absl::StrFormat("%.15g", number);
}

}  // namespace

std::string WithPlainLines(const std::string& text) {
  if (text.find('\r') == text.npos) return std::string(Trim(text));
  return std::string(Trim(absl::StrReplaceAll(text, {{"\r\n", "\n"}, {"\r", "\n"}})));
}

Texts KeyColumns(Texts header) {
  std::map<std::string, size_t> seen;
  for (std::string& name : header) {
    name = WithPlainLines(name);
    if (const size_t count = ++seen[name]; count > 1) Append(name, "#", count);
  }
  return header;
}

NamedCells WithColumns(const Texts& columns, Texts cells) {
  NamedCells named;
  cells.resize(std::max(cells.size(), columns.size()));
  for (size_t i = 0; i < cells.size(); ++i) {
    named.push_back({i < columns.size() ? columns[i] : Concat("#", i + 1), std::move(cells[i])});
  }
  return named;
}

Texts KeyTexts(const office::SheetRow& cells) {
  using enum office::SheetCell::Type;
  Texts texts;
  for (const office::SheetCell& cell : cells) {
    double number = 0;
    // A long id keeps all its digits.
    const bool is_whole = cell.value.find_first_of(".eE") == std::string::npos;
    if (cell.type == kNumber && !is_whole && absl::SimpleAtod(cell.value, &number)) {
      texts.push_back(WithSavedDigits(number));
    } else if (cell.type == kBoolean) {
      texts.emplace_back(cell.value == "1" ? "TRUE" : "FALSE");
    } else {
      texts.push_back(cell.value);
    }
  }
  return texts;
}

Digest RowKey(const NamedCells& cells, const ColumnSet& columns) {
  Texts parts;
  for (const auto& [column, cell] : cells) {
    if (!columns.contains(column) || IsBlank(cell)) continue;
    const std::string text = WithPlainLines(cell);
    parts.push_back(Concat(column.size(), ":", column, text.size(), ":", text));
  }
  std::ranges::sort(parts);
  return Sha256(Join(parts, ""));
}

}  // namespace decentd::evaluation
