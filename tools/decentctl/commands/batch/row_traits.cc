#include "tools/decentctl/commands/batch/row_traits.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "node/core/check.h"

namespace decentd::evaluation {
namespace {

using HashedColumns = std::set<uint64_t>;
using TraitsList = std::vector<const RowTraits*>;

// The prompt's cells, and those of some further columns.
using Likeness = std::pair<uint64_t, std::vector<CellHash>>;

Likeness LikenessOf(const RowTraits& row, const HashedColumns& columns) {
  Likeness likeness{row.read, {}};
  std::ranges::copy_if(row.cells, std::back_inserter(likeness.second),
                       [&](const CellHash& cell) { return columns.contains(cell.column); });
  return likeness;
}

// Null if rows with different keys are alike.
std::map<Likeness, const RowTraits*> OnlyRows(const TraitsList& rows,
                                              const HashedColumns& columns) {
  std::map<Likeness, const RowTraits*> only;
  for (const RowTraits* row : rows) {
    if (row->read == 0) continue;
    const RowTraits*& first = only.emplace(LikenessOf(*row, columns), row).first->second;
    if (first != nullptr && first->key != row->key) first = nullptr;
  }
  return only;
}

TraitsList ListOfTraits(const std::vector<RowTraits>& rows) {
  TraitsList list;
  for (const RowTraits& row : rows) list.push_back(&row);
  return list;
}

// The columns in which no two rows have the same value, such as a ticket's number.
HashedColumns IdentifyingColumns(const std::vector<RowTraits>& rows, HashedColumns columns) {
  std::map<CellHash, Digest> owners;
  for (const RowTraits& row : rows) {
    for (const CellHash& cell : row.cells) {
      if (!columns.contains(cell.column)) continue;
      if (owners.emplace(cell, row.key).first->second != row.key) columns.erase(cell.column);
    }
  }
  return columns;
}

// The state of one call of MatchByPrompt.
class PromptMatch {
 public:
  PromptMatch(const TraitsList& earlier, const std::vector<RowTraits>& input,
              const std::vector<Digest>& keys)
      : input_(ListOfTraits(input)) {
    for (const RowTraits* row : earlier) free_.insert(row->key);
    for (size_t i = 0; i < input.size(); ++i) {
      const bool is_matched = keys[i] != input[i].key || free_.contains(keys[i]);
      if (is_matched) matched_[input[i].key] = keys[i];
    }
    for (const Digest& key : keys) free_.erase(key);
  }

  // Returns the columns in which the rows of a new pair differ.
  HashedColumns Pair(const TraitsList& earlier, const HashedColumns& columns) {
    HashedColumns changed;
    const auto before = OnlyRows(earlier, columns);
    for (const auto& [likeness, row] : OnlyRows(input_, columns)) {
      const auto found = before.find(likeness);
      if (row == nullptr || found == before.end() || found->second == nullptr) continue;
      const RowTraits& old = *found->second;
      if (matched_.contains(row->key) || free_.erase(old.key) == 0) continue;
      matched_[row->key] = old.key;
      std::vector<CellHash> different;
      std::ranges::set_symmetric_difference(old.cells, row->cells, std::back_inserter(different));
      for (const CellHash& cell : different) changed.insert(cell.column);
    }
    return changed;
  }

  Digest EarlierKey(const Digest& key) const {
    return matched_.contains(key) ? matched_.at(key) : key;
  }

 private:
  const TraitsList input_;
  std::set<Digest> free_;             // earlier keys without a row of the input
  std::map<Digest, Digest> matched_;  // the earlier keys by those of the input
};

}  // namespace

uint64_t StableHash(std::string_view text) {
  const Digest digest = Sha256(text);
  uint64_t hash = 0;
  for (size_t i = 0; i < sizeof(hash); ++i) hash = hash << 8 | digest.bytes[i];
  return hash;
}

std::vector<CellHash> CellHashes(const NamedCells& cells, const ColumnSet& columns) {
  std::vector<CellHash> hashes;
  for (const auto& [column, text] : cells) {
    if (!columns.contains(column) || IsBlank(text)) continue;
    hashes.push_back({StableHash(column), StableHash(WithPlainLines(text))});
  }
  std::ranges::sort(hashes);
  return hashes;
}

void MatchByPrompt(const EarlierRows& earlier, const std::vector<RowTraits>& input,
                   const ColumnSet& common, std::vector<Digest>& keys) {
  Require(keys.size() == input.size(), "each row of the input has a key");
  const TraitsList shown = ListOfTraits(earlier.shown), absent = ListOfTraits(earlier.absent);
  TraitsList all = shown;
  all.insert(all.end(), absent.begin(), absent.end());
  PromptMatch match(all, input, keys);
  HashedColumns steady;
  for (const std::string& column : common) steady.insert(StableHash(column));
  for (const uint64_t changed : match.Pair(all, {})) steady.erase(changed);
  // A column can also have changed only in rows that share their prompt.
  for (const HashedColumns& columns : {steady, IdentifyingColumns(input, steady)}) {
    // An absent row can be an older version of a shown one.
    match.Pair(shown, columns);
    match.Pair(absent, columns);
  }
  for (size_t i = 0; i < keys.size(); ++i) keys[i] = match.EarlierKey(input[i].key);
}

}  // namespace decentd::evaluation
