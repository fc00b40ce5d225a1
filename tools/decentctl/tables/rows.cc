#include "tools/decentctl/tables/rows.h"

#include <re2/re2.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "absl/strings/str_replace.h"
#include "crypto/digest.h"
#include "node/base/json/exact_json.h"
#include "node/base/text/text.h"
#include "tools/decentctl/base/user_text.h"

namespace decentd::evaluation {

nlohmann::ordered_json Row::Exact() const {
  return json.empty() ? cells : ParseExactJson<nlohmann::ordered_json>(json);
}

Rows::Rows(TableText table, const std::vector<std::string>& header, const HeaderTest& is_header)
    : text_(std::move(table.text)),
      header_(header),
      warnings_(std::move(table.warnings)),
      sheet_(std::move(table.sheet)),
      quotes_(table.quotes),
      of_spreadsheet_(table.of_spreadsheet) {
  text_ = absl::StrReplaceAll(text_, {{"\r\n", "\n"}, {"\r", "\n"}, {"\uFEFF", ""}, {"\x1A", ""}});
  RemoveMarkdownFence(text_);
  if (!of_sheet() && re2::RE2::PartialMatch(text_, R"(^([\s\[]|(#|//).*\n)*\{)")) {
    header_.clear();
    FindJsonRows();
    if (size() == 1) FindInnerRows(is_header);
  } else {
    FindCsvHeader(is_header);
  }
}

std::string Rows::Source(size_t row) const {
  return text_.substr(places_[row].offset, places_[row].bytes);
}

std::string Rows::Where(size_t line) const { return Concat(by_position_ ? "row " : "line ", line); }

Row Rows::At(size_t row) const { return separator_ == 0 ? JsonRow(row) : CsvRow(row); }

office::SheetRow Rows::StoredHeader() const { return sheet_->Row(header_line_, header_.size()); }

office::SheetRow Rows::StoredCells(size_t row) const {
  return sheet_->Row(places_[row].line, header_.size());
}

void Rows::KeepSample(size_t count) {
  std::multimap<Digest, Place> shuffled;
  for (size_t row = 0; row < size(); ++row)
    shuffled.emplace(Sha256(Trim(Source(row))), places_[row]);
  places_.clear();
  for (const auto& [rank, place] : shuffled) {
    if (size() < count) places_.push_back(place);
  }
  std::ranges::sort(places_, {}, &Place::offset);
}

std::vector<std::string> Rows::RescuedCells(size_t row, size_t columns) const {
  const std::string source = Source(row);
  std::vector<std::string> cells = separator_ == 0 ? std::vector<std::string>() : ExactCells(row);
  if (cells.empty() && separator_ != 0) {
    for (const std::string_view cell : Split(Trim(source), separator_)) cells.emplace_back(cell);
  }
  cells.resize(std::max(cells.size(), columns));
  if (separator_ == 0) cells.back() = Trim(source);
  for (size_t i = columns; i < cells.size(); ++i) cells[columns - 1] += separator_ + cells[i];
  cells.resize(columns);
  return cells;
}

std::vector<std::string> Rows::ColumnNames() const {
  std::vector<std::string> names = names_.empty() ? header_ : names_;
  std::set<std::string> known;
  for (size_t i = 0; separator_ == 0 && i < size(); ++i) {
    const Row row = At(i);
    if (!row.cells.is_object()) continue;
    for (const auto& cell : row.cells.items()) {
      if (known.insert(cell.key()).second) names.push_back(cell.key());
    }
  }
  return names;
}

std::string ColumnKey(std::string_view name) {
  std::string key = LowerCase(name);
  std::erase_if(key, [](char c) { return c == ' ' || c == '\n' || c == '_' || c == '-'; });
  return ContainsAny(key, {"\u00A0"}) ? absl::StrReplaceAll(key, {{"\u00A0", ""}}) : key;
}

}  // namespace decentd::evaluation
