// Recognises a row of the input after cells have changed that no model reads, such as a status or
// the time of the export. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "tools/decentctl/commands/batch/row_key.h"

namespace decentd::evaluation {

// These hashes are stored, so they must not change.
struct CellHash {
  uint64_t column, text;

  friend auto operator<=>(const CellHash&, const CellHash&) = default;
};
uint64_t StableHash(std::string_view text);
// Sorted, and without blank cells.
std::vector<CellHash> CellHashes(const NamedCells& cells, const ColumnSet& columns);

struct RowTraits {
  Digest key{};
  uint64_t read = 0;  // the hash of all that the prompt inserts, or 0 if that is blank
  std::vector<CellHash> cells{};
};

struct EarlierRows {
  std::vector<RowTraits> shown{};   // in the present output
  std::vector<RowTraits> absent{};  // they have left it, and can return
};

// `keys` has the earlier key of each row of the input, or else its own. This replaces the latter
// if exactly one earlier row can be the same, and if only one row of the input can be that one.
// The prompt's cells are always equal. Among rows that share them, further cells decide: those of
// the `common` columns in which no recognised row has changed.
void MatchByPrompt(const EarlierRows& earlier, const std::vector<RowTraits>& input,
                   const ColumnSet& common, std::vector<Digest>& keys);

}  // namespace decentd::evaluation
