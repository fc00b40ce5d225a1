// Decides whether a column of texts, as CSV has them, becomes numbers or dates in a workbook. One
// doubtful cell keeps all as text, because a sum or a sorting of a mixed column is silently wrong.
// Call Observe for each cell, and then CellOf. Pure.
#pragma once

#include <cstddef>
#include <set>
#include <string>

#include "node/questions/documents/office/sheet_values.h"

namespace decentd::office {

class ColumnType {
 public:
  // Without `decimal_points`, 1.234 can mean 1234.
  explicit ColumnType(bool decimal_points = true) : decimal_points_(decimal_points) {}

  void Observe(const std::string& text);
  void ExcludeNumbers() { numbers_ = false; }
  // The cell's format shows exactly this text.
  SheetCell CellOf(std::string text, bool from_1904 = false) const;

 private:
  bool HasClearNumbers() const;

  bool decimal_points_;
  bool numbers_ = true, dates_ = true;
  std::set<size_t> decimals_;  // the lengths of the fractions
  bool has_padded_fraction_ = false, has_comma_ = false, commas_group_ = false;
};

}  // namespace decentd::office
