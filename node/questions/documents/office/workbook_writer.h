// Writes one table as XLSX. Thread-safe.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "node/questions/documents/document.h"
#include "node/questions/documents/office/sheet_values.h"

namespace decentd::office {

inline constexpr char kNewSheetName[] = "Sheet1";

struct NewSheet {
  // A list that each cell of one column offers.
  struct Choices {
    size_t column = 0;
    std::vector<std::string> texts{};
    bool exclusive = true;  // a spreadsheet rejects other texts
  };

  SheetRow header{};
  size_t rows = 0;
  std::function<absl::StatusOr<SheetRow>(size_t row)> cells_of{};
  std::vector<bool> hidden_columns{};
  std::set<size_t> narrow_columns{};  // they show only the beginning of each cell
  bool from_1904 = false;
  size_t coloured_column = 0;
  std::map<std::string, unsigned> colours{};  // 0xRRGGBB by the cell's text
  Choices choices{};
};

// Returns whether the text was too long for a cell.
bool CutToCell(std::string& text);

// The content is a workbook with a frozen header and a filter, and without formulas.
absl::StatusOr<Document> WriteWorkbook(const NewSheet& sheet);

}  // namespace decentd::office
