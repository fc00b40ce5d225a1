// Reads the rows of JSON Lines, of a JSON document, or of CSV as spreadsheets save it. Pure.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "nlohmann/json.hpp"
#include "node/questions/documents/csv.h"
#include "node/questions/documents/office/sheet_values.h"

namespace decentd::evaluation {

struct Row {
  size_t line = 0;                 // or the position from 1, if one line or object has all rows
  nlohmann::ordered_json cells{};  // by the names in the file; cells of CSV are texts
  std::string problem{};           // if set, the row has no cells
  std::string json{};              // the source of a row of JSON

  // The cells, with the numbers of ParseExactJson.
  nlohmann::ordered_json Exact() const;
};

struct TableText {
  std::string text{};  // UTF-8
  bool quotes = true;  // as in CsvStyle
  // If the text is of ReadSheet. A row's line is then its number in the sheet.
  std::shared_ptr<const office::SheetValues> sheet{};
  bool of_spreadsheet = false;  // the encoding or the ends of lines are those of Excel
  std::vector<std::string> warnings{};
};

// Keeps only the text and each row's place in it, because parsed rows need many times their size.
// Thread-safe.
class Rows {
 public:
  // The header of CSV is `header`, or else the first row that `is_header` accepts. Without one,
  // there are no rows.
  using HeaderTest = std::function<bool(const std::vector<std::string>&)>;
  Rows(TableText table, const std::vector<std::string>& header, const HeaderTest& is_header);

  size_t size() const { return places_.size(); }
  Row At(size_t row) const;
  std::string Source(size_t row) const;  // as the file spells it
  std::string Where(size_t line) const;  // "line 3", or "row 3" if Row::line is a position
  // Of CSV. The cells keep their outer spaces, unless the header shows that these are the layout.
  std::vector<std::string> ExactCells(size_t row) const;
  // Of a row with a problem: one text for each column. The last one has all that is left.
  std::vector<std::string> RescuedCells(size_t row, size_t columns) const;
  // In the file's order. Columns with equal names become NAME#1 and NAME#2.
  std::vector<std::string> ColumnNames() const;
  // Both REQUIRE of_sheet(), and return one cell for each column.
  office::SheetRow StoredHeader() const;
  office::SheetRow StoredCells(size_t row) const;

  // Leaves a random sample in the file's order. It depends only on the rows. Not thread-safe.
  void KeepSample(size_t count);

  char separator() const { return separator_; }  // 0 for JSON
  bool of_sheet() const { return sheet_ != nullptr; }
  const office::SheetValues& sheet() const { return *sheet_; }
  bool of_spreadsheet() const { return of_spreadsheet_ || separator_ == ';'; }
  // About guesses, and about lines that are no rows of their own.
  const std::vector<std::string>& warnings() const { return warnings_; }
  // The line of the header if the file has text above it, and otherwise 0.
  size_t late_header_line() const { return late_header_line_; }
  // If that header can also be a row of a table that begins above it: the table's first row.
  const std::string& rival_header() const { return rival_header_; }
  // Ends an error if the search for the header has stopped at its limit. Otherwise empty.
  const std::string& header_limit() const { return header_limit_; }
  // Of CSV, as the file spells it. Without one, the cells of the first row.
  const std::vector<std::string>& header() const { return header_; }
  bool header_is_given() const { return header_line_ == 0; }

 private:
  struct Place {
    size_t line, offset, bytes;
  };
  // rows_json.cc
  void FindJsonRows();
  void FindInnerRows(const HeaderTest& is_header);
  Row JsonRow(size_t index) const;
  // rows_csv.cc
  Row CsvRow(size_t index) const;
  void FindCsvHeader(const HeaderTest& is_header);
  void UseHeader(TextCursor start, const HeaderTest& is_header);
  void FindCsvRows(TextCursor in, size_t max_columns);
  size_t LineOf(const TextCursor& place) const;

  std::string text_;
  std::vector<Place> places_;
  std::vector<std::string> header_, names_, warnings_;
  std::string header_problem_, rival_header_, header_limit_;
  std::shared_ptr<const office::SheetValues> sheet_;
  size_t header_line_ = 0, late_header_line_ = 0;
  char separator_ = 0;
  bool quotes_, of_spreadsheet_, padded_ = false, by_position_ = false;
};

// The name without case, spaces, '_' and '-'.
std::string ColumnKey(std::string_view name);

}  // namespace decentd::evaluation
