#include "tools/decentctl/tables/batch/output_scan.h"

#include <algorithm>
#include <functional>
#include <set>
#include <tuple>
#include <utility>

#include "re2/re2.h"
#include "tools/decentctl/tables/batch/output_reader.h"

namespace decentd::evaluation {
namespace {

const NamedCell* CellNamed(const NamedCells& cells, const std::string& column) {
  const auto found = std::ranges::find(cells, column, &NamedCell::column);
  return found == cells.end() ? nullptr : &*found;
}

}  // namespace

OutputScanner::OutputScanner(const TableWriter& writer, const RowPrompt& prompt,
                             const std::optional<OutputRecord>& record)
    : writer_(writer),
      prompt_(prompt),
      own_columns_(writer.OwnColumns()),
      has_record_(record.has_value()),
      decision_column_(record ? record->decision_column : writer.NameOf("decision")),
      input_columns_(record ? record->columns : ColumnSet()),
      usual_(record ? record->columns : own_columns_),
      round_column_(writer.NameOf("round")),
      check_column_(writer.NameOf("check")),
      final_column_(writer.NameOf("final")) {
  for (const std::string& name : writer.UsualNames(/*with_decisions=*/true)) {
    if (name != "decision") added_.push_back(writer.NameOf(name));
  }
  usual_.insert(added_.begin(), added_.end());
  usual_.insert(decision_column_);
  for (const std::string& name : usual_) usual_by_key_.emplace(ColumnKey(name), name);
}

// As in an input, a header can have another case or other spaces.
NamedCells OutputScanner::WithUsualNames(NamedCells cells) const {
  for (NamedCell& cell : cells) {
    if (usual_.contains(cell.column)) continue;
    const std::string key = ColumnKey(cell.column);
    if (usual_by_key_.count(key) != 1) continue;
    const std::string& usual = usual_by_key_.find(key)->second;
    if (CellNamed(cells, usual) == nullptr) cell.column = usual;
  }
  return cells;
}

// Without a record, a column with this name can belong to another input.
const NamedCell* OutputScanner::DecisionIn(const NamedCells& cells) const {
  const NamedCell* decision = CellNamed(cells, decision_column_);
  if (decision == nullptr || decision_column_.empty()) return nullptr;
  if (has_record_) return decision;
  if (CellNamed(cells, Concat("council_", decision_column_)) != nullptr) return nullptr;
  const NamedCell* answer = CellNamed(cells, added_.front());
  const bool follows_answer = answer != nullptr && answer < decision;
  const bool has_neighbours =
      CellNamed(cells, check_column_) != nullptr && CellNamed(cells, final_column_) != nullptr;
  return follows_answer || has_neighbours ? decision : nullptr;
}

// Without a record, the input's columns are those before the answer.
void OutputScanner::LearnColumns(const NamedCells& cells, const NamedCell* decision) {
  bool before_answer = true;
  for (const NamedCell& cell : cells) {
    before_answer &= cell.column != added_.front() && &cell != decision;
    if (before_answer || own_columns_.contains(cell.column)) input_columns_.insert(cell.column);
  }
}

OutputRow OutputScanner::RowOf(size_t line, const NamedCells& cells) const {
  OutputRow row{line, RowKey(cells, input_columns_), LooseCells(cells, input_columns_)};
  for (const std::string& column : added_) {
    const NamedCell* cell = CellNamed(cells, column);
    if (cell == nullptr || input_columns_.contains(column)) continue;
    row.added.push_back(LooseCellOf(*cell));
    if (IsBlank(cell->text)) continue;
    row.answered |= column == added_.front();
    if (column == round_column_) row.round = std::hash<std::string>()(cell->text);
  }
  return row;
}

absl::StatusOr<ScannedOutput> OutputScanner::Scan(const std::string& path) {
  ScannedOutput output;
  output.rows.reserve(writer_.rows().size());
  const auto add = [&](size_t line, const NamedCells& named) {
    const NamedCells cells = WithUsualNames(named);
    const NamedCell* decision = DecisionIn(cells);
    if (!has_record_) LearnColumns(cells, decision);
    OutputRow& row = output.rows.emplace_back(RowOf(line, cells));
    output.has_decision_column |= decision != nullptr;
    if (decision != nullptr) row.decision = Trim(decision->text);
    for (const NamedCell& cell : cells) {
      if (&cell == decision) continue;
      output.columns.insert(cell.column);
      if (!IsBlank(cell.text)) output.filled_columns.insert(cell.column);
    }
    output.content += std::hash<std::string_view>()(RowKey(cells, output.columns).View());
  };
  absl::StatusOr<Texts> frame = ReadOutput(path, writer_, add);
  if (!frame.ok()) return frame.status();
  output.frame = *std::move(frame);
  return output;
}

uint64_t OutputScanner::HashOfInserted(const Json& row) const {
  const Texts inserted = prompt_.Inserted(row);
  std::set<std::string> parts;
  for (size_t i = 0; i < inserted.size(); ++i) {
    const std::string name = ColumnKey(prompt_.columns()[i]);
    parts.insert(Concat(name.size(), ":", name, inserted[i].size(), ":", inserted[i]));
  }
  const bool is_blank = std::ranges::all_of(inserted, &std::string::empty);
  return is_blank ? 0 : StableHash(Join(parts, ""));
}

// Appends a new column, because each row of JSON can have its own.
size_t OutputScanner::PlaceOfColumn(const std::string& column, TableTraits& table) const {
  const auto found = std::ranges::find(table.columns, column);
  if (found != table.columns.end()) return static_cast<size_t>(found - table.columns.begin());
  for (const std::string& read : prompt_.columns()) {
    if (ColumnKey(read) == ColumnKey(writer_.NameInInput(column)))
      table.read_columns.insert(column);
  }
  table.columns.push_back(column);
  return table.columns.size() - 1;
}

void OutputScanner::AddTraits(const NamedCells& cells, const ColumnSet& columns,
                              TableTraits& table) const {
  static const RE2 measure(R"(\d:\d\d|^\d{1,4}[-./]\d\d?[-./]\d{1,4}$|^-?\d+[.,]\d+$)");
  RowTraits& row = table.rows.emplace_back();
  row.key = RowKey(cells, columns);
  row.narrow_key = columns == input_columns_ ? row.key : RowKey(cells, input_columns_);
  Json values = Json::object();
  for (const auto& [column, cell] : cells) {
    if (!columns.contains(column)) continue;
    const std::string text = WithPlainLines(cell);
    values[writer_.NameInInput(column)] = text;
    const size_t place = PlaceOfColumn(column, table);
    row.cells.resize(table.columns.size());
    row.cells[place] = StableHash(text);
    if (RE2::PartialMatch(text, measure)) table.measured_columns.insert(column);
  }
  row.read = HashOfInserted(values);
}

TableTraits OutputScanner::TraitsIn(const std::string& path) const {
  TableTraits table;
  const auto add = [&](size_t /*line*/, const NamedCells& cells) {
    AddTraits(WithUsualNames(cells), input_columns_, table);
  };
  if (!ReadOutput(path, writer_, add).ok()) return {};
  return table;
}

TableTraits OutputScanner::TraitsOfInput() const {
  TableTraits table;
  for (size_t i = 0; i < writer_.rows().size(); ++i)
    AddTraits(writer_.OwnCells(i), own_columns_, table);
  return table;
}

Texts OutputScanner::EditsOfAddedCells(const ScannedOutput& written,
                                       const ScannedOutput& present) const {
  // Another round shows that a run with another state has written the row.
  std::map<std::pair<Digest, size_t>, std::set<LooseCell>> before;
  for (const OutputRow& row : written.rows) {
    before[{row.key, row.round}].insert(row.added.begin(), row.added.end());
  }
  std::map<size_t, std::string> names;
  for (const std::string& column : added_) {
    if (written.columns.contains(column)) names[LooseCellOf({column, ""}).column] = column;
  }
  const std::string advice =
      written.has_decision_column ? Concat("; write into '", decision_column_, "'") : "";
  Texts edits;
  for (const OutputRow& row : present.rows) {
    const auto found = before.find({row.key, row.round});
    if (found == before.end()) continue;
    for (const LooseCell& cell : row.added) {
      if (!names.contains(cell.column) || found->second.contains(cell)) continue;
      edits.push_back(Concat("row ", row.line, ": the new output lacks your edit of '",
                             names.at(cell.column), "'", advice));
    }
  }
  return edits;
}

}  // namespace decentd::evaluation
