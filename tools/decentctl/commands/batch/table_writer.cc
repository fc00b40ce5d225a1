#include "tools/decentctl/commands/batch/table_writer.h"

#include <re2/re2.h>

#include <algorithm>
#include <filesystem>
#include <utility>

#include "absl/strings/str_replace.h"
#include "node/json/exact_json.h"
#include "tools/decentctl/table/row_prompt.h"

namespace decentd::evaluation {
namespace {

// Spreadsheets evaluate a cell that begins with one of these signs, also inside quotation marks.
// One that expects another separator ignores our quotation marks, and begins cells inside the text.
std::string WithoutFormula(std::string text) {
  static const re2::RE2 formula(R"(^[\pZ\pC]*[-+=@＝＋－＠])"),
      inner_formula(R"(([;\t\r\n][\pZ\pC"]*)([-+=@＝＋－＠]))"),
      number(R"([-+](?:\d+(?:[.,]\d+)*|\.\d+)(?:[eE][-+]?\d+)?%?)");
  re2::RE2::GlobalReplace(&text, inner_formula, R"(\1'\2)");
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

absl::StatusOr<char> SeparatorFor(const std::string& file, const Rows& input) {
  const std::string ending = LowerCase(std::filesystem::path(file).extension().string());
  for (const char* other : {".json", ".xlsx", ".xls", ".ods", ".parquet", ".gz"}) {
    if (ending == other) return InvalidArgument("expected the ending .csv, .tsv or .jsonl");
  }
  if (ending == ".tsv") return '\t';
  if (ending == ".jsonl" || ending == ".ndjson") return '\0';
  return ending == ".csv" || input.separator() != 0 ? ',' : '\0';
}

TableWriter::TableWriter(const Rows& rows, Texts columns, char separator)
    : rows_(rows), columns_(std::move(columns)), separator_(separator) {
  for (const char* usual : {"answer", "confidence", "other_results", "error", "round"}) {
    std::string& name = added_.emplace_back(usual);
    while (std::ranges::count(columns_, ColumnKey(name), ColumnKey) > 0)
      name = Concat("council_", name);
    if (name == usual) continue;
    warnings_.push_back(Concat("the column '", usual, "' exists, so the new one is '", name, "'"));
  }
}

std::string TableWriter::Field(const std::string& text) const {
  if (text.find_first_of(",;\t\"\r\n") == std::string::npos) return text;
  return Concat("\"", absl::StrReplaceAll(text, {{"\"", "\"\""}}), "\"");
}

std::string TableWriter::InertField(const Json& value) const {
  return Field(WithoutFormula(PlainValue(value)));
}

std::string TableWriter::Header() const {
  if (separator_ == 0) return "";
  Texts fields;
  for (const std::string& name : columns_) {
    fields.push_back(rows_.separator() == 0 ? InertField(name) : Field(name));
  }
  fields.insert(fields.end(), added_.begin(), added_.end());
  return Join(fields, {&separator_, 1}) + "\n";
}

std::string TableWriter::Start(size_t row) const {
  const Row read = rows_.At(row);
  const bool readable = read.problem.empty(), from_json = rows_.separator() == 0;
  if (readable && from_json && separator_ == 0) return OpenObject(read.json);
  const Json values = readable ? read.Exact() : Json::object();
  Texts cells = readable ? Texts() : rows_.RescuedCells(row, columns_.size());
  if (readable && !from_json) cells = rows_.ExactCells(row);
  cells.resize(columns_.size());
  std::string line = separator_ == 0 ? "{" : "";
  for (size_t i = 0; i < columns_.size(); ++i) {
    const std::string& name = columns_[i];
    if (separator_ == 0) {
      Append(line, Dump(name.empty() ? Concat("column_", i + 1) : name), ":", Dump(cells[i]), ",");
      continue;
    }
    // A cell of CSV keeps its meaning. Any other text was no formula, and must not become one.
    line +=
        readable && !from_json ? Field(cells[i]) : InertField(values.value(name, Json(cells[i])));
    line += separator_;
  }
  return line;
}

std::string TableWriter::End(const AddedCells& added) const {
  Texts others, fields;
  for (const Json& other : added.other_results) others.push_back(PlainValue(other));
  const Json values[] = {added.answer, added.confidence,
                         separator_ == 0 ? added.other_results : Json(Join(others, " | ")),
                         added.error, added.round};
  for (size_t i = 0; i < added_.size(); ++i) {
    fields.push_back(separator_ == 0 ? Concat(Dump(added_[i]), ":", DumpExactJson(values[i]))
                                     : InertField(values[i]));
  }
  return separator_ == 0 ? Join(fields, ",") + "}\n" : Join(fields, {&separator_, 1}) + "\n";
}

}  // namespace decentd::evaluation
