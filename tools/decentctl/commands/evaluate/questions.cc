#include "tools/decentctl/commands/evaluate/questions.h"

#include <re2/re2.h>

#include <algorithm>
#include <map>
#include <stdexcept>
#include <utility>

#include "node/api/openai/chat_tools.h"
#include "node/codec/peer_codec.h"
#include "node/json/reader.h"
#include "node/report/json.h"
#include "node/text/text.h"
#include "tools/decentctl/commands/evaluate/choice_notation.h"
#include "tools/decentctl/commands/evaluate/default_grading.h"
#include "tools/decentctl/commands/evaluate/python_value.h"
#include "tools/decentctl/commands/evaluate/rows.h"
#include "tools/evaluation/final_result.h"

namespace decentd::evaluation {
namespace {

using Texts = std::vector<std::string>;

struct BadRow : std::runtime_error {
  template <class... Parts>
  explicit BadRow(const char* first, const Parts&... parts)
      : runtime_error(Concat(first, parts...)) {}
};

Texts QuestionColumns(const QuestionOptions& options) {
  if (!options.question_column.empty()) return {ColumnKey(options.question_column)};
  return {"question", "questions", "prompt", "problem", "query", "input", "messages"};
}

Texts AnswerColumns(const QuestionOptions& options) {
  if (!options.answer_column.empty()) return {ColumnKey(options.answer_column)};
  return {"correctanswer", "expectedanswer", "expected",     "groundtruth", "answer", "answers",
          "answerkey",     "reference",      "target",       "ideal",       "label",  "solution",
          "toolcalls",     "answerindex",    "answer.value", "answers.text"};
}

// The first of these cells that is not empty, or null.
Json Cell(const Json& cells, const Texts& keys) {
  if (!cells.is_object()) return nullptr;
  for (const std::string& key : keys) {
    for (const auto& cell : cells.items()) {
      const Json& value = cell.value();
      if (ColumnKey(cell.key()) != key || value.is_null()) continue;
      if (!value.is_string() || !IsBlank(value.get_ref<const std::string&>())) return value;
    }
  }
  return nullptr;
}

std::string CellText(const Json& cell) {
  if (cell.is_structured()) throw BadRow("expected a text, found ", OneLine(Dump(cell), 60));
  if (cell.is_null()) return "";
  return cell.is_string() ? std::string(Trim(cell.get<std::string>())) : Dump(cell);
}

// Cells of CSV contain lists and objects as text.
Json Unpacked(const Json& cell) {
  if (!cell.is_string()) return cell;
  const std::string text = CellText(cell);
  if (Json value = ParseJson<Json>(text); value.is_structured()) return value;
  if (Json value = ParseJson<Json>(PythonAsJson(text)); value.is_structured()) return value;
  if (text.starts_with("{'") || text.starts_with("[{")) {
    throw BadRow("a cell is not valid JSON; save nested columns as JSON Lines: ",
                 OneLine(text, 40));
  }
  return cell;
}

Texts CellTexts(const Json& cell) {
  Texts texts;
  for (const Json& item : cell) texts.push_back(CellText(item));  // a single value is a list of one
  return texts;
}

std::string Letter(size_t index) { return {static_cast<char>('A' + index)}; }

Choices ChoicesOf(const Json& cells) {
  const Json list = Unpacked(Cell(cells, {"options", "choices"}));
  Choices choices;
  if (list.contains("text")) return {CellTexts(list["text"]), CellTexts(Cell(list, {"label"}))};
  if (list.is_primitive() && !list.is_null())
    throw BadRow(R"(expected options as a list: ["one", "two"])");
  for (const auto& item : list.items()) {
    choices.texts.push_back(CellText(item.value()));
    if (list.is_object()) choices.labels.push_back(item.key());
  }
  for (size_t i = 0; list.is_null() && i < kMaxOptions; ++i) {
    const std::string letter = LowerCase(Letter(i));
    const Json text = Cell(cells, {letter, "option" + letter, "choice" + letter,
                                   Concat("option", i + 1), Concat("choice", i + 1)});
    // Columns with later letters, such as Q, can have other meanings.
    if (text.is_null() && i > choices.texts.size() && (choices.texts.empty() || letter >= "j"))
      break;
    if (text.is_null()) continue;
    if (i > choices.texts.size())
      throw BadRow("the option ", Letter(choices.texts.size()), " is empty");
    choices.texts.push_back(CellText(text));
  }
  return choices;
}

std::vector<ToolCall> ExpectedCalls(const Json& cell, const ToolOffer& offer) {
  if (offer.tools.empty()) throw BadRow("the column 'tools' is missing or empty");
  std::vector<ToolCall> calls;
  for (const Json& item : cell.is_array() ? cell : Json::array({cell})) {
    const Json& call = item.contains("function") ? item["function"] : item;
    const std::string name = CellText(Cell(call, {"name"}));
    const Json arguments = Unpacked(Cell(call, {"arguments", "input"}));
    if (std::ranges::count(offer.tools, name, &Tool::name) == 0 || !arguments.is_object()) {
      throw BadRow(R"(expected calls of the row's tools as {"name": ..., "arguments": {...}})");
    }
    calls.push_back({"", name, Dump(arguments)});
  }
  return calls;
}

Texts AcceptedAnswers(const Json& cells, const Json& answer) {
  Texts accepted = CellTexts(answer.is_object() ? Cell(answer, {"value", "text"}) : answer);
  for (const char* key :
       {"aliases", "normalizedaliases", "answer.aliases", "answer.normalizedaliases"}) {
    const Texts more = CellTexts(Unpacked(Cell(answer.is_object() ? answer : cells, {key})));
    accepted.insert(accepted.end(), more.begin(), more.end());
  }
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

class RowReader {
 public:
  RowReader(const Rows& rows, const QuestionOptions& options)
      : options_(options), separator_(rows.separator) {
    for (const Row& row : rows.rows) ObserveNotation(row.cells);
  }

  Question Read(const Row& row) const {
    if (!row.problem.empty()) throw BadRow("", row.problem);
    Question out{row.line, options_.grader.empty() ? Json() : row.cells, options_.base};
    out.query.messages = Messages(row.cells);
    if (const Json tools = Unpacked(Cell(row.cells, {"tools"})); !tools.is_null()) {
      absl::StatusOr<ToolOffer> offer = ParseTools(Dump(tools));
      if (!offer.ok()) throw BadRow("", offer.status().message());
      ApplyToolPolicy(options_.tool_policy, out.query.offer = *std::move(offer));
    }
    if (out.query.offer.tools.empty() && Unpacked(Cell(row.cells, {"function"})).is_structured())
      throw BadRow("the tools are in the column 'function'; rename it to 'tools'");
    const Choices choices = ChoicesOf(row.cells);
    if (choices.texts.size() > kMaxOptions) throw BadRow("more than ", kMaxOptions, " options");
    std::string& prompt = out.query.messages.back().content;
    const Json input = Cell(row.cells, {"input"});
    if (options_.question_column.empty() && !input.empty() &&
        input != Cell(row.cells, QuestionColumns(options_)) &&
        ColumnKey(options_.answer_column) != "input")
      Append(prompt, "\n\n", input.is_string() ? CellText(input) : Dump(input));
    for (const char* key : {"context", "passage", "instruction"}) {
      const std::string text = CellText(Cell(row.cells, {key}));
      if (!text.empty() && !ContainsAny(prompt, {text})) prompt.insert(0, text + "\n\n");
    }
    for (size_t i = 0; i < choices.texts.size(); ++i)
      Append(prompt, "\n(", Letter(i), ") ", choices.texts[i]);
    out.reference = {.question = prompt, .options = choices.texts};
    if (options_.grader.empty()) {
      ReadAnswer(row.cells, choices, out.query.offer, out.reference);
    } else if (const Json answer = Cell(row.cells, AnswerColumns(options_)); !answer.is_null()) {
      out.reference.accepted = {answer.is_string() ? CellText(answer) : Dump(answer)};
    }
    // A grader expects its own form of answers.
    const Reference& kind =
        options_.grader.empty() ? out.reference : Reference{.options = choices.texts};
    out.query = out.WithInstruction(options_.instruction.value_or(InstructionFor(kind)));
    return out;
  }

 private:
  void ObserveNotation(const Json& cells) try {
    const Json answer = Cell(cells, AnswerColumns(options_));
    const Choices choices = ChoicesOf(cells);
    if (choices.texts.empty()) return;
    for (const std::string& text : AcceptedAnswers(cells, answer))
      notation_.Observe(ReadingsOf(text, answer.is_number(), choices));
  } catch (const BadRow&) {
    // Read reports it.
  }

  std::vector<ChatMessage> Messages(const Json& cells) const {
    std::vector<ChatMessage> messages;
    for (const std::string& system : {options_.system, CellText(Cell(cells, {"system"}))}) {
      if (!system.empty()) messages.push_back({"system", system});
    }
    Json question = Cell(cells, QuestionColumns(options_));
    if (question == Cell(cells, {"messages"})) question = Unpacked(question);
    if (question.empty())
      throw BadRow("the question is missing; --question-column names its column");
    if (!question.is_array()) question = Json::array({{{"role", "user"}, {"content", question}}});
    for (const Json& message : question) {
      messages.push_back({CellText(Cell(message, {"role"})), CellText(Cell(message, {"content"}))});
      if (message.contains("tool_calls") || messages.back().content.empty()) {
        throw BadRow("expected messages with a role and a text as content, without tool calls");
      }
    }
    if (messages.back().role != "user") throw BadRow("the last message needs the role 'user'");
    return messages;
  }

  void ReadAnswer(const Json& cells, const Choices& choices, const ToolOffer& offer,
                  Reference& out) const {
    const std::string own = LowerCase(CellText(Cell(cells, {"grading"})));
    const std::string& grade = own.empty() ? options_.grade : own;
    if (!grade.empty() && !GradingsByName().contains(grade))
      throw BadRow("unknown grading '", grade, "'; see --grade");
    const Json cell = Cell(cells, AnswerColumns(options_));
    // "[1, 2]" can be one answer, such as an interval.
    const bool packed =
        separator_ != 0 && grade != "exact" && ContainsAny(CellText(cell), {"\"", "'"});
    const Json answer = packed || !offer.tools.empty() ? Unpacked(cell) : cell;
    if (grade == "tool_call" || (grade.empty() && !offer.tools.empty() && answer.is_structured())) {
      out.grading = Grading::kToolCall;
      out.calls = ExpectedCalls(answer, offer);
      return;
    }
    out.accepted = AcceptedAnswers(cells, answer);
    if (out.accepted.empty())
      throw BadRow("the answer is missing; --answer-column names its column");
    const bool boxed = ContainsAny(Dump(cell), {"\\boxed"}),
               worked = boxed || ContainsAny(Dump(cell), {"####"});
    out.grading = grade.empty() ? GradingFor(out, boxed) : GradingsByName().at(grade);
    for (std::string& text : out.accepted) {
      CheckValue(text, out.grading, worked);
      if (grade.empty()) CheckUnambiguous(text, out.grading, offer);
      if (out.grading == Grading::kChoice)
        text = LetterOf(text, choices, cell, Cell(cells, {"answerindex"}));
    }
  }

  // Spreadsheets do not localise a number inside a `worked` solution.
  void CheckValue(const std::string& text, Grading grading, bool worked) const {
    static const re2::RE2 grouped(R"(\D*[1-9]\d{0,2}[.,]\d{3}\D*)"),
        failed(R"(#(N/A|[A-Z/0]+[!?]))");
    if (grading != Grading::kExact && re2::RE2::FullMatch(text, failed)) {
      throw BadRow("the answer is an error of a spreadsheet: ", text);
    }
    if (grading != Grading::kNumber) return;
    if (!WholeNumber(text)) throw BadRow("the answer '", OneLine(text, 60), "' is not a number");
    if (separator_ == ';' && !worked && re2::RE2::FullMatch(text, grouped)) {
      throw BadRow("the answer ", text,
                   " is ambiguous; remove the separator of thousands, or append 0 to the decimals");
    }
  }

  // Only spreadsheets with other separators write decimal commas.
  void CheckUnambiguous(const std::string& text, Grading grading, const ToolOffer& offer) const {
    static const re2::RE2 pair(R"(-?[1-9]\d*,[1-9]\d?)");
    if (grading == Grading::kNumber && (separator_ == 0 || separator_ == ',') &&
        re2::RE2::FullMatch(text, pair)) {
      throw BadRow("the answer ", text, " is ambiguous; write a decimal point, or for two values ",
                   "a space after the comma");
    }
    for (const Tool& tool : offer.tools) {
      if (!text.starts_with(tool.name + "(") && !text.starts_with("[" + tool.name + "(")) continue;
      throw BadRow(R"(expected the call as {"name": ..., "arguments": {...}})");
    }
  }

  std::string LetterOf(const std::string& text, const Choices& choices, const Json& cell,
                       const Json& index_cell) const {
    const size_t count = choices.texts.empty() ? kMaxOptions : choices.texts.size();
    const auto named = notation_.Options(ReadingsOf(text, cell.is_number(), choices));
    size_t index = 0;
    if ((cell == index_cell || named.size() > 1) &&
        ParseNumber(cell == index_cell ? text : CellText(index_cell), index) && index < count)
      return Letter(index);
    if (named.size() == 1) return Letter(*named.begin());
    if (named.size() > 1) {
      throw BadRow("the answer '", OneLine(text, 60), "' can mean option ", Letter(*named.begin()),
                   " or ", Letter(*named.rbegin()),
                   "; use the column answer_index for positions from 0");
    }
    throw BadRow("the answer '", OneLine(text, 60), "' names no option; write a letter from A to ",
                 Letter(count - 1), ", or use the column answer_index for positions from 0");
  }

  const QuestionOptions& options_;
  const char separator_;
  FileNotation notation_;
};

void CheckQuery(Query query, size_t max_bytes) {
  query.nonce.resize(limits::kNonceBytes);
  query.expiry_unix_ms = int64_t{1} << 42;  // at least as long in bytes as a real one
  const std::string body = EncodeBody(query);
  if (body.size() > max_bytes)
    throw BadRow("the question has ", body.size(), " bytes; the limit is ", max_bytes);
  if (!DecodeQuery(body))
    throw BadRow("nodes would reject this question; check its roles and its tools");
}

bool ShareAnAnswer(const Reference& a, const Reference& b) {
  return Expected(a) == Expected(b) ||
         std::ranges::find_first_of(a.accepted, b.accepted) != a.accepted.end();
}

}  // namespace

Query Question::WithInstruction(const std::string& instruction) const {
  Query out = query;
  out.messages.back().content =
      Concat(reference.question, instruction.empty() ? "" : "\n\n", instruction);
  return out;
}

Questions ReadQuestions(std::string text, const QuestionOptions& options) {
  if (const std::string format = BinaryFormat(text); !format.empty())
    return {
        .problems = {Concat("the format is ", format, "; unpack or save it as CSV or JSON Lines")}};
  const Rows rows = ReadRows(std::move(text), [&](const Texts& names) {
    const auto has = [&](const Texts& keys) {
      return std::ranges::find_first_of(names, keys, {}, ColumnKey) != names.end();
    };
    return has(QuestionColumns(options)) &&
           (has(AnswerColumns(options)) || !options.grader.empty());
  });
  Questions out;
  if (rows.rows.empty()) {
    return {
        .problems = {
            "no questions found; expected JSON Lines, or CSV with the header 'question,answer'. "
            "--question-column and --answer-column name other columns"}};
  }
  if (rows.windows_1252)
    out.warnings.emplace_back("the file is not UTF-8, and is read as Windows-1252");
  Texts answers;  // in the order of preference
  for (const std::string& key : AnswerColumns(options)) {
    if (!Cell(rows.rows[0].cells, {key}).is_null()) answers.push_back(key);
  }
  if (answers.size() > 1 && !ContainsAny(answers[0], {"answer", "expected", "truth"})) {
    out.warnings.push_back(Concat("the column '", answers[0], "' counts as the answer, not '",
                                  answers[1], "'; --answer-column names another one"));
  }
  const RowReader reader(rows, options);
  std::map<Digest, size_t> positions;
  for (const Row& row : rows.rows) {
    try {
      Question question = reader.Read(row);
      CheckQuery(question.query, options.max_query_bytes);
      const auto [known, is_new] =
          positions.emplace(Sha256(EncodeBody(question.WithInstruction(""))), out.list.size());
      if (is_new) {
        out.list.push_back(std::move(question));
        continue;
      }
      const Question& first = out.list[known->second];
      if (!ShareAnAnswer(first.reference, question.reference))
        throw BadRow("the question has another answer in line ", first.line, "; remove one row");
      out.warnings.push_back(Concat(
          "line ", row.line, ": left out, because it repeats the question of line ", first.line));
    } catch (const BadRow& problem) {
      out.problems.push_back(Concat("line ", row.line, ": ", problem.what()));
    }
  }
  return out;
}

std::string Expected(const Reference& reference) {
  if (reference.grading != Grading::kToolCall) return Join(reference.accepted, " | ");
  Texts calls;
  for (const ToolCall& call : reference.calls) calls.push_back(call.name + " " + call.arguments);
  return calls.empty() ? "no call" : Join(calls, "\n");
}

}  // namespace decentd::evaluation
