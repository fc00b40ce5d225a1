// Recognises a row of the input after cells have changed that no model reads, such as a status or
// the time of the export. A user's label thus stays with its row. Pure.
//
// FindAnchors looks for the row in three steps:
//  1. A row in which all cells are unchanged.
//  2. A row with the same prompt and the same id. If the table has no id, each column that varied
//     in the original table must match instead.
//  3. A row with the same prompt, if this prompt has never occurred in two rows.
//
// The id is a column of unique values that the prompt does not use: the column `id`, or else the
// leftmost such column. Times, fractions and row numbers are the last choice, because an export can
// change them. If two equally suitable columns point to different rows, the label is left out.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tools/decentctl/tables/batch/row_key.h"

namespace decentd::evaluation {

// 0 for an empty text. These hashes are stored, so they must not change.
uint64_t StableHash(std::string_view text);

struct RowTraits {
  Digest key{};
  Digest narrow_key{};            // without the columns that the last output lacks
  uint64_t read = 0;              // the hash of all that the prompt inserts, or 0 if that is blank
  std::vector<uint64_t> cells{};  // hashes by column; the last ones can be missing

  uint64_t Cell(size_t column) const { return column < cells.size() ? cells[column] : 0; }
};

struct TableTraits {
  Texts columns{};  // from left to right
  ColumnSet read_columns{};
  ColumnSet measured_columns{};  // with a date, a time or a fraction, which an export can update
  std::vector<RowTraits> rows{};
};

// The evidence that separates a row from others with the same prompt. Its numbers are stored.
enum class RowEvidence {
  kCells = 0,  // all columns that vary in its table
  kId = 1,     // its table's id column
  kNone = 2,   // its cells have proved unreliable
};

// Describes a row within its own table, so that later exports can be searched for it.
struct RowAnchor {
  uint64_t read = 0;
  size_t copies = 1;      // the rows with its key
  bool is_alone = false;  // no other row was seen with its prompt
  RowEvidence evidence = RowEvidence::kCells;
  Texts columns{};  // of the evidence
  std::vector<uint64_t> cells{};
  std::map<std::string, uint64_t> other_ids{};  // by column, if the table's id is a guess
};
using RowAnchors = std::map<Digest, RowAnchor>;  // by RowKey

RowAnchors AnchorsOf(const TableTraits& table);
// Needs a column that is named as an id, because a time of the last change is unique too.
bool HaveDifferentIds(const RowAnchor& a, const RowAnchor& b);

// By row: the key of the only anchor that it can be.
using FoundAnchors = std::vector<std::optional<Digest>>;
FoundAnchors FindAnchors(const RowAnchors& anchors, const TableTraits& table);

// Withdraws the evidence that the export `now` refutes: a prompt has got a second row, the id is
// only a row's number, or a row without an id has changed.
void WeakenAnchors(const TableTraits& before, const TableTraits& now, RowAnchors& anchors);

}  // namespace decentd::evaluation
