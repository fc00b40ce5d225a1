#include "tools/decentctl/tables/batch/decisions.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include "node/base/json/exact_json.h"
#include "tools/decentctl/base/user_text.h"
#include "tools/decentctl/tables/batch/output_scan.h"

namespace decentd::evaluation {
namespace {

// The rows of the present output with one key.
struct EqualRows {
  std::vector<size_t> lines{};
  std::vector<const OutputRow*> decided{};
  size_t written = 0;  // their number before the person's edits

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

// An output and a spreadsheet can each spell a label in their own way.
bool IsSameDecision(const AnswerForm& form, const std::string& a, const std::string& b) {
  if (a == b) return true;
  const Json value = ReadDecision(form, a).value;
  return !value.is_null() && value == ReadDecision(form, b).value;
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
    const bool can_lose_answers = lacks_answers && !present_.rows.empty();
    if (next.wants_decisions || HasDecisions() || can_lose_answers) IdentifyRows();
    if (can_lose_answers) CountLostAnswers(next.answered);
    UpdateAnchors();
    for (const auto& [key, equal] : groups_) ApplyEdit(key, equal);
    if (next.wants_decisions || HasDecisions()) Place();
    return std::move(out_);
  }

 private:
  bool IsOutputUndecided() const {
    return std::ranges::all_of(present_.rows, &std::string::empty, &OutputRow::decision);
  }

  bool HasDecisions() const { return !earlier_.decisions.empty() || !IsOutputUndecided(); }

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
      if (absl::IsOutOfRange(present.status())) {
        // It can have decisions without a record. --encoding describes only the input.
        out_.problems.push_back(MessageOf(ErrorOfUserText("", present.status(), std::nullopt)));
        return;
      }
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
    if (has_written_) {
      for (const OutputRow& row : written->rows) earlier_keys_.insert(row.key);
    }
    ReadDecisions(written->rows);
  }

  CopyPlace PlaceOfCopy(const ScannedOutput& written, bool is_edited) const {
    if (!has_written_) {
      // A nightly job with a new state and a new home folder must not fill the output's folder.
      return IsOutputUndecided() && !is_edited ? CopyPlace::kInState : CopyPlace::kBesideOutput;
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
    for (auto& [key, equal] : groups_) {
      equal.written = counts[key];
      if (!equal.decided.empty()) CheckDuplicates(equal);
    }
  }

  void CheckDuplicates(const EqualRows& equal) {
    const auto differ = [&](const OutputRow* a, const OutputRow* b) {
      return ReadDecision(writer_.form(), a->decision).value !=
             ReadDecision(writer_.form(), b->decision).value;
    };
    const bool has_blank = equal.decided.size() < equal.lines.size();
    if (std::ranges::adjacent_find(equal.decided, differ) != equal.decided.end()) {
      out_.problems.push_back(equal.Name() + ": equal input cells have different decisions");
    } else if (has_blank && equal.lines.size() > equal.written) {
      out_.problems.push_back(
          equal.Name() + ": the input cells have become equal, so their decision is ambiguous");
    } else if (has_blank) {
      out_.warnings.push_back(equal.Name() +
                              ": the input cells are equal, so they share one decision");
    }
  }

  // A spreadsheet can have changed the cells of the present output, so the written ones count.
  void ReadEarlierRows() {
    earlier_table_ = scanner_.TraitsIn(has_written_ ? store_.written() : store_.out());
    earlier_rows_ = AnchorsOf(earlier_table_);
    const auto is_known = [&](const OutputRow& row) { return earlier_rows_.contains(row.key); };
    if (std::ranges::all_of(present_.rows, is_known)) return;
    TableTraits present = scanner_.TraitsIn(store_.out());
    // The person can have saved again. OutputStore then keeps a copy.
    if (present.rows.size() != present_.rows.size()) return;
    for (size_t i = 0; i < present.rows.size(); ++i) present.rows[i].key = present_.rows[i].key;
    earlier_rows_.merge(AnchorsOf(present));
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
    matches_ = keys_;
    for (const OutputRow& row : present_.rows) earlier_keys_.insert(row.key);
    const bool has_all_rows =
        std::ranges::includes(std::set<Digest>(keys_.begin(), keys_.end()), earlier_keys_);
    if (has_all_rows && !HasDecisions()) return;
    input_ = scanner_.TraitsOfInput();
    if (has_all_rows) {
      // The input also shows the equal prompts that --limit has left out.
      earlier_rows_ = AnchorsOf(input_);
      return;
    }
    ReadEarlierRows();
    const FoundAnchors found = FindAnchors(earlier_rows_, input_);
    for (size_t i = 0; i < found.size(); ++i) {
      matches_[i] = found[i].value_or(keys_[i]);
      // The prompt can insert a column that the output lacks.
      if (found[i]) earlier_rows_.at(matches_[i]).read = input_.rows[i].read;
    }
  }

  // The prompt can insert other columns than at the time of a decision.
  void UpdateAnchors() {
    for (const auto& [key, decided] : earlier_.placed) {
      if (!earlier_rows_.contains(key) || !earlier_.decisions.contains(decided)) continue;
      const RowAnchor& row = earlier_rows_.at(key);
      RowAnchor& anchor = earlier_.decisions.at(decided).anchor;
      if (anchor.read == 0) anchor = row;  // it was stored without an anchor
      anchor.read = row.read;
      anchor.is_alone &= row.is_alone;
    }
  }

  // Only a cell that the person has changed anchors a decision to its row.
  void ApplyEdit(const Digest& key, const EqualRows& equal) {
    const bool is_decided = !equal.decided.empty();
    // An empty cell withdraws its decision, unless a run with another state has added the row.
    if (!is_decided && equal.written == 0) return;
    const RowAnchor row = earlier_rows_.contains(key) ? earlier_rows_.at(key) : RowAnchor();
    if (earlier_.placed.contains(key) && earlier_.decisions.contains(earlier_.placed.at(key))) {
      StoredDecision& shown = earlier_.decisions.at(earlier_.placed.at(key));
      if (is_decided && IsSameDecision(writer_.form(), shown.text, equal.decided[0]->decision)) {
        shown.text = equal.decided[0]->decision;
        return;
      }
      // If the row has shown the decision of another id, that decision now waits for its own row.
      shown.anchor.is_alone = false;
      if (!HaveDifferentIds(shown.anchor, row)) earlier_.decisions.erase(earlier_.placed.at(key));
    }
    if (!is_decided) return;
    earlier_.decisions[key] = {equal.decided[0]->decision, FirstKeyOf(key), row};
    earlier_.placed[key] = key;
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
    for (const auto& [key, row] : earlier_rows_) {
      if (before.contains(key) && !matched.contains(key)) prompts.insert(row.read);
    }
    for (size_t i = 0; i < keys_.size(); ++i) {
      if (after.contains(keys_[i])) continue;
      out_.lost_answers += before.contains(matches_[i]) ||
                           (!prompts.empty() && prompts.contains(input_.rows[i].read));
    }
    if (out_.lost_answers > 0) out_.copy = CopyPlace::kBesideOutput;
  }

  Digest FirstKeyOf(const Digest& key) const {
    return earlier_.first_keys.contains(key) ? earlier_.first_keys.at(key) : key;
  }

  FoundAnchors FindDecidedRows() {
    if (earlier_.decisions.empty()) return FoundAnchors(keys_.size());
    RowAnchors anchors;
    for (const auto& [key, decision] : earlier_.decisions) anchors[key] = decision.anchor;
    WeakenAnchors(earlier_table_, input_, anchors);
    for (auto& [key, decision] : earlier_.decisions) decision.anchor = anchors.at(key);
    return FindAnchors(anchors, input_);
  }

  void Place() {
    OutputRecord& record = out_.record;
    record.decision_column = writer_.NameOf("decision");
    const FoundAnchors found = FindDecidedRows();
    std::set<Digest> placed;
    for (size_t i = 0; i < keys_.size(); ++i) {
      const std::optional<Digest>& key = found[i];
      if (!key) continue;
      PlaceDecision(*key, input_.rows[i]);
      if (placed.insert(*key).second) CheckLabel(earlier_.decisions.at(*key).text, i);
    }
    KeepUnplaced(placed);
    KeepFirstKeys();
    for (const Digest& key : shown_keys_) {
      CheckedRow& row = out_.rows.emplace_back();
      if (record.placed.contains(key))
        row.decision =
            ReadDecision(writer_.form(), record.decisions.at(record.placed.at(key)).text);
      out_.first_keys.push_back(record.first_keys.contains(key) ? record.first_keys.at(key) : key);
    }
  }

  // An unchanged row that gains columns can gain its first id, so it becomes the anchor.
  void PlaceDecision(Digest key, const RowTraits& row) {
    StoredDecision decision = earlier_.decisions.at(key);
    const bool has_own_id =
        decision.anchor.evidence == RowEvidence::kId && decision.anchor.copies == 1;
    if (!has_own_id && row.narrow_key == key && row.key != key) {
      if (input_rows_.empty()) input_rows_ = AnchorsOf(input_);
      key = row.key;
      decision.anchor = input_rows_.at(key);
    }
    out_.record.decisions[key] = std::move(decision);
    out_.record.placed[row.key] = key;
  }

  // A place in the sample follows its decision.
  void KeepFirstKeys() {
    OutputRecord& record = out_.record;
    std::set<Digest> decided;
    for (const auto& [key, decision] : record.decisions) decided.insert(decision.first_key);
    for (size_t i = 0; i < keys_.size(); ++i) {
      const Digest& key = keys_[i];
      Digest first = FirstKeyOf(matches_[i]);
      if (decided.contains(first)) first = key;
      if (record.placed.contains(key)) first = record.decisions.at(record.placed.at(key)).first_key;
      if (first != key) record.first_keys[key] = first;
    }
  }

  // Equal rows share one key. If one of them changes, the others keep the decision.
  size_t CountChangedTwins() const {
    std::map<Digest, size_t> missing;
    for (const auto& [key, equal] : groups_) {
      if (equal.lines.size() > 1 && !equal.decided.empty()) missing[key] = equal.lines.size();
    }
    if (missing.empty()) return 0;
    std::map<Digest, uint64_t> prompts;  // of the twins that remain
    std::set<uint64_t> of_new_rows;
    for (size_t i = 0; i < matches_.size(); ++i) {
      const Digest& key = matches_[i];
      if (!earlier_keys_.contains(key)) of_new_rows.insert(input_.rows[i].read);
      if (!missing.contains(key)) continue;
      missing[key] -= std::min<size_t>(missing[key], 1);
      prompts[key] = input_.rows[i].read;
    }
    size_t count = 0;
    for (const auto& [key, prompt] : prompts) {
      if (of_new_rows.contains(prompt)) count += missing[key];
    }
    return count;
  }

  void KeepUnplaced(const std::set<Digest>& placed) {
    out_.without_row = earlier_.decisions.size() - placed.size() + CountChangedTwins();
    for (const auto& [key, decision] : earlier_.decisions) {
      if (!placed.contains(key)) out_.record.decisions.emplace(key, decision);
    }
    for (const OutputRow& row : present_.rows) {
      if (row.decision.empty() || placed.contains(earlier_.placed.at(row.key))) continue;
      out_.copy = CopyPlace::kBesideOutput;
      out_.warnings.push_back(
          Concat("row ", row.line, ": no row of the input is certainly this one, so the decision '",
                 OneLine(row.decision, 60), "' waits for its row"));
    }
  }

  // The decision of a row that returns is not yet in a file in which the person could correct it.
  void CheckLabel(const std::string& text, size_t row) {
    if (!ReadDecision(writer_.form(), text).value.is_null()) return;
    const std::string problem =
        Concat(": the decision '", OneLine(text, 60), "' is not among the labels");
    const Digest& key = matches_[row];
    if (groups_.contains(key) && !groups_.at(key).decided.empty()) {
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
  OutputRecord earlier_;  // ApplyEdit adds the person's changes
  ScannedOutput present_;
  bool has_written_ = false;            // the state has an output that differs from the present one
  std::map<Digest, EqualRows> groups_;  // by the key that the rows had when they were written
  std::set<Digest> earlier_keys_;
  // Each stays empty until it is needed.
  TableTraits earlier_table_, input_;
  RowAnchors earlier_rows_, input_rows_;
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
