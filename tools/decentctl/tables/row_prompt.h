// The question that `batch` and `evaluate --prompt` ask about a row, and the form of its answers.
// Both commands build the same query, so they share their proofs and their measured levels. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "node/core/message.h"
#include "tools/decentctl/tables/cells.h"

namespace decentd::evaluation {

inline constexpr char kPromptWithoutCell[] =
    "--prompt inserts no cell; name a column in single braces, as {text}";

inline constexpr size_t kMaxLabels = 10'000;

// In a prompt, {NAME} is a cell, and {{NAME}} is the text {NAME}. Braces around quotation marks or
// line breaks stay unchanged, so that a prompt can show JSON, unless they name a column.
class RowPrompt {
 public:
  // `names`: the table's columns.
  RowPrompt(std::string_view text, const Texts& names);

  const Texts& columns() const { return columns_; }
  const Texts& missing() const { return missing_; }  // those that the table lacks
  bool fits() const { return !columns_.empty() && missing_.empty(); }
  // Whether a table with other columns could fit.
  bool may_fit() const { return !columns_.empty() || has_other_braces_; }
  // About braces that stay text, but resemble a column more than JSON.
  const Texts& warnings() const { return warnings_; }

  // The trimmed text for each of columns(). `row`: of Row::Exact.
  Texts Inserted(const Json& row) const;
  // Throws BadRow if all inserted cells are blank.
  std::string Fill(const Json& row) const;

 private:
  Texts texts_{""};  // before each column, and behind the last one
  Texts columns_, missing_, warnings_;
  bool has_other_braces_ = false;
};

// By default, an answer is free text.
class AnswerForm {
 public:
  // `multiple`: an answer is a set of labels. `guide` explains them to the models.
  static absl::StatusOr<AnswerForm> OfLabels(const Texts& labels, bool multiple,
                                             const std::string& guide = "");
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
  // The value for a text that consists of labels. REQUIRES: the form has labels.
  std::optional<Json> LabelsIn(const std::string& text) const;
  // If all labels are numbers, as in a rating, their values are numbers too.
  Json Typed(const Json& value) const;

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
