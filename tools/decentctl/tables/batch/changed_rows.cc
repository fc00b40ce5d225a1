#include "tools/decentctl/tables/batch/changed_rows.h"

#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <set>

#include "absl/strings/numbers.h"
#include "absl/strings/str_format.h"

namespace decentd::evaluation {
namespace {

std::string LooseText(const std::string& cell) {
  std::string text = LowerCase(cell);
  std::erase_if(text, [](unsigned char c) { return c <= ' ' || c == '\''; });
  std::string digits = text;
  std::erase(digits, ',');
  double number = 0;
  if (!absl::SimpleAtod(digits, &number)) return text;
  return absl::StrFormat("%.12g", number == 0 ? 0 : number);
}

// The present columns in which each value is also a written one.
std::set<size_t> UnchangedColumns(const std::vector<OutputRow>& written,
                                  const std::vector<OutputRow>& present) {
  std::vector<LooseCell> known;
  for (const OutputRow& row : written)
    known.insert(known.end(), row.cells.begin(), row.cells.end());
  std::ranges::sort(known);
  std::set<size_t> columns, changed;
  for (const OutputRow& row : present) {
    for (const LooseCell& cell : row.cells) {
      columns.insert(cell.column);
      if (!std::ranges::binary_search(known, cell)) changed.insert(cell.column);
    }
  }
  for (const size_t column : changed) columns.erase(column);
  return columns;
}

// Returns the rows that remain unknown.
std::vector<OutputRow*> MatchRows(const std::vector<OutputRow>& written,
                                  const std::vector<OutputRow*>& unknown,
                                  const std::function<std::string(const OutputRow&)>& traits_of) {
  if (unknown.empty()) return {};
  std::map<Digest, std::optional<Digest>> keys;  // no value if several keys have these traits
  for (const OutputRow& row : written) {
    std::optional<Digest>& only = keys.emplace(Sha256(traits_of(row)), row.key).first->second;
    if (only != row.key) only.reset();
  }
  std::vector<OutputRow*> left;
  for (OutputRow* row : unknown) {
    if (const std::optional<Digest> key = keys[Sha256(traits_of(*row))]) {
      row->key = *key;
    } else {
      left.push_back(row);
    }
  }
  return left;
}

}  // namespace

LooseCell LooseCellOf(const NamedCell& cell) {
  const std::hash<std::string> hash{};
  return {hash(cell.column), hash(LooseText(cell.text))};
}

std::vector<LooseCell> LooseCells(const NamedCells& cells, const ColumnSet& columns) {
  std::vector<LooseCell> loose;
  loose.reserve(columns.size());
  for (const NamedCell& cell : cells) {
    if (columns.contains(cell.column) && !IsBlank(cell.text)) loose.push_back(LooseCellOf(cell));
  }
  std::ranges::sort(loose);
  return loose;
}

void RestoreKeys(const std::vector<OutputRow>& written, std::vector<OutputRow>& present,
                 const std::function<std::vector<OutputRow>()>& input) {
  std::set<Digest> keys;
  for (const OutputRow& row : written) keys.insert(row.key);
  std::vector<OutputRow*> unknown;
  for (OutputRow& row : present) {
    if (!keys.contains(row.key)) unknown.push_back(&row);
  }
  unknown = MatchRows(written, unknown, [](const OutputRow& row) {
    std::string traits;
    for (const auto& [column, text] : row.cells) Append(traits, " ", column, "=", text);
    return traits;
  });
  if (unknown.empty()) return;
  for (const OutputRow& row : input()) keys.insert(row.key);
  // The round shows that the models have read the same cells.
  std::erase_if(unknown,
                [&](const OutputRow* row) { return row->round == 0 || keys.contains(row->key); });
  const std::set<size_t> unchanged = UnchangedColumns(written, present);
  MatchRows(written, unknown, [&](const OutputRow& row) {
    std::string traits = Concat(row.round);
    for (const auto& [column, text] : row.cells) {
      if (unchanged.contains(column)) Append(traits, " ", column, "=", text);
    }
    return traits;
  });
}

}  // namespace decentd::evaluation
