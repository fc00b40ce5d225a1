// The cells of one sheet that Excel shows (ECMA-376, part 1, 18.3.1).
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/questions/documents/office/package.h"

namespace decentd::office {

// From 1, as in "AB7". 0 without letters.
size_t ColumnOf(std::string_view reference);

// For a "row" and a "col". A size of 0 hides them too.
bool IsHiddenLine(const Element& line);

// A rectangle of cells. Rows and columns count from 1, and both ends belong to it.
struct CellRange {
  size_t top = 0, left = 0, bottom = 0, right = 0;

  static CellRange Of(std::string_view reference);  // "B2:C7" or "B2"
};

// Receives the layout of a sheet, and then its rows. Invariant: `rows_` has no cell of a hidden row
// or column.
class ShownCells {
 public:
  using Rows = std::map<size_t, std::vector<std::string>>;  // by number; no row is empty

  // `sheet` is its name, for warnings.
  ShownCells(Package& package, std::string sheet);

  // `element`: "sheetFormatPr", "cols" or "mergeCell".
  void AddLayout(const Element& element);
  // REQUIRES: the layout is complete.
  void AddRow(size_t number, bool hidden, std::vector<std::string> cells);
  // A merged range shows only its first cell's text, in the first cell that is not hidden.
  Rows TakeRows();

  // Whether any cell of the range is in a shown row and a shown column. REQUIRES: all rows.
  bool Shows(const CellRange& range) const;

 private:
  using Position = std::pair<size_t, size_t>;  // the row and the column
  struct Merged {
    CellRange range;
    std::string text{};  // of its first cell
  };

  void AddColumns(const Element& list);
  void LeaveOut(std::string_view parts, size_t row);
  void ClearCovered(const CellRange& range);
  void Put(Position position, std::string text);
  // The first line from `first` to `last` that is not hidden, or 0.
  size_t FirstShown(const std::vector<bool>& hidden, size_t first, size_t last) const;
  void CountSteps(size_t steps) const;

  Package& package_;
  const std::string sheet_;
  std::vector<bool> hidden_rows_, hidden_columns_;  // by number
  std::map<Position, Merged> merged_;               // by the first cell
  Rows rows_;
  size_t bytes_ = 0;
  mutable size_t steps_ = 0;  // bounds the work for ranges that overlap
};

}  // namespace decentd::office
