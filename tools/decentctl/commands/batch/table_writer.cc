#include "tools/decentctl/commands/batch/table_writer.h"

#include <re2/re2.h>

#include <algorithm>
#include <filesystem>
#include <utility>

#include "node/documents/office/office.h"
#include "node/json/exact_json.h"
#include "tools/decentctl/table/row_prompt.h"

namespace decentd::evaluation {
namespace {

constexpr const char* kAddedColumns[] = {"answer", "confidence", "other_results", "error",
                                         "round",  "votes",      "reason"};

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
        input.header().size() + std::size(kAddedColumns) > kMaxSheetColumns) {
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

TableWriter::TableWriter(const Rows& rows, Texts columns, TableFormat format)
    : rows_(rows),
      columns_(std::move(columns)),
      format_(format),
      from_csv_(rows.separator() != 0 && !rows.of_sheet()) {
  for (const char* usual : kAddedColumns) {
    if (!format.details && std::string_view(usual) == "votes") break;
    std::string& name = added_.emplace_back(usual);
    while (std::ranges::count(columns_, ColumnKey(name), ColumnKey) > 0)
      name = Concat("council_", name);
    if (name == usual) continue;
    warnings_.push_back(Concat("the column '", usual, "' exists, so the new one is '", name, "'"));
  }
}

std::string TableWriter::Field(const std::string& text) const {
  const bool plain = text.find_first_of(",;\t\"\r\n") == text.npos &&
                     (format_.separator != '|' || text.find('|') == text.npos);
  return plain || format_.separator == 0 ? text : QuotedCsvCell(text);
}

std::string TableWriter::InertField(const Json& value) const {
  if (format_.separator == 0) return PlainValue(value);
  return Field(WithoutFormula(PlainValue(value), format_.separator));
}

std::string TableWriter::Shown(const Json& value) const {
  const bool is_list = format_.label_lists && value.is_array() && !value.empty();
  return is_list ? Join(CellTexts(value), ", ") : PlainValue(value);
}

Texts TableWriter::Header() const {
  Texts fields = rows_.separator() == 0 ? columns_ : rows_.header();
  for (std::string& name : fields) name = from_csv_ ? Field(name) : InertField(name);
  fields.insert(fields.end(), added_.begin(), added_.end());
  return fields;
}

Texts TableWriter::Start(size_t row) const {
  const Row read = rows_.At(row);
  const bool readable = read.problem.empty(), from_json = rows_.separator() == 0;
  const Json values = readable && from_json ? read.Exact() : Json::object();
  Texts cells = readable ? Texts() : rows_.RescuedCells(row, columns_.size());
  if (readable && !from_json) cells = rows_.ExactCells(row);
  cells.resize(columns_.size());
  for (size_t i = 0; i < cells.size(); ++i) {
    cells[i] = readable && from_csv_ ? Field(cells[i])
                                     : InertField(values.value(columns_[i], Json(cells[i])));
  }
  return cells;
}

std::string TableWriter::JsonStart(size_t row) const {
  if (rows_.separator() == 0) {
    if (const Row read = rows_.At(row); read.problem.empty()) return OpenObject(read.json);
  }
  const Texts cells = Start(row);
  std::string line = "{";
  for (size_t i = 0; i < cells.size(); ++i) {
    const std::string& name = columns_[i];
    Append(line, Dump(name.empty() ? Concat("column_", i + 1) : name), ":", Dump(cells[i]), ",");
  }
  return line;
}

std::string TableWriter::End(const AddedCells& added) const {
  Texts others, votes, fields;
  for (const Json& other : added.other_results) others.push_back(Shown(other));
  for (const auto& vote : added.votes.items())
    votes.push_back(Concat(added.names.WithName(vote.key()), ": ", Shown(vote.value())));
  const bool json = format_.json();
  const Json values[] = {json ? added.answer : Json(Shown(added.answer)),
                         added.confidence,
                         json ? added.other_results : Json(Join(others, " | ")),
                         added.error,
                         added.round,
                         json ? added.votes : Json(Join(votes, " | ")),
                         added.reason};
  for (size_t i = 0; i < added_.size(); ++i) {
    fields.push_back(json ? Concat(Dump(added_[i]), ":", DumpExactJson(values[i]))
                          : InertField(values[i]));
  }
  if (format_.workbook) return Dump(fields);
  return json ? Join(fields, ",") + "}\n" : Join(fields, {&format_.separator, 1}) + "\n";
}

absl::StatusOr<Texts> TableWriter::WriteSheet(std::ostream& out, const EndOfRow& end_of) const {
  const auto cells_of = [&](size_t row) -> absl::StatusOr<Texts> {
    const absl::StatusOr<std::string> end = end_of(row);
    if (!end.ok()) return end.status();
    Texts cells = Start(row);
    for (const Json& cell : ParseJson<Json>(*end)) cells.push_back(PlainValue(cell));
    return cells;
  };
  const absl::StatusOr<Document> file = WriteWorkbook(
      {.header = Header(),
       .rows = rows_.size(),
       .cells_of = cells_of,
       .decimal_points = rows_.separator() != ';',
       .coloured_column = columns_.size() + 1,
       .colours = {
           {"high", 0xC6EFCE}, {"medium", 0xFFEB9C}, {"low", 0xFFC7CE}, {"rejected", 0xFF9AA2}}});
  if (!file.ok()) return file.status();
  out << file->content;
  if (file->warnings.empty()) return Texts();
  return Texts{Concat("the workbook ", file->warnings[0].message, "; CSV keeps them whole")};
}

absl::StatusOr<Texts> TableWriter::Write(std::ostream& out, const EndOfRow& end_of) const {
  if (format_.workbook) return WriteSheet(out, end_of);
  const std::string separator(1, format_.separator);
  if (!format_.json()) out << (format_.marked ? "\uFEFF" : "") << Join(Header(), separator) << "\n";
  for (size_t row = 0; row < rows_.size(); ++row) {
    const absl::StatusOr<std::string> end = end_of(row);
    if (!end.ok()) return end.status();
    out << (format_.json() ? JsonStart(row) : Join(Start(row), separator) + separator) << *end;
  }
  return Texts();
}

}  // namespace decentd::evaluation
