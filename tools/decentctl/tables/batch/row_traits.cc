#include "tools/decentctl/tables/batch/row_traits.h"

#include <algorithm>
#include <set>
#include <utility>

namespace decentd::evaluation {
namespace {

using RowNumbers = std::vector<size_t>;
using CellHashes = std::vector<uint64_t>;

// Shorter than `columns` if the table lacks one.
CellHashes CellsIn(const TableTraits& table, const RowTraits& row, const Texts& columns) {
  CellHashes cells;
  for (const std::string& name : columns) {
    const auto found = std::ranges::find(table.columns, name);
    if (found == table.columns.end()) break;
    cells.push_back(row.Cell(static_cast<size_t>(found - table.columns.begin())));
  }
  return cells;
}

template <class Trait>
std::map<Trait, RowNumbers> RowsByTrait(const TableTraits& table, Trait RowTraits::*trait) {
  std::map<Trait, RowNumbers> rows;
  for (size_t i = 0; i < table.rows.size(); ++i) rows[table.rows[i].*trait].push_back(i);
  return rows;
}

bool HaveOneKey(const TableTraits& table, const RowNumbers& rows) {
  return std::ranges::all_of(
      rows, [&](size_t row) { return table.rows[row].key == table.rows[rows[0]].key; });
}

// Programs number their rows from 0, from 1, or below a header from 2.
bool IsRowCounter(const TableTraits& table, size_t column) {
  for (size_t first = 0; first <= 2; ++first) {
    size_t number = first;
    const auto is_next = [&](const RowTraits& row) {
      return row.Cell(column) == StableHash(Concat(number++));
    };
    if (std::ranges::all_of(table.rows, is_next)) return true;
  }
  return false;
}

bool IsNamedAsId(const std::string& column) { return LowerCase(column).ends_with("id"); }

enum class IdRank { kUnfit, kCounter, kMeasured, kDistinct, kNamed };

IdRank RankAsId(const TableTraits& table, size_t column) {
  std::map<uint64_t, Digest> owners;
  size_t filled = 0;
  for (const RowTraits& row : table.rows) {
    if (row.Cell(column) == 0) continue;
    if (owners.emplace(row.Cell(column), row.key).first->second != row.key) return IdRank::kUnfit;
    ++filled;
  }
  const std::string name = LowerCase(table.columns[column]);
  if (name == "id" && filled > 0) return IdRank::kNamed;
  if (2 * filled <= table.rows.size()) return IdRank::kUnfit;
  if (!IsNamedAsId(name) && IsRowCounter(table, column)) return IdRank::kCounter;
  if (table.measured_columns.contains(table.columns[column])) return IdRank::kMeasured;
  return IdRank::kDistinct;
}

struct EvidenceColumns {
  Texts id{};         // at most one: the leftmost of the best rank
  Texts other_ids{};  // of the same rank
  Texts varying{};
};

EvidenceColumns EvidenceColumnsOf(const TableTraits& table) {
  EvidenceColumns columns;
  IdRank best = IdRank::kUnfit;
  for (size_t i = 0; i < table.columns.size(); ++i) {
    const std::string& name = table.columns[i];
    if (table.read_columns.contains(name)) continue;
    const auto differs = [&](const RowTraits& row) { return row.Cell(i) != table.rows[0].Cell(i); };
    if (std::ranges::any_of(table.rows, differs)) columns.varying.push_back(name);
    if (const IdRank rank = RankAsId(table, i); rank > best) {
      best = rank;
      columns.id = {name};
      columns.other_ids.clear();
    } else if (rank == best && rank != IdRank::kUnfit && !IsNamedAsId(columns.id[0])) {
      columns.other_ids.push_back(name);
    }
  }
  return columns;
}

// The counters in which a row with a prompt of its own has received another row's number.
ColumnSet RenumberedColumns(const TableTraits& before, const TableTraits& now) {
  ColumnSet renumbered;
  for (size_t i = 0; i < now.columns.size(); ++i) {
    if (!IsRowCounter(now, i)) continue;
    const Texts column{now.columns[i]};
    std::set<CellHashes> used;
    for (const RowTraits& row : before.rows) used.insert(CellsIn(before, row, column));
    auto earlier = RowsByTrait(before, &RowTraits::read);
    for (const auto& [read, rows] : RowsByTrait(now, &RowTraits::read)) {
      if (rows.size() != 1 || earlier[read].size() != 1) continue;
      const CellHashes number = CellsIn(now, now.rows[rows[0]], column);
      if (used.contains(number) && number != CellsIn(before, before.rows[earlier[read][0]], column))
        renumbered.insert(now.columns[i]);
    }
  }
  return renumbered;
}

// The state of one call of FindAnchors. Each step pairs only what the earlier ones have left.
class AnchorSearch {
 public:
  AnchorSearch(const RowAnchors& anchors, const TableTraits& table)
      : anchors_(anchors), table_(table), found_(table.rows.size()) {}

  FoundAnchors Find() {
    PairByKey();
    PairByEvidence(RowEvidence::kId);
    PairByNarrowKey();
    PairByEvidence(RowEvidence::kCells);
    PairByPrompt();
    return std::move(found_);
  }

 private:
  struct Likeness {
    uint64_t read;
    CellHashes cells;

    bool operator<(const Likeness& other) const {
      return read != other.read ? read < other.read : cells < other.cells;
    }
  };

  bool TrustsKey(const Digest& key) const {
    return anchors_.contains(key) && anchors_.at(key).evidence != RowEvidence::kNone;
  }

  void PairByKey() {
    for (const auto& [key, rows] : RowsByTrait(table_, &RowTraits::key)) {
      if (TrustsKey(key)) Claim(key, rows);
    }
    GrantSoleClaims();
  }

  void PairByNarrowKey() {
    for (const auto& [key, rows] : RowsByTrait(table_, &RowTraits::narrow_key)) {
      if (TrustsKey(key) && rows.size() <= anchors_.at(key).copies) Claim(key, rows);
    }
    GrantSoleClaims();
  }

  const RowNumbers& RowsLike(const Texts& columns, const Likeness& likeness) {
    std::map<Likeness, RowNumbers>& rows = indexes_[columns];
    if (rows.empty()) {
      for (size_t i = 0; i < table_.rows.size(); ++i)
        rows[{table_.rows[i].read, CellsIn(table_, table_.rows[i], columns)}].push_back(i);
    }
    return rows[likeness];
  }

  // Whether another column that can be the id names other rows.
  bool IsDisputed(const RowAnchor& anchor, const RowNumbers& rows) {
    return std::ranges::any_of(anchor.other_ids, [&](const auto& id) {
      const RowNumbers& named = RowsLike({id.first}, {anchor.read, {id.second}});
      return !named.empty() && !std::ranges::includes(named, rows);
    });
  }

  void PairByEvidence(RowEvidence evidence) {
    for (const auto& [key, anchor] : anchors_) {
      if (anchor.evidence != evidence || anchor.columns.empty() || paired_.contains(key)) continue;
      const RowNumbers& rows = RowsLike(anchor.columns, {anchor.read, anchor.cells});
      if (!IsDisputed(anchor, rows)) ClaimIfOneRow(key, rows);
    }
    GrantSoleClaims();
  }

  void PairByPrompt() {
    std::map<uint64_t, size_t> counts;
    for (const auto& [key, anchor] : anchors_) ++counts[anchor.read];
    auto rows = RowsByTrait(table_, &RowTraits::read);
    for (const auto& [key, anchor] : anchors_) {
      if (anchor.is_alone && counts[anchor.read] == 1) ClaimIfOneRow(key, rows[anchor.read]);
    }
    GrantSoleClaims();
  }

  // Different rows become equal when an export lacks their id, so their number counts too.
  void ClaimIfOneRow(const Digest& key, const RowNumbers& rows) {
    if (rows.size() <= anchors_.at(key).copies && HaveOneKey(table_, rows)) Claim(key, rows);
  }

  // All rows or none, because the person can have meant just the one that is taken.
  void Claim(const Digest& key, const RowNumbers& rows) {
    const auto is_taken = [&](size_t row) { return found_[row].has_value(); };
    if (paired_.contains(key) || std::ranges::any_of(rows, is_taken)) return;
    for (const size_t row : rows) claims_[row].push_back(key);
  }

  void GrantSoleClaims() {
    for (const auto& [row, keys] : claims_) {
      if (keys.size() > 1) continue;
      found_[row] = keys[0];
      paired_.insert(keys[0]);
    }
    claims_.clear();
  }

  const RowAnchors& anchors_;
  const TableTraits& table_;
  std::map<size_t, std::vector<Digest>> claims_;             // by row, in the present step
  std::map<Texts, std::map<Likeness, RowNumbers>> indexes_;  // by their columns
  std::set<Digest> paired_;
  FoundAnchors found_;
};

}  // namespace

uint64_t StableHash(std::string_view text) {
  if (text.empty()) return 0;
  const Digest digest = Sha256(text);
  uint64_t hash = 0;
  for (size_t i = 0; i < sizeof(hash); ++i) hash = hash << 8 | digest.bytes[i];
  return hash;
}

RowAnchors AnchorsOf(const TableTraits& table) {
  const EvidenceColumns columns = EvidenceColumnsOf(table);
  const auto prompts = RowsByTrait(table, &RowTraits::read);
  RowAnchors anchors;
  for (const auto& [key, copies] : RowsByTrait(table, &RowTraits::key)) {
    const RowTraits& row = table.rows[copies[0]];
    const bool has_id = !columns.id.empty() && CellsIn(table, row, columns.id).at(0) != 0;
    const Texts& names = has_id ? columns.id : columns.varying;
    anchors[key] = {.read = row.read,
                    .copies = copies.size(),
                    .is_alone = row.read != 0 && prompts.at(row.read).size() == copies.size(),
                    .evidence = has_id ? RowEvidence::kId : RowEvidence::kCells,
                    .columns = names,
                    .cells = CellsIn(table, row, names)};
    for (const std::string& name : columns.other_ids) {
      const uint64_t cell = CellsIn(table, row, {name}).at(0);
      if (cell != 0) anchors[key].other_ids[name] = cell;
    }
  }
  return anchors;
}

bool HaveDifferentIds(const RowAnchor& a, const RowAnchor& b) {
  return a.evidence == RowEvidence::kId && std::ranges::any_of(a.columns, IsNamedAsId) &&
         a.columns == b.columns && a.cells != b.cells;
}

FoundAnchors FindAnchors(const RowAnchors& anchors, const TableTraits& table) {
  return AnchorSearch(anchors, table).Find();
}

void WeakenAnchors(const TableTraits& before, const TableTraits& now, RowAnchors& anchors) {
  const ColumnSet renumbered = RenumberedColumns(before, now);
  const auto is_renumbered = [&](const std::string& name) { return renumbered.contains(name); };
  auto prompts = RowsByTrait(now, &RowTraits::read);
  for (auto& [key, anchor] : anchors) {
    const RowNumbers& rows = prompts[anchor.read];
    if (rows.size() > anchor.copies || !HaveOneKey(now, rows)) anchor.is_alone = false;
    if (std::ranges::any_of(anchor.columns, is_renumbered)) anchor.evidence = RowEvidence::kNone;
    if (anchor.evidence != RowEvidence::kCells || !anchor.is_alone || rows.empty()) continue;
    // A later row with this prompt can have the status that this one had.
    const RowTraits& row = now.rows[rows[0]];
    if (row.key == key || row.narrow_key == key) continue;
    if (anchor.columns.empty() || CellsIn(now, row, anchor.columns) != anchor.cells)
      anchor.evidence = RowEvidence::kNone;
  }
}

}  // namespace decentd::evaluation
