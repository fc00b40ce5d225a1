#include "node/questions/documents/office/shown_cells.h"

#include <algorithm>

#include "node/base/text/text.h"
#include "node/questions/documents/office/office.h"
#include "node/questions/documents/office/prose.h"

namespace decentd::office {
namespace {

constexpr size_t kMaxMergedRanges = 1'000'000, kMaxRangeSteps = 200'000'000;

bool IsZeroSize(const std::string& size) {
  double value = 1;
  return ParseNumber(size, value) && value == 0;
}

size_t RowOf(std::string_view reference) {
  size_t row = 0;
  const size_t digits = std::min(reference.find_first_of("0123456789"), reference.size());
  return ParseNumber(reference.substr(digits), row) ? row : 0;
}

}  // namespace

size_t ColumnOf(std::string_view reference) {
  size_t column = 0;
  for (const char c : reference.substr(0, 4)) {
    if (c >= 'A') column = 26 * column + static_cast<size_t>(c & 31);
  }
  return column;
}

bool IsHiddenLine(const Element& line) {
  return line.Flag("hidden") || IsZeroSize(line.Get(line.name == "row" ? "ht" : "width"));
}

CellRange CellRange::Of(std::string_view reference) {
  const std::string_view first = reference.substr(0, reference.find(':'));
  const std::string_view last = reference.substr(reference.find(':') + 1);
  return {RowOf(first), ColumnOf(first), RowOf(last), ColumnOf(last)};
}

ShownCells::ShownCells(Package& package, std::string sheet)
    : package_(package), sheet_(std::move(sheet)) {}

void ShownCells::AddLayout(const Element& element) {
  if (element.name == "cols") return AddColumns(element);
  if (element.name == "sheetFormatPr") {
    if (IsZeroSize(element.Get("defaultColWidth")))
      hidden_columns_.assign(kMaxSheetColumns + 1, true);
    return;
  }
  const CellRange range = CellRange::Of(element.Get("ref"));
  const bool is_valid = range.top > 0 && range.top <= range.bottom && range.left > 0 &&
                        range.left <= range.right && range.right <= kMaxSheetColumns;
  if (is_valid) merged_.emplace(Position(range.top, range.left), Merged{range});
  CheckLimit(merged_.size(), kMaxMergedRanges, "merged ranges");
}

void ShownCells::AddColumns(const Element& list) {
  hidden_columns_.resize(kMaxSheetColumns + 1);
  for (const Element& columns : list.children) {
    const size_t first = std::clamp<size_t>(columns.Number("min"), 1, kMaxSheetColumns);
    const size_t count = std::clamp(columns.Number("max"), first, kMaxSheetColumns) - first + 1;
    CountSteps(count);
    std::fill_n(hidden_columns_.begin() + static_cast<std::ptrdiff_t>(first), count,
                IsHiddenLine(columns));
  }
}

void ShownCells::AddRow(size_t number, bool hidden, std::vector<std::string> cells) {
  if (hidden) {
    hidden_rows_.resize(std::max(hidden_rows_.size(), number + 1));
    hidden_rows_[number] = true;
  }
  for (size_t column = 1; column <= cells.size(); ++column) {
    std::string& text = cells[column - 1];
    if (text.empty()) continue;
    if (const auto merged = merged_.find({number, column}); merged != merged_.end()) {
      CheckText(bytes_ += text.size());
      merged->second.text = std::move(text);
    } else if (hidden) {
      LeaveOut("or filtered rows", number);
    } else if (FirstShown(hidden_columns_, column, column) == 0) {
      LeaveOut("columns", number);
    } else {
      CheckText(bytes_ += text.size());
      Put({number, column}, std::move(text));
    }
  }
}

ShownCells::Rows ShownCells::TakeRows() {
  for (const auto& [first, merged] : merged_) ClearCovered(merged.range);
  for (auto& [first, merged] : merged_) {
    if (merged.text.empty()) continue;
    const CellRange& range = merged.range;
    const size_t row = FirstShown(hidden_rows_, range.top, range.bottom);
    const size_t column = FirstShown(hidden_columns_, range.left, range.right);
    if (row == 0 || column == 0) {
      LeaveOut(row == 0 ? "or filtered rows" : "columns", range.top);
    } else {
      Put({row, column}, std::move(merged.text));
    }
  }
  for (auto& [number, cells] : rows_) {
    while (!cells.empty() && cells.back().empty()) cells.pop_back();
  }
  std::erase_if(rows_, [](const auto& row) { return row.second.empty(); });
  return std::move(rows_);
}

bool ShownCells::Shows(const CellRange& range) const {
  if (range.top == 0 || range.left == 0) return true;  // the reference names no cell
  return FirstShown(hidden_rows_, range.top, range.bottom) != 0 &&
         FirstShown(hidden_columns_, range.left, range.right) != 0;
}

void ShownCells::LeaveOut(std::string_view parts, size_t row) {
  package_.LeaveOut(parts, Concat("row ", row, " of \"", sheet_, "\""));
}

void ShownCells::ClearCovered(const CellRange& range) {
  const auto end = rows_.upper_bound(range.bottom);
  for (auto row = rows_.lower_bound(range.top); row != end; ++row) {
    std::vector<std::string>& cells = row->second;
    CountSteps(1);
    for (size_t i = range.left - 1; i < std::min(range.right, cells.size()); ++i) {
      CountSteps(1);
      if (!cells[i].empty()) LeaveOut("values behind merged cells", row->first);
      cells[i].clear();
    }
  }
}

void ShownCells::Put(Position position, std::string text) {
  constexpr size_t kBytesOfEmptyCell = 3;  // in a TableLine
  const auto [row, column] = position;
  std::vector<std::string>& cells = rows_[row];
  if (cells.size() < column) {
    CheckText(bytes_ += kBytesOfEmptyCell * (column - cells.size()));
    cells.resize(column);
  }
  cells[column - 1] = std::move(text);
}

size_t ShownCells::FirstShown(const std::vector<bool>& hidden, size_t first, size_t last) const {
  for (size_t line = first; line <= last; ++line) {
    if (line >= hidden.size() || !hidden[line]) return line;
    CountSteps(1);
  }
  return 0;
}

void ShownCells::CountSteps(size_t steps) const {
  CheckLimit(steps_ += steps, kMaxRangeSteps, "cells in ranges");
}

}  // namespace decentd::office
