// The columns of a file that hold its questions and answers, and those that stay unused. Pure.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "tools/decentctl/tables/cells.h"
#include "tools/decentctl/tables/evaluate/questions.h"

namespace decentd::evaluation {

class Columns {
 public:
  // `names`: all columns of the file.
  Columns(const Texts& names, const QuestionOptions& options);

  // In the order of preference. Empty if the file has no such column.
  const Texts& questions() const { return questions_; }
  const Texts& answers() const { return answers_; }
  bool sufficient() const { return !questions_.empty() && (!answers_.empty() || graded_); }

  // The flags that name a column which the file lacks.
  const Texts& problems() const { return problems_; }

  void NoteUnused(const std::vector<Cell>& cells);
  // About unused columns, apart from ids and categories.
  Texts Warnings() const;

 private:
  bool graded_;  // by a program
  Texts questions_, answers_, problems_, unused_;
  std::set<std::string> keys_, noted_;
};

}  // namespace decentd::evaluation
