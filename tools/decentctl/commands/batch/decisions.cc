#include "tools/decentctl/commands/batch/decisions.h"

#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include "node/json/exact_json.h"
#include "tools/decentctl/commands/batch/changed_rows.h"
#include "tools/decentctl/commands/batch/output_reader.h"

namespace decentd::evaluation {
namespace {

// If the input has lost columns: the key that each row had, by the key of its remaining cells. No
// value if only the lost cells distinguished two rows.
using WiderKeys = std::map<Digest, std::optional<Digest>>;

// The parts of an output file that identify its rows and their decisions.
struct ScannedOutput {
  std::vector<OutputRow> rows{};
  WiderKeys wider_keys{};
  Texts frame{};       // of ReadOutput
  size_t content = 0;  // sums the hashes of the rows without their decisions, in any order
  bool has_decision_column = false;
};

// The rows of the present output with one key.
struct EqualRows {
  std::vector<size_t> lines{};
  std::vector<const OutputRow*> decided{};

  std::string Name() const {
    constexpr size_t kMaxNamed = 10;
    Texts numbers;
    for (size_t i = 0; i < std::min(lines.size(), kMaxNamed); ++i)
      numbers.push_back(Concat(lines[i]));
    if (lines.size() > kMaxNamed) numbers.emplace_back("...");
    return Concat(lines.size() > 1 ? "rows " : "row ", Join(numbers, ", "));
  }
};

PersonsDecision ReadDecision(const AnswerForm& form, const std::string& text) {
  if (!form.labels().empty()) {
    const std::optional<Json> labels = form.LabelsIn(text);
    return {text, labels ? form.Typed(*labels) : Json()};
  }
  const Json value = ParseExactJson<Json>(text);
  const bool is_json = form.fixed() && !value.is_discarded() && !value.is_null();
  return {text, is_json ? value : Json(text)};
}

// The state of one call of CarryDecisions.
class DecisionMerge {
 public:
  DecisionMerge(const OutputStore& store, const TableWriter& writer)
      : store_(store), writer_(writer), own_columns_(writer.OwnColumns()) {}

  CarriedDecisions Carry(bool wanted) {
    out_.record.columns = own_columns_;
    // To delete the output is to begin again.
    if (store_.HasOutput()) ReadEdits();
    if (wanted || !earlier_.decisions.empty()) {
      out_.record.decision_column = writer_.NameOf("decision");
      Place();
    }
    return std::move(out_);
  }

 private:
  // Without a record, the input's columns are those before the answer.
  void LearnColumns(const NamedCells& cells, const std::string& answer_column) {
    bool before_answer = true;
    for (const NamedCell& cell : cells) {
      before_answer &= cell.column != answer_column && cell.column != earlier_.decision_column;
      if (before_answer || own_columns_.contains(cell.column)) earlier_.columns.insert(cell.column);
    }
  }

  absl::StatusOr<ScannedOutput> Scan(const std::string& path) {
    ScannedOutput output;
    ColumnSet others;
    output.rows.reserve(writer_.rows().size());
    const bool lost_columns =
        earlier_.columns != own_columns_ && std::ranges::includes(earlier_.columns, own_columns_);
    const std::string answer_column = writer_.NameOf("answer"),
                      round_column = writer_.NameOf("round");
    const auto add = [&](size_t line, const NamedCells& cells) {
      if (!has_record_) LearnColumns(cells, answer_column);
      OutputRow row{line, RowKey(cells, earlier_.columns), LooseCells(cells, earlier_.columns)};
      for (const auto& [column, text] : cells) {
        if (column == round_column && !text.empty()) row.round = std::hash<std::string>()(text);
        if (!column.empty() && column == earlier_.decision_column) {
          output.has_decision_column = true;
          row.decision = Trim(text);
        } else {
          others.insert(column);
        }
      }
      output.content += std::hash<std::string_view>()(RowKey(cells, others).View());
      if (lost_columns) {
        auto& only = output.wider_keys.emplace(RowKey(cells, own_columns_), row.key).first->second;
        if (only != row.key) only.reset();
      }
      output.rows.push_back(std::move(row));
    };
    absl::StatusOr<Texts> frame = ReadOutput(path, writer_, add);
    if (!frame.ok()) return frame.status();
    output.frame = *std::move(frame);
    return output;
  }

  std::vector<OutputRow> RowsOfInput() const {
    std::vector<OutputRow> rows;
    for (size_t i = 0; i < writer_.rows().size(); ++i) {
      const NamedCells cells = writer_.OwnCells(i);
      rows.push_back(
          {.key = RowKey(cells, earlier_.columns), .cells = LooseCells(cells, earlier_.columns)});
    }
    return rows;
  }

  void ReadEdits() {
    const std::optional<OutputRecord> record = store_.Record();
    has_record_ = record.has_value();
    earlier_ = record.value_or(OutputRecord{.decision_column = writer_.NameOf("decision")});
    const bool untouched = store_.IsUntouched();
    if (untouched && has_record_ && earlier_.decisions.empty()) return;
    absl::StatusOr<ScannedOutput> present = Scan(store_.out());
    if (!present.ok()) {
      out_.copy = CopyPlace::kBesideOutput;
      if (!has_record_ || earlier_.decision_column.empty()) return;
      out_.problems.push_back(
          Concat("cannot read the decisions, because the file ", MessageOf(present.status())));
      return;
    }
    present_ = *std::move(present);
    if (untouched) return ReadDecisions(present_.rows);
    absl::StatusOr<ScannedOutput> written = Scan(store_.written());
    if (!written.ok() || written->content != present_.content || written->frame != present_.frame) {
      out_.copy = CopyPlace::kBesideOutput;
    } else if (writer_.format().workbook) {
      out_.copy = CopyPlace::kInState;
    }
    // The output can belong to another state.
    if (!written.ok()) written = ScannedOutput{RowsOfInput()};
    RestoreKeys(written->rows, present_.rows, [&] { return RowsOfInput(); });
    present_.wider_keys = std::move(written->wider_keys);
    ReadDecisions(written->rows);
  }

  void ReadDecisions(const std::vector<OutputRow>& written) {
    if (!present_.has_decision_column) return;
    std::map<Digest, size_t> counts;
    for (const OutputRow& row : written) ++counts[row.key];
    for (const OutputRow& row : present_.rows) {
      EqualRows& equal = groups_[row.key];
      equal.lines.push_back(row.line);
      if (!row.decision.empty()) equal.decided.push_back(&row);
    }
    for (const auto& [key, equal] : groups_) {
      // An empty cell withdraws its decision, unless a run with another state has added the row.
      if (counts[key] > 0) earlier_.decisions.erase(key);
      if (equal.decided.empty()) continue;
      earlier_.decisions[key] = equal.decided[0]->decision;
      CheckDuplicates(equal, counts[key]);
    }
  }

  void CheckDuplicates(const EqualRows& equal, size_t written) {
    const auto differ = [&](const OutputRow* a, const OutputRow* b) {
      return ReadDecision(writer_.form(), a->decision).value !=
             ReadDecision(writer_.form(), b->decision).value;
    };
    const bool has_blank = equal.decided.size() < equal.lines.size();
    if (std::ranges::adjacent_find(equal.decided, differ) != equal.decided.end()) {
      out_.problems.push_back(equal.Name() + ": equal input cells have different decisions");
    } else if (has_blank && equal.lines.size() > written) {
      out_.problems.push_back(
          equal.Name() + ": the input cells have become equal, so their decision is ambiguous");
    } else if (has_blank) {
      out_.warnings.push_back(equal.Name() +
                              ": the input cells are equal, so they share one decision");
    }
  }

  // By row of the input: its key before the input gained or lost columns.
  std::vector<Digest> EarlierKeys() {
    std::vector<Digest> keys = out_.keys;
    for (Digest& key : keys) {
      if (present_.wider_keys.contains(key)) key = present_.wider_keys.at(key).value_or(key);
    }
    if (std::ranges::includes(earlier_.columns, own_columns_)) return keys;
    const std::set<Digest> present_keys(keys.begin(), keys.end());
    std::map<Digest, std::vector<size_t>> successors;
    for (size_t i = 0; i < keys.size(); ++i) {
      if (earlier_.decisions.contains(keys[i])) continue;
      const Digest key = RowKey(writer_.OwnCells(i), earlier_.columns);
      // If that row still exists, this one is new.
      if (earlier_.decisions.contains(key) && !present_keys.contains(key))
        successors[key].push_back(i);
    }
    for (const auto& [key, rows] : successors) {
      const size_t before = groups_.contains(key) ? groups_.at(key).lines.size() : 1;
      if (rows.size() > before) {
        out_.warnings.push_back(Concat(
            "lines ", writer_.rows().At(rows[0]).line, " and ", writer_.rows().At(rows[1]).line,
            " of the input match the same earlier row, so its decision is ambiguous"));
        continue;
      }
      for (const size_t row : rows) keys[row] = key;
    }
    return keys;
  }

  void Place() {
    out_.rows.resize(writer_.rows().size());
    for (size_t i = 0; i < out_.rows.size(); ++i)
      out_.keys.push_back(RowKey(writer_.OwnCells(i), own_columns_));
    if (earlier_.decisions.empty()) return;
    const std::vector<Digest> earlier_keys = EarlierKeys();
    std::set<Digest> placed;
    for (size_t i = 0; i < out_.rows.size(); ++i) {
      const Digest& key = earlier_keys[i];
      if (!earlier_.decisions.contains(key)) continue;
      const std::string& text = earlier_.decisions.at(key);
      out_.rows[i].decision = ReadDecision(writer_.form(), text);
      out_.record.decisions[out_.keys[i]] = text;
      if (placed.insert(key).second && out_.rows[i].decision.value.is_null())
        NameUnknownLabel(key, i);
    }
    for (const auto& [key, text] : earlier_.decisions) {
      if (!placed.contains(key)) out_.record.decisions.emplace(key, text);
    }
    for (const OutputRow& row : present_.rows) {
      if (row.decision.empty() || placed.contains(row.key)) continue;
      out_.copy = CopyPlace::kBesideOutput;
      out_.warnings.push_back(Concat("row ", row.line,
                                     ": this run has no row with these cells, so the decision '",
                                     OneLine(row.decision, 60), "' waits for its row"));
    }
  }

  // The decision of a row that returns is not yet in a file in which the person could correct it.
  void NameUnknownLabel(const Digest& key, size_t row) {
    const std::string problem = Concat(": the decision '", OneLine(earlier_.decisions.at(key), 60),
                                       "' is not among the labels");
    if (groups_.contains(key)) {
      out_.problems.push_back(groups_.at(key).Name() + problem);
    } else {
      out_.warnings.push_back(
          Concat("line ", writer_.rows().At(row).line, " of the input", problem));
    }
  }

  const OutputStore& store_;
  const TableWriter& writer_;
  const ColumnSet own_columns_;
  bool has_record_ = false;
  OutputRecord earlier_;  // ReadDecisions adds the person's changes
  ScannedOutput present_;
  std::map<Digest, EqualRows> groups_;  // by the key that the rows had when they were written
  CarriedDecisions out_;
};

}  // namespace

CarriedDecisions CarryDecisions(const OutputStore& store, const TableWriter& writer, bool wanted) {
  return DecisionMerge(store, writer).Carry(wanted);
}

}  // namespace decentd::evaluation
