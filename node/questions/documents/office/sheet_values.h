// The cells of a sheet as the file stores them. Models read 1234.56 as "1,235" if the sheet shows
// it so, but a copy of the sheet needs the value, its type and its format. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

namespace decentd::office {

// The parts of a cell's style that affect its meaning.
struct CellFormat {
  size_t built_in = 0;  // applies without a code; its look depends on the reader's country
  std::string code{};
  bool struck = false;
  std::string symbol_font{};

  friend auto operator<=>(const CellFormat&, const CellFormat&) = default;
};
inline constexpr size_t kTextFormat = 49;  // a typed "1.10" or "1-2" stays a text

struct SheetCell {
  // The letters are those of the file. Most programs store a date as a number.
  enum class Type : char {
    kEmpty = ' ',
    kText = 's',
    kNumber = 'n',
    kBoolean = 'b',
    kError = 'e',
    kIsoDate = 'd'
  };
  Type type = Type::kEmpty;
  std::string value{};  // of a formula, its result
  CellFormat format{};
  std::string runs{};  // XML of a text whose parts are struck out, raised or lowered
};
using SheetRow = std::vector<SheetCell>;

SheetCell TextCell(std::string text);

// For an element or an attribute of a workbook.
std::string XmlText(std::string_view text);

// All texts share one buffer, because a million SheetCells need 150 MB.
class SheetValues {
 public:
  // Rows count from 1, and columns from 0. `style` is a position in `formats`.
  void BeginRow(size_t number);
  void Add(size_t column, const SheetCell& cell, size_t style);
  SheetRow Row(size_t number, size_t columns) const;
  // Removes the latest row, and returns its cells. REQUIRES: each earlier row was taken.
  SheetRow TakeRow();

  std::vector<CellFormat> formats;
  std::vector<bool> hidden_columns;
  bool from_1904 = false;  // the day from which dates count

 private:
  struct Entry {
    uint32_t offset, value_bytes, runs_bytes, style;
    uint16_t column;
    SheetCell::Type type;
  };
  std::string texts_;
  std::deque<Entry> entries_;
  std::vector<size_t> first_entries_;  // by row
};

}  // namespace decentd::office
