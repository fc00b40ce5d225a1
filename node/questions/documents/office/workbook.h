// The cells of XLSX as a person sees them. Formulas give their stored results.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "node/questions/documents/office/number_format.h"
#include "node/questions/documents/office/package.h"
#include "node/questions/documents/office/sheet_values.h"

namespace decentd::office {

class Workbook {
 public:
  struct Sheet {
    std::string name, part;
    bool hidden;
  };
  struct Row {
    size_t number = 0;  // from 1
    bool hidden = false;
    std::vector<std::string> cells{};  // the last one is not empty
  };

  Workbook(Package& package, const std::string& part);

  const std::vector<Sheet>& sheets() const { return sheets_; }
  // For a table. It has hidden rows and columns too, but no empty rows. `values` can be null.
  void ReadRows(const Sheet& sheet, SheetValues* values,
                const std::function<void(const Row&)>& visit);
  // For a question: the cells that Excel shows, with their comments and links.
  std::string Text();

 private:
  struct Style {
    const NumberFormat* shown = nullptr;
    CellFormat stored{};
  };

  void ReadFormats(const std::string& part);
  std::string Shown(const Element& cell) const;
  void FillRow(const Sheet& sheet, const Element& stored, Row& row);
  void ClearHiddenByFormat(const Sheet& sheet, const Element& stored, Row& row);
  std::string SheetText(const Sheet& sheet, bool& has_cells);
  SheetCell Stored(const Element& cell) const;
  void KeepValues(const Element& stored, const Row& row, SheetValues& values) const;
  void ReadColumns(const Sheet& sheet, const Element& list, SheetValues* values);
  void WarnOfSymbols(const Element& item);

  Package& package_;
  std::vector<Sheet> sheets_;
  bool from_1904_ = false;
  std::string strings_;                   // the shared strings, without separators
  std::vector<size_t> string_starts_{0};  // and the end of the last one
  std::map<size_t, NumberFormat> formats_;
  std::map<size_t, SheetCell> marked_strings_;  // the shared strings with `runs`
  std::vector<Style> styles_;
};

}  // namespace decentd::office
