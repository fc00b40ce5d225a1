#include "tools/decentctl/commands/batch/decisions.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include "node/json/exact_json.h"
#include "tools/decentctl/commands/batch/output_scan.h"

namespace decentd::evaluation {
namespace {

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
  DecisionMerge(const OutputStore& store, const InputTable& input,
                const std::optional<OutputRecord>& record)
      : store_(store),
        shown_(input.shown),
        writer_(input.whole),
        own_columns_(writer_.OwnColumns()),
        has_record_(record.has_value()),
        scanner_(writer_, input.prompt, record),
        earlier_(record.value_or(OutputRecord())) {}

  CarriedDecisions Carry(const NextOutput& next) {
    out_.record.columns = own_columns_;
    const auto answers = static_cast<size_t>(std::ranges::count(next.answered, true));
    const bool lacks_answers = !next.answered.empty() && answers < writer_.rows().size();
    if (store_.HasOutput()) ReadEdits(/*needs_rows=*/next.wants_decisions || lacks_answers);
    const bool has_decisions = next.wants_decisions || !earlier_.decisions.empty();
    if (has_decisions || (lacks_answers && !present_.rows.empty())) IdentifyRows();
    if (lacks_answers && !present_.rows.empty()) CountLostAnswers(next.answered);
    if (has_decisions) Place();
    return std::move(out_);
  }

 private:
  std::vector<OutputRow> RowsOfInput() const {
    std::vector<OutputRow> rows;
    for (size_t i = 0; i < writer_.rows().size(); ++i) {
      const NamedCells cells = writer_.OwnCells(i);
      rows.push_back(
          {.key = RowKey(cells, earlier_.columns), .cells = LooseCells(cells, earlier_.columns)});
    }
    return rows;
  }

  void ReadEdits(bool needs_rows) {
    const bool untouched = store_.IsUntouched();
    if (untouched && has_record_ && earlier_.decisions.empty() && !needs_rows) return;
    absl::StatusOr<ScannedOutput> present = scanner_.Scan(store_.out());
    earlier_.columns = scanner_.input_columns();
    if (!present.ok()) {
      out_.copy = CopyPlace::kBesideOutput;
      if (earlier_.decision_column.empty()) return;
      out_.problems.push_back(
          Concat("cannot read the decisions, because the file ", MessageOf(present.status())));
      return;
    }
    present_ = *std::move(present);
    if (untouched) return ReadDecisions(present_.rows);
    absl::StatusOr<ScannedOutput> written = scanner_.Scan(store_.written());
    has_written_ = written.ok();
    // The output can belong to another state.
    if (!has_written_) written = ScannedOutput{RowsOfInput()};
    RestoreKeys(written->rows, present_.rows, [&] { return RowsOfInput(); });
    if (const std::optional<bool> edited = store_.WasEdited(); edited != false) {
      out_.copy = PlaceOfCopy(*written, edited.has_value());
      if (has_written_) NameEdits(*written);
    }
    present_.wider_keys = std::move(written->wider_keys);
    if (has_written_) {
      for (const OutputRow& row : written->rows) earlier_keys_.insert(row.key);
    }
    ReadDecisions(written->rows);
  }

  CopyPlace PlaceOfCopy(const ScannedOutput& written, bool is_edited) const {
    if (!has_written_) {
      const bool is_undecided =
          std::ranges::all_of(present_.rows, &std::string::empty, &OutputRow::decision);
      // A nightly job with a new state and a new home folder must not fill the output's folder.
      return is_undecided && !is_edited ? CopyPlace::kInState : CopyPlace::kBesideOutput;
    }
    if (written.content != present_.content || written.frame != present_.frame) {
      return CopyPlace::kBesideOutput;
    }
    return writer_.format().workbook ? CopyPlace::kInState : CopyPlace::kNone;
  }

  void NameEdits(const ScannedOutput& written) {
    if (written.content == present_.content) return;
    out_.warnings = scanner_.EditsOfAddedCells(written, present_);
    if (!written.has_decision_column || present_.has_decision_column) return;
    for (const std::string& column : present_.filled_columns) {
      if (written.columns.contains(column)) continue;
      out_.problems.push_back(Concat("the column '", writer_.NameOf("decision"),
                                     "' is missing; if '", OneLine(column, 60),
                                     "' has the decisions, give it that name again"));
    }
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
  std::vector<Digest> KeysWithEarlierColumns() {
    std::vector<Digest> keys = keys_;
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

  // A spreadsheet can have changed the cells of the present output, so the written ones count.
  EarlierRows TraitsOfEarlierRows() const {
    std::map<Digest, RowTraits> others = earlier_.absent;
    for (RowTraits& row :
         has_written_ ? scanner_.TraitsIn(store_.written()) : std::vector<RowTraits>()) {
      others[row.key] = std::move(row);
    }
    std::vector<RowTraits> present = scanner_.TraitsIn(store_.out());
    // The person can have saved again. OutputStore then keeps a copy.
    if (present.size() != present_.rows.size()) present.clear();
    EarlierRows rows;
    for (size_t i = 0; i < present.size(); ++i) {
      present[i].key = present_.rows[i].key;
      const auto written = others.find(present[i].key);
      rows.shown.push_back(written == others.end() ? std::move(present[i]) : written->second);
    }
    // Earlier releases have stored only the key of an absent row.
    for (const Digest& key : earlier_keys_) others.emplace(key, RowTraits{key});
    for (const RowTraits& row : rows.shown) others.erase(row.key);
    for (auto& [key, row] : others) rows.absent.push_back(std::move(row));
    return rows;
  }

  RowTraits TraitsOfInput(size_t row) const {
    return scanner_.TraitsOf(writer_.OwnCells(row), own_columns_);
  }

  // Finds the earlier row for each row of the input.
  void IdentifyRows() {
    const auto keys_of = [&](const TableWriter& table) {
      std::vector<Digest> keys;
      for (size_t i = 0; i < table.rows().size(); ++i)
        keys.push_back(RowKey(table.OwnCells(i), own_columns_));
      return keys;
    };
    keys_ = keys_of(writer_);
    shown_keys_ = &shown_ == &writer_ ? keys_ : keys_of(shown_);
    matches_ = KeysWithEarlierColumns();
    for (const OutputRow& row : present_.rows) earlier_keys_.insert(row.key);
    for (const auto& [key, text] : earlier_.decisions) earlier_keys_.insert(key);
    const std::set<Digest> matched(matches_.begin(), matches_.end());
    if (std::ranges::includes(matched, earlier_keys_)) return;
    earlier_rows_ = TraitsOfEarlierRows();
    std::vector<RowTraits> input;
    for (size_t i = 0; i < keys_.size(); ++i) input.push_back(TraitsOfInput(i));
    ColumnSet common;
    std::ranges::set_intersection(earlier_.columns, own_columns_,
                                  std::inserter(common, common.end()));
    MatchByPrompt(earlier_rows_, input, common, matches_);
  }

  // A run with a new prompt can stop early. A row that has left the input is no loss.
  void CountLostAnswers(const std::vector<bool>& answered) {
    std::set<Digest> before, after;
    for (const OutputRow& row : present_.rows) {
      if (row.answered) before.insert(row.key);
    }
    for (size_t i = 0; i < answered.size(); ++i) {
      if (answered[i]) after.insert(shown_keys_[i]);
    }
    std::set<uint64_t> prompts;  // of answered rows that have no certain successor
    const std::set<Digest> matched(matches_.begin(), matches_.end());
    for (const RowTraits& row : earlier_rows_.shown) {
      if (before.contains(row.key) && !matched.contains(row.key)) prompts.insert(row.read);
    }
    for (size_t i = 0; i < keys_.size(); ++i) {
      if (after.contains(keys_[i])) continue;
      out_.lost_answers += before.contains(matches_[i]) ||
                           (!prompts.empty() && prompts.contains(TraitsOfInput(i).read));
    }
    if (out_.lost_answers > 0) out_.copy = CopyPlace::kBesideOutput;
  }

  Digest FirstKeyOf(const Digest& key) const {
    return earlier_.first_keys.contains(key) ? earlier_.first_keys.at(key) : key;
  }

  void Place() {
    OutputRecord& record = out_.record;
    record.decision_column = writer_.NameOf("decision");
    const std::set<Digest> shown(shown_keys_.begin(), shown_keys_.end());
    std::set<Digest> placed;
    for (size_t i = 0; i < keys_.size(); ++i) {
      const Digest& key = matches_[i];
      if (FirstKeyOf(key) != keys_[i]) record.first_keys[keys_[i]] = FirstKeyOf(key);
      if (!earlier_.decisions.contains(key)) continue;
      const std::string& text = record.decisions[keys_[i]] = earlier_.decisions.at(key);
      if (!shown.contains(keys_[i])) record.absent[keys_[i]] = TraitsOfInput(i);
      if (placed.insert(key).second && ReadDecision(writer_.form(), text).value.is_null())
        NameUnknownLabel(key, i);
    }
    for (const Digest& key : shown_keys_) {
      CheckedRow& row = out_.rows.emplace_back();
      if (record.decisions.contains(key))
        row.decision = ReadDecision(writer_.form(), record.decisions.at(key));
      out_.first_keys.push_back(record.first_keys.contains(key) ? record.first_keys.at(key) : key);
    }
    KeepUnplaced(placed);
  }

  // Equal rows share one key. If one of them changes, the others keep the decision.
  size_t CountChangedTwins() const {
    std::map<Digest, size_t> missing;
    for (const auto& [key, equal] : groups_) {
      if (equal.lines.size() > 1 && earlier_.decisions.contains(key))
        missing[key] = equal.lines.size();
    }
    if (missing.empty()) return 0;
    std::map<Digest, uint64_t> prompts;  // of the twins that remain
    std::set<uint64_t> of_new_rows;
    for (size_t i = 0; i < matches_.size(); ++i) {
      const Digest& key = matches_[i];
      if (!earlier_keys_.contains(key)) of_new_rows.insert(TraitsOfInput(i).read);
      if (!missing.contains(key)) continue;
      missing[key] -= std::min<size_t>(missing[key], 1);
      prompts[key] = TraitsOfInput(i).read;
    }
    size_t count = 0;
    for (const auto& [key, prompt] : prompts) {
      if (of_new_rows.contains(prompt)) count += missing[key];
    }
    return count;
  }

  void KeepUnplaced(const std::set<Digest>& placed) {
    OutputRecord& record = out_.record;
    std::set<Digest> waiting;
    for (const auto& [key, text] : earlier_.decisions) {
      if (placed.contains(key) || !record.decisions.emplace(key, text).second) continue;
      waiting.insert(key);
      if (FirstKeyOf(key) != key) record.first_keys[key] = FirstKeyOf(key);
    }
    out_.without_row = waiting.size() + CountChangedTwins();
    for (const auto* rows : {&earlier_rows_.shown, &earlier_rows_.absent}) {
      for (const RowTraits& row : *rows) {
        if (waiting.contains(row.key)) record.absent.emplace(row.key, row);
      }
    }
    for (const OutputRow& row : present_.rows) {
      if (row.decision.empty() || placed.contains(row.key)) continue;
      out_.copy = CopyPlace::kBesideOutput;
      out_.warnings.push_back(
          Concat("row ", row.line, ": no row of the input is certainly this one, so the decision '",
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
  const TableWriter &shown_, &writer_;  // the latter has the whole input
  const ColumnSet own_columns_;
  const bool has_record_;
  OutputScanner scanner_;
  OutputRecord earlier_;  // ReadDecisions adds the person's changes
  ScannedOutput present_;
  bool has_written_ = false;            // the state has an output that differs from the present one
  std::map<Digest, EqualRows> groups_;  // by the key that the rows had when they were written
  std::set<Digest> earlier_keys_;
  EarlierRows earlier_rows_;  // empty if the input has them all
  std::vector<Digest> keys_, shown_keys_;
  std::vector<Digest> matches_;  // by row of the input: the key of its earlier row, or else its own
  CarriedDecisions out_;
};

}  // namespace

CarriedDecisions CarryDecisions(const OutputStore& store, const InputTable& input,
                                const NextOutput& next) {
  // To delete the output is to begin again.
  return DecisionMerge(store, input, store.HasOutput() ? store.Record() : std::nullopt).Carry(next);
}

}  // namespace decentd::evaluation
