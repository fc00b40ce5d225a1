#include "tools/decentctl/tables/batch/table_writer.h"

#include <re2/re2.h>

#include <algorithm>
#include <filesystem>
#include <utility>

#include "node/base/json/exact_json.h"
#include "node/questions/documents/office/office.h"
#include "node/questions/documents/office/workbook_writer.h"

namespace decentd::evaluation {
namespace {

constexpr size_t kMaxAddedColumns = 10;

// Spreadsheets evaluate a cell that begins with one of these signs, also inside quotation marks.
// One that expects another separator ignores our quotation marks, and begins cells inside the text.
std::string WithoutFormula(std::string text, char separator) {
  static const re2::RE2 formula(R"(^[\pZ\pC]*[-+=@＝＋－＠])"),
      inner_formula(R"(([;\t\r\n][\pZ\pC"]*)([-+=@＝＋－＠]))"),
      after_comma(R"((,[\pZ\pC"]*)([-+=@＝＋－＠]))"),
      number(R"([-+](?:\d+(?:[.,]\d+)*|\.\d+)(?:[eE][-+]?\d+)?%?)");
  re2::RE2::GlobalReplace(&text, inner_formula, R"(\1'\2)");
  if (separator == ';') re2::RE2::GlobalReplace(&text, after_comma, R"(\1'\2)");
  const bool is_formula =
      re2::RE2::PartialMatch(text, formula) && !re2::RE2::FullMatch(text, number);
  return is_formula ? "'" + text : text;
}

// An object's members as the file spells them, so that long numbers keep their digits.
std::string OpenObject(std::string object) {
  static const re2::RE2 space(R"re(("(?:[^"\\]|\\.)*")|\s+)re");
  re2::RE2::GlobalReplace(&object, space, R"(\1)");
  object.pop_back();
  return object == "{" ? object : object + ",";
}

}  // namespace

absl::StatusOr<TableFormat> FormatFor(const std::string& file, const Rows& input, bool for_excel) {
  const std::string ending = LowerCase(std::filesystem::path(file).extension().string());
  for (const char* other : {".json", ".xls", ".xlsm", ".xlsb", ".ods", ".parquet", ".gz"}) {
    if (ending == other) return InvalidArgument("expected the ending .xlsx, .csv, .tsv or .jsonl");
  }
  if (ending == ".xlsx") {
    if (input.size() >= kMaxSheetRows ||
        input.header().size() + kMaxAddedColumns > kMaxSheetColumns) {
      return InvalidArgument("the table is too large for a sheet of Excel; use the ending .csv");
    }
    return TableFormat{.workbook = true, .details = true};
  }
  if (ending == ".jsonl" || ending == ".ndjson") {
    if (for_excel) return InvalidArgument("--excel writes CSV; use the ending .csv");
    return TableFormat();
  }
  if (ending == ".tsv") return TableFormat{.separator = '\t', .marked = for_excel};
  const char own = input.separator();
  if (for_excel) return TableFormat{.separator = own == 0 ? ',' : own, .marked = true};
  return TableFormat{ending == ".csv" || own != 0 ? ',' : '\0'};
}

TableWriter::TableWriter(const Rows& rows, Texts columns, TableFormat format,
                         const AnswerForm& form)
    : rows_(rows),
      form_(form),
      columns_(std::move(columns)),
      format_(format),
      from_csv_(rows.separator() != 0 && !rows.of_sheet()) {
  key_columns_ = format.workbook ? KeyTexts(SheetHeader()) : Header();
  if (!format.json()) key_columns_ = KeyColumns(key_columns_);
}

Texts TableWriter::UsualNames(bool with_decisions) const {
  Texts names = {"answer", "confidence", "other_results", "error", "round"};
  if (format_.details) names.insert(names.end(), {"votes", "reason"});
  if (with_decisions) names.insert(names.end(), {"check", "decision", "final"});
  return names;
}

std::string TableWriter::NameOf(std::string usual) const {
  while (std::ranges::count(columns_, ColumnKey(usual), ColumnKey) > 0)
    usual = Concat("council_", usual);
  return usual;
}

Texts TableWriter::Warnings(bool with_decisions) const {
  Texts warnings;
  for (const std::string& usual : UsualNames(with_decisions)) {
    const std::string name = NameOf(usual);
    if (name == usual) continue;
    warnings.push_back(Concat("the column '", usual, "' exists, so the new one is '", name, "'"));
  }
  return warnings;
}

std::string TableWriter::CsvLine(Texts cells) const {
  const std::string separator(1, format_.separator), special = separator + ",;\t\"\r\n";
  for (std::string& cell : cells) {
    if (cell.find_first_of(special) != cell.npos) cell = QuotedCsvCell(cell);
  }
  return Join(cells, separator) + "\n";
}

std::string TableWriter::Inert(std::string text) const {
  if (format_.separator == 0) return text;
  return WithoutFormula(std::move(text), format_.separator);
}

std::string TableWriter::Shown(const Json& value) const {
  const bool is_list = form_.multiple() && value.is_array() && !value.empty();
  return is_list ? Join(CellTexts(value), ", ") : PlainValue(value);
}

Texts TableWriter::Header() const {
  const bool from_json = rows_.separator() == 0;
  Texts names = from_json || format_.json() ? columns_ : rows_.header();
  for (size_t i = 0; i < names.size(); ++i) {
    if (format_.json() && !from_json && names[i].empty()) names[i] = Concat("column_", i + 1);
    if (!from_csv_) names[i] = Inert(names[i]);
  }
  return names;
}

Texts TableWriter::Start(size_t row) const {
  const Row read = rows_.At(row);
  const bool readable = read.problem.empty(), from_json = rows_.separator() == 0;
  const Json values = readable && from_json ? read.Exact() : Json::object();
  Texts cells = readable ? Texts() : rows_.RescuedCells(row, columns_.size());
  if (readable && !from_json) cells = rows_.ExactCells(row);
  cells.resize(columns_.size());
  if (readable && from_csv_) return cells;
  for (size_t i = 0; i < cells.size(); ++i) {
    cells[i] = Inert(PlainValue(values.value(columns_[i], Json(cells[i]))));
  }
  return cells;
}

NamedCells TableWriter::OwnCells(size_t row) const {
  Texts cells = format_.workbook && rows_.of_sheet() ? KeyTexts(SheetStart(row)) : Start(row);
  if (format_.workbook) std::ranges::for_each(cells, office::CutToCell);
  return WithColumns(key_columns_, std::move(cells));
}

const std::string& TableWriter::NameInInput(const std::string& column) const {
  const auto found = std::ranges::find(key_columns_, column);
  return found == key_columns_.end() ? column : columns_[found - key_columns_.begin()];
}

std::string TableWriter::JsonStart(size_t row) const {
  if (rows_.separator() == 0) {
    if (const Row read = rows_.At(row); read.problem.empty()) return OpenObject(read.json);
  }
  const Texts cells = Start(row);
  std::string line = "{";
  for (size_t i = 0; i < cells.size(); ++i) {
    Append(line, Dump(key_columns_[i]), ":", Dump(cells[i]), ",");
  }
  return line;
}

Json TableWriter::End(const AddedCells& added) const {
  Texts others, votes;
  for (const Json& other : added.other_results) others.push_back(Shown(other));
  for (const auto& vote : added.votes.items())
    votes.push_back(Concat(added.names.WithName(vote.key()), ": ", Shown(vote.value())));
  const bool json = format_.json();
  Json end = Json::array({added.answer, added.confidence,
                          json ? added.other_results : Json(Join(others, " | ")), added.error,
                          added.round});
  if (format_.details) {
    end.push_back(json ? added.votes : Json(Join(votes, " | ")));
    end.push_back(added.reason);
  }
  return end;
}

void TableWriter::AddDecision(Json& end, const CheckedRow& checked) const {
  const auto& [text, value] = checked.decision;
  const auto or_null = [](const std::string& cell) { return cell.empty() ? Json() : Json(cell); };
  const Json result = text.empty() ? end[0] : value;
  end.push_back(or_null(checked.mark));
  end.push_back(format_.json() && PlainValue(value) == text ? value : or_null(text));
  end.push_back(result);
}

absl::StatusOr<Texts> TableWriter::Write(std::ostream& out, const EndOfRow& end_of,
                                         const std::vector<CheckedRow>& checked) const {
  Texts added = UsualNames(!checked.empty()), header = Header();
  for (std::string& name : added) name = header.emplace_back(NameOf(name));
  const auto whole_end_of = [&](size_t row) {
    absl::StatusOr<Json> end = end_of(row);
    if (end.ok() && !checked.empty()) AddDecision(*end, checked[row]);
    return end;
  };
  if (format_.workbook) return WriteSheet(out, added, whole_end_of);
  // A person enters the decisions in Excel, which keeps UTF-8 only in a file with the mark.
  const bool marked = format_.marked || !checked.empty();
  if (!format_.json()) out << (marked ? "\uFEFF" : "") << CsvLine(header);
  for (size_t row = 0; row < rows_.size(); ++row) {
    const absl::StatusOr<Json> end = whole_end_of(row);
    if (!end.ok()) return end.status();
    if (format_.json()) {
      Texts members;
      for (size_t i = 0; i < added.size(); ++i)
        members.push_back(Concat(Dump(added[i]), ":", DumpExactJson(end->at(i))));
      out << Concat(JsonStart(row), Join(members, ","), "}\n");
    } else {
      Texts cells = Start(row);
      for (const Json& value : *end) cells.push_back(Inert(Shown(value)));
      out << CsvLine(std::move(cells));
    }
  }
  return Texts();
}

}  // namespace decentd::evaluation
