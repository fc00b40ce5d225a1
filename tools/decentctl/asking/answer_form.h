// The form that --labels or --schema prescribes for answers. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "node/core/message.h"
#include "node/questions/report/json.h"

namespace decentd {

inline constexpr size_t kMaxLabels = 10'000;

// By default, an answer is free text.
class AnswerForm {
 public:
  // `multiple`: an answer is a set of labels. `guide` explains them to the models.
  static absl::StatusOr<AnswerForm> OfLabels(const std::vector<std::string>& labels, bool multiple,
                                             const std::string& guide = "");
  // `text`: a JSON schema, alone or inside OpenAI's response_format.
  static absl::StatusOr<AnswerForm> OfSchema(std::string text);

  bool fixed() const { return !instruction_.empty(); }
  bool multiple() const { return multiple_; }
  const std::vector<std::string>& labels() const { return labels_; }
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
  std::vector<std::string> labels_;
  std::string instruction_;
};

// A text without quotation marks, nothing for null, and otherwise JSON.
std::string PlainValue(const Json& value);

}  // namespace decentd
