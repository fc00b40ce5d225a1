#include "tools/decentctl/tables/evaluate/questions.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "node/codec/peer_codec.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/tables/evaluate/columns.h"
#include "tools/decentctl/tables/evaluate/row_reader.h"

namespace decentd::evaluation {
namespace {

// `first`: the cells of the first row, which can be a header with unknown names, or a question.
std::string WhyNoQuestions(const Texts& first) {
  std::string advice =
      "no questions found; expected JSON Lines, or CSV with the header "
      "'question,answer'. --question-column and --answer-column name other columns";
  if (first.size() < 2 || first.size() > kMaxOptions + 2) return advice;
  advice += ". If the file has no header, use for example --header question";
  for (size_t i = 0; i + 2 < first.size(); ++i) Append(advice, ",", OptionLetter(i));
  return advice + ",answer";
}

bool ShareAnAnswer(const Reference& a, const Reference& b) {
  return Expected(a) == Expected(b) ||
         std::ranges::find_first_of(a.accepted, b.accepted) != a.accepted.end();
}

// Returns the bad rows. A question with contradicting answers is left out altogether.
Texts AddQuestions(const Rows& rows, RowReader& reader, size_t max_bytes, Questions& out) {
  Texts problems;
  std::map<Digest, size_t> positions;
  std::set<size_t> contradicted;  // positions in the list
  for (size_t i = 0; i < rows.size(); ++i) {
    const Row row = rows.At(i);
    try {
      Question question = reader.Read(row);
      CheckQuery(question.query, max_bytes);
      const auto [known, is_new] =
          positions.emplace(Sha256(EncodeBody(question.WithInstruction(""))), out.list.size());
      if (is_new) {
        out.list.push_back(std::move(question));
        continue;
      }
      const Question& first = out.list[known->second];
      if (!ShareAnAnswer(first.reference, question.reference)) {
        contradicted.insert(known->second);
        throw BadRow("the question has another answer in ", rows.Where(first.line));
      }
      out.warnings.push_back(Concat(rows.Where(row.line),
                                    ": left out, because it repeats the question of ",
                                    rows.Where(first.line)));
    } catch (const BadRow& problem) {
      problems.push_back(Concat(rows.Where(row.line), ": ", problem.what()));
    }
  }
  std::vector<Question> all = std::exchange(out.list, {});
  for (size_t i = 0; i < all.size(); ++i) {
    if (!contradicted.contains(i)) out.list.push_back(std::move(all[i]));
  }
  return problems;
}

Questions QuestionsOf(const Rows& rows, const QuestionOptions& options) {
  const Texts names = rows.ColumnNames();
  if (std::string problem = PromptProblem(options.prompt, rows, names); !problem.empty()) {
    return {.problems = {problem}};
  }
  if (rows.size() == 0 && !options.prompt.empty()) {
    return {.problems = {"no rows with right answers found; --answer-column names their column"}};
  }
  if (rows.size() == 0) return {.problems = {WhyNoQuestions(rows.header()) + rows.header_limit()}};
  Columns columns(names, options);
  if (!columns.problems().empty()) return {.problems = columns.problems()};
  RowReader reader(rows, columns, options);
  Questions out;
  const Texts bad = AddQuestions(rows, reader, options.max_query_bytes, out);
  if (!reader.problem().empty()) return {.problems = {reader.problem()}};
  Texts first = columns.Warnings();
  first.insert(first.end(), reader.warnings().begin(), reader.warnings().end());
  const std::string count = Concat(bad.size(), " of ", FormatCount(rows.size(), "row"));
  if (!options.skip_bad_rows || out.list.empty()) {
    out.problems = bad;
    if (!bad.empty() && !out.list.empty()) {
      out.problems.insert(out.problems.begin(),
                          Concat("cannot read ", count, "; --skip-bad-rows asks the others"));
    }
  } else if (!bad.empty()) {
    first.push_back(Concat("left out ", count, ":"));
    first.insert(first.end(), bad.begin(), bad.end());
  }
  out.warnings.insert(out.warnings.begin(), first.begin(), first.end());
  return out;
}

}  // namespace

Query Question::WithInstruction(const std::string& instruction) const {
  Query out = query;
  out.messages.back().content =
      Concat(reference.question, instruction.empty() ? "" : "\n\n", instruction);
  return out;
}

Questions ReadQuestions(const std::string& text, const QuestionOptions& options) {
  const absl::StatusOr<Rows> rows = ReadTable(
      text, options, [&](const Texts& names) { return Columns(names, options).sufficient(); });
  if (!rows.ok()) return {.problems = {MessageOf(rows.status())}};
  Questions out = QuestionsOf(*rows, options);
  out.warnings.insert(out.warnings.begin(), rows->warnings().begin(), rows->warnings().end());
  return out;
}

std::string Expected(const Reference& reference) {
  if (reference.grading != Grading::kToolCall) {
    return Join(reference.accepted, reference.needs_all ? " & " : " | ");
  }
  Texts calls;
  for (const ToolCall& call : reference.calls) calls.push_back(call.name + " " + call.arguments);
  return calls.empty() ? "no call" : Join(calls, "\n");
}

}  // namespace decentd::evaluation
