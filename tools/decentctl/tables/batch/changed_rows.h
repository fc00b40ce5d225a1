// Recognises the rows of an output whose input cells have changed since it was written. When a
// spreadsheet saves CSV, it turns 007 into 7, and writes dates and amounts in its own way. Pure.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "tools/decentctl/tables/batch/row_key.h"

namespace decentd::evaluation {

// Hashes that ignore case, spaces and the spelling of plain numbers.
struct LooseCell {
  size_t column, text;

  friend auto operator<=>(const LooseCell&, const LooseCell&) = default;
};
LooseCell LooseCellOf(const NamedCell& cell);
std::vector<LooseCell> LooseCells(const NamedCells& cells, const ColumnSet& columns);

// Has hashes in place of texts, because a merge holds each row of two large files.
struct OutputRow {
  size_t line = 0;
  Digest key{};
  std::vector<LooseCell> cells{};  // of the input
  size_t round = 0;                // the hash of its cell, or 0 for an empty one
  std::string decision{};
  std::vector<LooseCell> added{};  // the other cells that `batch` has added, also blank ones
  bool answered = false;
};

// Gives a changed row the key of the only written row that it can be. Either all their loose cells
// are equal, or their rounds and all columns without a change are. The second way does not apply to
// rows that the input has too. `input` runs only if it is needed.
void RestoreKeys(const std::vector<OutputRow>& written, std::vector<OutputRow>& present,
                 const std::function<std::vector<OutputRow>()>& input);

}  // namespace decentd::evaluation
