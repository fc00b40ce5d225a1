// The cells of a row. Each column serves one purpose, and the columns without one can be listed,
// so that none gets lost silently. Pure.
#pragma once

#include <stdexcept>
#include <string>
#include <vector>

#include "node/base/text/text.h"
#include "node/questions/report/json.h"

namespace decentd::evaluation {

using Texts = std::vector<std::string>;

// Thrown by all readers of a row.
struct BadRow : std::runtime_error {
  template <class... Parts>
  explicit BadRow(const char* first, const Parts&... parts)
      : runtime_error(Concat(first, parts...)) {}
};

struct Cell {
  std::string name{}, key{};  // as in the file, and its ColumnKey
  Json value{};               // null if the cell is blank
};

class Cells {
 public:
  // `row`: any other value than an object has no cells. `ignored` names columns.
  explicit Cells(const Json& row, const Texts& ignored = {});

  // Uses the first of these columns that is unused and not blank. "a.b" also names a member of a.
  // `exact`: if a is a text, ParseExactJson reads it.
  Cell Take(const Texts& names, bool exact = false);
  // Includes blank cells.
  std::vector<Cell> Unused() const;

 private:
  std::vector<Cell> cells_;
  std::vector<bool> used_;
};

// The first of these members that is not blank, or null.
Json Member(const Json& object, const Texts& names);

std::string CellText(const Json& cell);
// A single value is a list of one.
Texts CellTexts(const Json& cell);
// Cells of CSV contain lists and objects as text.
Json Unpacked(const Json& cell);
// For a column of lists. Also rejects [Rome, Lima], because an item can contain a comma.
Json UnpackedList(const Json& cell);

}  // namespace decentd::evaluation
