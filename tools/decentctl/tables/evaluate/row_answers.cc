#include "tools/decentctl/tables/evaluate/row_answers.h"

#include <re2/re2.h>

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "tools/decentctl/tables/evaluate/assertion.h"
#include "tools/decentctl/tables/evaluate/default_grading.h"
#include "tools/decentctl/tables/grading/final_result.h"

namespace decentd::evaluation {
namespace {

using re2::RE2;

std::optional<Notation> GivenNotation(const QuestionOptions& options, bool only_positions) {
  const std::string& name = options.answer_notation;
  if (name.empty() || (only_positions && !name.starts_with("from"))) return std::nullopt;
  return NotationsByName().at(name);
}

bool IsAssertion(const Cell& cell) { return LowerCase(cell.name).starts_with("__expected"); }

std::vector<ToolCall> ExpectedCalls(const Json& cell, const ToolOffer& offer) {
  if (offer.tools.empty()) throw BadRow("the column 'tools' is missing or empty");
  std::vector<ToolCall> calls;
  for (const Json& item : cell.is_array() ? cell : Json::array({cell})) {
    const Json& call = item.contains("function") ? item["function"] : item;
    const std::string name = CellText(Member(call, {"name"}));
    const Json arguments = Unpacked(Member(call, {"arguments", "input"}));
    if (std::ranges::count(offer.tools, name, &Tool::name) == 0 || !arguments.is_object()) {
      throw BadRow(R"(expected calls of the row's tools as {"name": ..., "arguments": {...}})");
    }
    calls.push_back({"", name, Dump(arguments)});
  }
  return calls;
}

Texts AcceptedAnswers(const Json& answer, const Texts& aliases) {
  Texts accepted = CellTexts(answer.is_object() ? Member(answer, {"value", "text"}) : answer);
  for (const char* name : {"aliases", "normalizedaliases"}) {
    const Texts more = CellTexts(Unpacked(Member(answer, {name})));
    accepted.insert(accepted.end(), more.begin(), more.end());
  }
  accepted.insert(accepted.end(), aliases.begin(), aliases.end());
  for (std::string& text : accepted) {
    // Worked solutions of GSM8K and MATH.
    if (const size_t mark = text.rfind("####"); mark != std::string::npos) {
      text = std::string(Trim(text.substr(mark + 4)));
    } else if (const size_t box = text.rfind("\\boxed"); box != std::string::npos) {
      text = MarkedResult(text.substr(box));
    }
  }
  std::erase(accepted, "");
  std::erase(accepted, "<unk>");  // the test part of TriviaQA hides its answers
  return accepted;
}

Readings IndexReadings(const AnswerCells& row) {
  Choices positions;
  positions.texts.resize(row.choices.texts.size());
  return row.index.value.is_null() ? Readings() : ReadingsOf(CellText(row.index.value), positions);
}

}  // namespace

AnswerCells TakeAnswer(Cells& cells, const Texts& columns, const QuestionOptions& options) {
  static const RE2 index(R"((?:answer|correct|correctanswer|label)(?:index|idx))"),
      aliases(R"((?:answer\.)?(?:normalized)?aliases)");
  AnswerCells row{.answer = cells.Take(columns)};
  if (RE2::FullMatch(row.answer.key, index)) row.index = row.answer;
  for (const Cell& cell : cells.Unused()) {
    if (row.index.value.is_null() && RE2::FullMatch(cell.key, index)) {
      row.index = cells.Take({cell.key});
    }
    if (RE2::FullMatch(cell.key, aliases)) {
      const Texts more = CellTexts(UnpackedList(cells.Take({cell.key}).value));
      row.aliases.insert(row.aliases.end(), more.begin(), more.end());
    }
    if (options.grader.empty() && options.answer_column.empty() && !cell.value.is_null() &&
        IsAssertion(cell)) {
      throw BadRow("several assertions are not supported; use --grader, or --answer-column");
    }
  }
  row.grade = LowerCase(CellText(cells.Take({"grading"}).value));
  if (row.grade.empty()) row.grade = options.grade;
  if (row.grade.empty() && row.answer.key == "findings") row.grade = "findings";
  return row;
}

AnswerReader::AnswerReader(const QuestionOptions& options, char separator)
    : options_(options),
      separator_(separator),
      answers_(GivenNotation(options, false)),
      indexes_(GivenNotation(options, true)) {}

void AnswerReader::Observe(const AnswerCells& row, size_t line) {
  if (row.choices.texts.empty() || !row.choices.right.empty()) return;
  if (!row.index.value.is_null()) indexes_.Observe(IndexReadings(row), line);
  if (row.answer.key == row.index.key) return;
  for (const std::string& text : AcceptedAnswers(AnswerValue(row, false), row.aliases)) {
    answers_.Observe(ReadingsOf(text, row.choices), line);
  }
}

std::string AnswerReader::Contradiction() const {
  const std::string problem = answers_.Contradiction();
  return problem.empty() ? indexes_.Contradiction() : problem;
}

Json AnswerReader::AnswerValue(const AnswerCells& row, bool has_tools) const {
  const Json& cell = row.answer.value;
  // "[1, 2]" can be one answer, such as an interval.
  const bool packed = separator_ != 0 && row.grade != "exact" && row.grade != "regex" &&
                      (ContainsAny(CellText(cell), {"\"", "'"}) || row.answer.key == "gold");
  return packed || has_tools ? Unpacked(cell) : cell;
}

std::string AnswerReader::Read(const AnswerCells& row, const ToolOffer& offer,
                               Reference& out) const {
  const std::string& grade = row.grade;
  if (!grade.empty() && !GradingsByName().contains(grade)) {
    throw BadRow("unknown grading '", grade, "'; see --grade");
  }
  if (!row.choices.right.empty()) {
    out.grading = Grading::kChoice;
    for (const size_t position : row.choices.right) out.accepted.push_back(OptionLetter(position));
    return "";
  }
  std::optional<Reference> asserted;
  if (IsAssertion(row.answer)) asserted = ReadAssertion(CellText(row.answer.value));
  const Json answer = asserted ? Json(asserted->accepted) : AnswerValue(row, !offer.tools.empty());
  if (grade == "tool_call" ||
      (grade.empty() && !asserted && !offer.tools.empty() && answer.is_structured())) {
    out.grading = Grading::kToolCall;
    out.calls = ExpectedCalls(answer, offer);
    return "";
  }
  out.accepted = asserted ? asserted->accepted : AcceptedAnswers(answer, row.aliases);
  if (out.accepted.empty()) throw BadRow("the answer is missing; --answer-column names its column");
  const std::string cell = Dump(row.answer.value);
  const bool boxed = ContainsAny(cell, {"\\boxed"}), worked = boxed || ContainsAny(cell, {"####"});
  out.grading = asserted        ? asserted->grading
                : grade.empty() ? GradingFor(out, boxed)
                                : GradingsByName().at(grade);
  for (std::string& text : out.accepted) {
    CheckValue(text, out.grading, worked);
    if (grade.empty()) CheckUnambiguous(text, out.grading, offer);
    if (out.grading == Grading::kChoice) text = OptionLetter(OptionOf(text, row));
  }
  if (out.grading == Grading::kFindings) {
    out.needs_all = true;
    return "";
  }
  std::string warning = asserted || !answer.is_array() ? "" : ReadList(row, answer, out);
  // Public sets repeat options, also the right one.
  for (size_t i = 0; out.grading == Grading::kChoice && i < out.options.size(); ++i) {
    const std::string& right = out.options[static_cast<size_t>(out.accepted[0][0] - 'A')];
    if (right.empty()) throw BadRow("the right option ", out.accepted[0], " is empty");
    if (out.options[i] == right && std::ranges::count(out.accepted, OptionLetter(i)) == 0) {
      out.accepted.push_back(OptionLetter(i));
    }
  }
  return warning;
}

// A list can name alternatives, or be one answer with several parts.
std::string AnswerReader::ReadList(const AnswerCells& row, const Json& list, Reference& out) const {
  if (std::set(out.accepted.begin(), out.accepted.end()).size() < 2 || list.size() < 2) return "";
  if (options_.answer_lists == "all") {
    if (out.grading == Grading::kNumber || out.grading == Grading::kFormula) {
      const std::string parts = Join(CellTexts(list), ", ");
      out.grading = Grading::kFormula;
      out.accepted = {parts, Concat("[", parts, "]"), Concat("(", parts, ")")};
    } else if (out.grading == Grading::kText || out.grading == Grading::kRegex) {
      out.needs_all = true;
    } else {
      throw BadRow("this grading cannot require all parts of a list; use --grader");
    }
    return "";
  }
  if (options_.answer_lists == "any" || row.answer.key.ends_with('s')) return "";
  if (out.grading == Grading::kChoice ||
      std::all_of(list.begin(), list.end(), [](const Json& part) { return part.is_number(); })) {
    throw BadRow("the answer ", OneLine(Dump(list), 60),
                 " can be one answer or alternatives; use --answer-lists all or any");
  }
  return Concat("one part of a list in the column '", row.answer.name,
                "' counts as right; --answer-lists all requires each part, and any hides this");
}

// Spreadsheets do not localise a number inside a `worked` solution.
void AnswerReader::CheckValue(const std::string& text, Grading grading, bool worked) const {
  static const RE2 grouped(R"(\D*[1-9]\d{0,2}[.,]\d{3}\D*)"), failed(R"(#(N/A|[A-Z/0]+[!?]))");
  if (grading != Grading::kExact && RE2::FullMatch(text, failed)) {
    throw BadRow("the answer is an error of a spreadsheet: ", text);
  }
  if (grading == Grading::kRegex) {
    const RE2 pattern(text, RE2::Quiet);
    if (!pattern.ok()) throw BadRow("the answer is no pattern of RE2: ", pattern.error());
  }
  if (grading != Grading::kNumber) return;
  if (!WholeNumber(text)) throw BadRow("the answer '", OneLine(text, 60), "' is not a number");
  if (separator_ == ';' && !worked && RE2::FullMatch(text, grouped)) {
    throw BadRow("the answer ", text,
                 " is ambiguous; remove the separator of thousands, or append 0 to the decimals");
  }
}

// Only spreadsheets with other separators write decimal commas.
void AnswerReader::CheckUnambiguous(const std::string& text, Grading grading,
                                    const ToolOffer& offer) const {
  static const RE2 pair(R"(-?[1-9]\d*,[1-9]\d?)");
  if (grading == Grading::kNumber && (separator_ == 0 || separator_ == ',') &&
      RE2::FullMatch(text, pair)) {
    throw BadRow("the answer ", text, " is ambiguous; write a decimal point, or for two values ",
                 "a space after the comma");
  }
  for (const Tool& tool : offer.tools) {
    if (!text.starts_with(tool.name + "(") && !text.starts_with("[" + tool.name + "(")) continue;
    throw BadRow(R"(expected the call as {"name": ..., "arguments": {...}})");
  }
}

size_t AnswerReader::OptionOf(const std::string& text, const AnswerCells& row) const {
  const Texts& options = row.choices.texts;
  const Readings readings = ReadingsOf(text, row.choices), positions = IndexReadings(row);
  std::set<size_t> named = answers_.Options(readings);
  if (!row.index.value.is_null()) {
    std::set<size_t> indexed = indexes_.Options(positions);
    // An index counts from 0, unless the file shows otherwise.
    if (indexed.size() > 1 || (indexed.empty() && options.empty())) {
      const auto index = positions.find(Notation::kFromZero);
      if (index != positions.end()) indexed = {index->second};
    }
    const bool alone = row.answer.key == row.index.key;
    if (alone) named = indexed;
    const auto agrees = [&](size_t position) {
      return indexed.contains(position) || (!indexed.empty() && !options.empty() &&
                                            options[position] == options[*indexed.begin()]);
    };
    if (std::ranges::any_of(named, agrees)) return *indexed.begin();
    if (!alone && !named.empty()) {
      throw BadRow("the answer '", OneLine(text, 60), "' contradicts ", row.index.name, " ",
                   CellText(row.index.value), "; correct one, or use --ignore-columns ",
                   row.index.name);
    }
  }
  if (named.size() == 1) return *named.begin();
  if (named.size() > 1) {
    std::set<std::string> meanings;
    for (const auto& [name, notation] : NotationsByName()) {
      if (!readings.contains(notation)) continue;
      meanings.insert(Concat(name, " for ", OptionLetter(readings.at(notation))));
    }
    throw BadRow("the answer '", OneLine(text, 60), "' is ambiguous; use --answer-notation ",
                 Join(meanings, ", or "));
  }
  const Texts& columns = row.choices.columns;
  throw BadRow("the answer '", OneLine(text, 60), "' names no option from A to ",
               OptionLetter((options.empty() ? kMaxOptions : options.size()) - 1),
               columns.empty() ? ""
                               : Concat("; if the columns are no options, use --ignore-columns ",
                                        Join(columns, ",")));
}

}  // namespace decentd::evaluation
