// A row is identified by its input cells, as the output has them. Its position, the order of the
// columns and empty cells do not count. Pure.
#pragma once

#include <set>
#include <string>
#include <vector>
#include "crypto/digest.h"
#include "node/questions/documents/office/sheet_values.h"
#include "tools/decentctl/tables/cells.h"

namespace decentd::evaluation {

struct NamedCell {
  std::string column, text;
};
using NamedCells = std::vector<NamedCell>;
using ColumnSet = std::set<std::string>;

// Programs differ in their ends of lines. Also trims the text.
std::string WithPlainLines(const std::string& text);
// The same name for each column, whichever program has saved the header.
Texts KeyColumns(Texts header);
// Cells beyond the header are named by their position.
NamedCells WithColumns(const Texts& columns, Texts cells);
// The values without their formats, with the digits that spreadsheets keep.
Texts KeyTexts(const office::SheetRow& cells);

// These keys are stored, so their bytes must not change.
Digest RowKey(const NamedCells& cells, const ColumnSet& columns);

}  // namespace decentd::evaluation
