// Turns each row of a file into a question. Pure.
#pragma once

#include <set>
#include <string>

#include "tools/decentctl/tables/evaluate/columns.h"
#include "tools/decentctl/tables/evaluate/questions.h"
#include "tools/decentctl/tables/evaluate/row_answers.h"
#include "tools/decentctl/tables/rows.h"

namespace decentd::evaluation {

class RowReader {
 public:
  RowReader(const Rows& rows, Columns& columns, const QuestionOptions& options);

  // Throws BadRow. Notes the row's unused cells in the columns.
  Question Read(const Row& row);

  // Both concern the whole file, as far as it was read.
  const std::string& problem() const { return problem_; }
  const std::set<std::string>& warnings() const { return warnings_; }

 private:
  struct Parts {
    Cells rest;
    Cell question;
    AnswerCells answer;
  };
  Parts PartsOf(const Row& row) const;
  void AddSurroundings(Parts& parts, std::string& prompt) const;
  void AddTools(Cells& cells, Query& query);

  Columns& columns_;
  const QuestionOptions& options_;
  const RowPrompt prompt_;
  AnswerReader answers_;
  std::string problem_;
  std::set<std::string> warnings_;
};

}  // namespace decentd::evaluation
