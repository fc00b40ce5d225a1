// Reads the right answers of a file's rows, and chooses their gradings. Pure.
#pragma once

#include <string>

#include "tools/decentctl/tables/cells.h"
#include "tools/decentctl/tables/evaluate/choice_notation.h"
#include "tools/decentctl/tables/evaluate/questions.h"

namespace decentd::evaluation {

// The cells of a row that state its right answer.
struct AnswerCells {
  Cell answer{}, index{};  // index: the position of the right option
  Texts aliases{};
  std::string grade{};  // empty: follows from the answer
  Choices choices{};
};

// `columns`: the names that the answer's column can have. Leaves the choices empty.
AnswerCells TakeAnswer(Cells& cells, const Texts& columns, const QuestionOptions& options);

class AnswerReader {
 public:
  // `separator`: of CSV, or 0.
  AnswerReader(const QuestionOptions& options, char separator);

  // Needs all rows before the first Read.
  void Observe(const AnswerCells& row, size_t line);
  // A problem of the whole file, or empty.
  std::string Contradiction() const;

  // Completes `out`, which has the question and its options. Returns a warning, or an empty text.
  std::string Read(const AnswerCells& row, const ToolOffer& offer, Reference& out) const;

 private:
  Json AnswerValue(const AnswerCells& row, bool has_tools) const;
  std::string ReadList(const AnswerCells& row, const Json& list, Reference& out) const;
  void CheckValue(const std::string& text, Grading grading, bool worked) const;
  void CheckUnambiguous(const std::string& text, Grading grading, const ToolOffer& offer) const;
  size_t OptionOf(const std::string& text, const AnswerCells& row) const;

  const QuestionOptions& options_;
  const char separator_;
  FileNotation answers_, indexes_;
};

}  // namespace decentd::evaluation
