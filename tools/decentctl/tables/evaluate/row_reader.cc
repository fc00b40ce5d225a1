#include "tools/decentctl/tables/evaluate/row_reader.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "tools/decentctl/asking/tool_list.h"
#include "tools/decentctl/tables/evaluate/default_grading.h"
#include "tools/decentctl/tables/evaluate/right_labels.h"
#include "tools/decentctl/tables/evaluate/row_choices.h"

namespace decentd::evaluation {
namespace {

std::vector<ChatMessage> MessagesOf(const Cell& cell, const Texts& systems) {
  std::vector<ChatMessage> messages;
  for (const std::string& system : systems) {
    if (!system.empty()) messages.push_back({"system", system});
  }
  Json question = cell.key == "messages" ? Unpacked(cell.value) : cell.value;
  if (question.empty()) throw BadRow("the question is missing; --question-column names its column");
  if (!question.is_array()) question = Json::array({{{"role", "user"}, {"content", question}}});
  const size_t given = messages.size();
  for (const Json& message : question) {
    messages.push_back(
        {CellText(Member(message, {"role"})), CellText(Member(message, {"content"}))});
    if (messages.back().role == "developer") messages.back().role = "system";
    if (messages.back().role == "system" && messages.back().content.empty()) {
      messages.pop_back();
    } else if (message.contains("tool_calls") || messages.back().content.empty()) {
      throw BadRow("expected messages with a role and a text as content, without tool calls");
    }
  }
  if (messages.size() == given) throw BadRow("the question is empty");
  // Many rows of openai/evals have their question in a system message.
  if (messages.back().role == "system") messages.back().role = "user";
  if (messages.back().role != "user") throw BadRow("the last message needs the role 'user'");
  return messages;
}

std::string ContextText(const Cell& cell) {
  if (!cell.value.is_object()) return Join(CellTexts(cell.value), "\n");
  throw BadRow("the column '", cell.name, "' is no text; use --context-columns ", cell.name,
               ".MEMBER, or --ignore-columns ", cell.name);
}

}  // namespace

RowReader::RowReader(const Rows& rows, Columns& columns, const QuestionOptions& options)
    : columns_(columns),
      options_(options),
      prompt_(options.prompt, rows.ColumnNames()),
      answers_(options, rows.separator()) {
  warnings_.insert(prompt_.warnings().begin(), prompt_.warnings().end());
  if (!options.grader.empty()) return;
  for (size_t i = 0; i < rows.size(); ++i) {
    const Row row = rows.At(i);
    try {
      answers_.Observe(PartsOf(row).answer, row.line);
    } catch (const BadRow&) {
      continue;  // Read reports it
    }
  }
  problem_ = answers_.Contradiction();
}

RowReader::Parts RowReader::PartsOf(const Row& row) const {
  if (!row.problem.empty()) throw BadRow("", row.problem);
  Cells cells(row.cells, options_.ignored_columns);
  AnswerCells answer = TakeAnswer(cells, columns_.answers(), options_);
  if (!options_.form.labels().empty()) answer.grade = "exact";
  if (!options_.prompt.empty()) {
    return {Cells(Json()), {.value = prompt_.Fill(row.Exact())}, std::move(answer)};
  }
  Cell question = cells.Take(columns_.questions());
  answer.choices = ListedChoices(cells, options_.option_columns, !answer.answer.value.is_null());
  // A grader would not know the order of these options.
  if (options_.grader.empty() && (answer.grade.empty() || answer.grade == "choice")) {
    answer.choices =
        MarkedChoices(cells, answer.answer, std::move(answer.choices), Dump(question.value));
  }
  if (answer.choices.texts.size() > kMaxOptions) {
    throw BadRow("more than ", kMaxOptions, " options");
  }
  return {std::move(cells), std::move(question), std::move(answer)};
}

void RowReader::AddSurroundings(Parts& parts, std::string& prompt) const {
  Cells& cells = parts.rest;
  if (options_.question_column.empty() &&
      std::ranges::count(options_.context_columns, "input", ColumnKey) == 0) {
    const Json input = cells.Take({"input"}).value;
    if (!input.empty() && input != parts.question.value) {
      Append(prompt, "\n\n", input.is_string() ? CellText(input) : Dump(input));
    }
  }
  Texts names(options_.context_columns.rbegin(), options_.context_columns.rend());
  const bool named = !names.empty();
  if (!named) {
    names = {"context", "passage", "instruction"};
    // Beside a question without options, these names can also mean its source.
    if (!parts.answer.choices.texts.empty()) {
      names.insert(names.begin(), {"premise", "article", "story", "paragraph", "florespassage"});
    }
  }
  for (const std::string& name : names) {
    const std::string text = ContextText(cells.Take({name}));
    if (text.empty() || (!named && ContainsAny(prompt, {text}))) continue;
    // COPA has only these words as questions.
    if (name == "premise" && (prompt == "cause" || prompt == "effect")) {
      prompt = Concat("What is the ", prompt, "?");
    }
    prompt.insert(0, text + "\n\n");
  }
}

void RowReader::AddTools(Cells& cells, Query& query) {
  if (const Json tools = Unpacked(cells.Take({"tools"}).value); !tools.is_null()) {
    absl::StatusOr<ToolList> list = ReadToolList(Dump(tools));
    if (!list.ok()) throw BadRow("", list.status().message());
    warnings_.insert(list->warnings.begin(), list->warnings.end());
    query.offer = std::move(list->offer);
    ApplyToolPolicy(options_.tool_policy, query.offer);
  }
  for (const Cell& cell : cells.Unused()) {
    if (cell.key == "function" && query.offer.tools.empty() &&
        Unpacked(cell.value).is_structured()) {
      throw BadRow("the tools are in the column 'function'; rename it to 'tools'");
    }
  }
}

Question RowReader::Read(const Row& row) {
  Parts parts = PartsOf(row);
  const bool has_grader = !options_.grader.empty();
  Question out{row.line, has_grader ? row.cells : Json(), options_.base};
  out.query.messages =
      MessagesOf(parts.question, {options_.system, CellText(parts.rest.Take({"system"}).value)});
  AddTools(parts.rest, out.query);
  std::string& prompt = out.query.messages.back().content;
  AddSurroundings(parts, prompt);
  const Texts& choices = parts.answer.choices.texts;
  for (size_t i = 0; i < choices.size(); ++i)
    Append(prompt, "\n(", OptionLetter(i), ") ", choices[i]);
  out.reference = {.question = prompt, .options = choices};
  std::vector<Cell> unused = parts.rest.Unused();
  const Cell &answer = parts.answer.answer, &index = parts.answer.index;
  if (choices.empty() && index.key != answer.key) unused.push_back(index);
  columns_.NoteUnused(unused);
  if (!has_grader && options_.form.multiple()) {
    out.reference.grading = Grading::kExact;
    out.reference.accepted = {RightLabels(options_.form, PlainValue(answer.value))};
  } else if (!has_grader) {
    warnings_.insert(answers_.Read(parts.answer, out.query.offer, out.reference));
    warnings_.erase("");
    for (std::string& accepted : out.reference.accepted) {
      if (options_.form.fixed()) accepted = RightLabels(options_.form, accepted);
    }
  } else if (!answer.value.is_null()) {
    out.reference.accepted = {answer.value.is_string() ? CellText(answer.value)
                                                       : Dump(answer.value)};
  }
  if (!has_grader && parts.answer.grade.empty() && out.reference.grading != Grading::kChoice &&
      options_.option_columns.empty() && problem_.empty()) {
    const std::string names = Join(SuspectedChoices(unused, Expected(out.reference)), ",");
    if (!names.empty()) {
      problem_ = Concat("some columns look like options; use --option-columns '", names,
                        "', or --ignore-columns '", names, "'");
    }
  }
  // A grader expects its own form of answers.
  const Reference& kind = has_grader ? Reference{.options = choices} : out.reference;
  const bool as_batch = !options_.prompt.empty() || options_.form.fixed();
  out.query = out.WithInstruction(
      options_.instruction.value_or(as_batch ? options_.form.instruction() : InstructionFor(kind)));
  return out;
}

}  // namespace decentd::evaluation
