// The question that `batch` and `evaluate --prompt` ask about a row, and the form of its answers.
// Both commands build the same query, so they share their proofs and their measured levels. Pure.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "node/core/message.h"
#include "tools/decentctl/table/cells.h"

namespace decentd::evaluation {

// In a prompt, {NAME} is a cell, and {{NAME}} is the text {NAME}. Braces around quotation marks or
// line breaks stay unchanged, so that a prompt can show JSON.
Texts ColumnsOfPrompt(const std::string& prompt);
// The prompt's columns that are not among `names`.
Texts MissingColumns(const std::string& prompt, const Texts& names);
// `row`: of Row::Exact. Throws BadRow if all inserted cells are blank.
std::string FillPrompt(const std::string& prompt, const Json& row);

// By default, an answer is free text.
class AnswerForm {
 public:
  // `multiple`: an answer is a set of labels.
  static absl::StatusOr<AnswerForm> OfLabels(const Texts& labels, bool multiple);
  // `text`: a JSON schema, alone or inside OpenAI's response_format.
  static absl::StatusOr<AnswerForm> OfSchema(std::string text);

  bool fixed() const { return !instruction_.empty(); }
  bool multiple() const { return multiple_; }
  const Texts& labels() const { return labels_; }
  // Follows the question, because many servers enforce a schema without showing it to the model.
  const std::string& instruction() const { return instruction_; }
  void ApplyTo(Query& query) const;

  // The text, the label or the schema's value in an answer. A faulty member can violate the form.
  // Its numbers are those of ParseExactJson.
  absl::StatusOr<Json> ValueOf(const std::string& answer) const;
  // The PlainValue of the labels that a person has typed. Throws BadRow for other texts.
  std::string RightAnswer(const std::string& cell) const;

 private:
  Json schema_;
  bool wrapped_ = false;  // providers accept only objects, so other values are the member "answer"
  bool multiple_ = false;
  Texts labels_;
  std::string instruction_;
};

// A text without quotation marks, nothing for null, and otherwise JSON.
std::string PlainValue(const Json& value);

}  // namespace decentd::evaluation
