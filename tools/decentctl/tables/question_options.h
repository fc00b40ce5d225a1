// How rows become questions, and the checks that `batch` and `evaluate` share. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "node/core/limits.h"
#include "node/proof/tool_policy.h"
#include "node/questions/asking/new_query.h"
#include "tools/decentctl/tables/row_prompt.h"
#include "tools/decentctl/tables/rows.h"

namespace decentd::evaluation {

struct QuestionOptions {
  std::string question_column{}, answer_column{};  // empty: the usual names
  std::vector<std::string> option_columns{}, context_columns{}, ignored_columns{};
  std::vector<std::string> header{};  // for CSV without one
  std::string answer_notation{};      // a name of NotationsByName; empty: follows from the file
  std::string answer_lists{};         // "any", "all" or empty
  std::string encoding{}, sheet{};    // empty: follow from the file
  bool has_definitions = false;       // the command also reads a file of labels or a schema
  bool skip_bad_rows = false, no_quotes = false;
  std::string grade{};   // empty: follows from each row
  std::string grader{};  // if set, rows need no answer
  std::string system{};
  std::string prompt{};  // if set, it replaces the columns of the question
  AnswerForm form{};
  std::optional<std::string> instruction{};  // follows each question; the default fits the grading
  std::string min_confidence{};
  ToolPolicy tool_policy{};
  NewQuery base{};  // the settings and the choice of all queries
  size_t max_query_bytes = limits::kMaxQueryBytes;
};

// The rows of a text file or a workbook.
absl::StatusOr<Rows> ReadTable(const std::string& bytes, const QuestionOptions& options,
                               const Rows::HeaderTest& is_header);
// Why the prompt does not fit a file with these columns, or empty.
std::string PromptProblem(const std::string& text, const Rows& rows, const Texts& columns);

// Throws BadRow if nodes would reject the query.
void CheckQuery(Query query, size_t max_bytes);

}  // namespace decentd::evaluation
