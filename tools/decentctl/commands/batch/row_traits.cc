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

  // Pairs the rows that are alike in all these columns. Returns the other ones in which they
  // differ.
  HashedColumns PairByAll(const TraitsList& earlier, const HashedColumns& columns) {
    HashedColumns changed;
    for (const AlikeRows& rows : AlikeIn(earlier, columns)) {
      if (!Pair(rows)) continue;
      std::vector<CellHash> different;
      std::ranges::set_symmetric_difference(rows.before->cells, rows.now->cells,
                                            std::back_inserter(different));
      for (const CellHash& cell : different) changed.insert(cell.column);
    }
    return changed;
  }

  // Pairs the rows that share a value of one column, unless another column names a rival.
  void PairByAny(const TraitsList& earlier, const HashedColumns& columns) {
    std::vector<AlikeRows> candidates;
    std::map<Digest, std::set<Digest>> predecessors, successors;
    for (const uint64_t column : columns) {
      for (const AlikeRows& rows : AlikeIn(earlier, {column})) {
        if (std::ranges::count(rows.now->cells, column, &CellHash::column) == 0) continue;
        candidates.push_back(rows);
        predecessors[rows.now->key].insert(rows.before->key);
        successors[rows.before->key].insert(rows.now->key);
      }
    }
    for (const AlikeRows& rows : candidates) {
      if (predecessors[rows.now->key].size() == 1 && successors[rows.before->key].size() == 1) {
        Pair(rows);
      }
    }
  }

  Digest EarlierKey(const Digest& key) const {
    return matched_.contains(key) ? matched_.at(key) : key;
  }

 private:
  // Each is the only row of its table with their likeness.
  struct AlikeRows {
    const RowTraits *before, *now;
  };

  std::vector<AlikeRows> AlikeIn(const TraitsList& earlier, const HashedColumns& columns) const {
    std::vector<AlikeRows> alike;
    const auto before = OnlyRows(earlier, columns);
    for (const auto& [likeness, row] : OnlyRows(input_, columns)) {
      const auto found = before.find(likeness);
      if (row == nullptr || found == before.end() || found->second == nullptr) continue;
      alike.push_back({found->second, row});
    }
    return alike;
  }

  // False if one of them has its partner already.
  bool Pair(const AlikeRows& rows) {
    if (matched_.contains(rows.now->key) || free_.erase(rows.before->key) == 0) return false;
    matched_[rows.now->key] = rows.before->key;
    return true;
  }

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
  for (const uint64_t changed : match.PairByAll(all, {})) steady.erase(changed);
  // The shown rows come first, because an absent one can be an older version of them.
  for (const TraitsList* rows : {&shown, &absent}) match.PairByAll(*rows, steady);
  // A column can also have changed only in rows that share their prompt.
  const HashedColumns identifying = IdentifyingColumns(input, steady);
  for (const TraitsList* rows : {&shown, &absent}) match.PairByAny(*rows, identifying);
  for (size_t i = 0; i < keys.size(); ++i) keys[i] = match.EarlierKey(input[i].key);
}

}  // namespace decentd::evaluation
