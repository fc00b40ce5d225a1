// Recognises the labels of a schema's `enum` in other spellings, so that members who mean the same
// sign the same value. A doubtful text names no label: asking again is cheaper than a wrong vote.
// Pure.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "nlohmann/json.hpp"

namespace decentd::llm {

// In a response format with this name, lists of labels are sets. Other lists can be rankings, and
// providers reject `uniqueItems`.
inline constexpr char kLabelSetFormat[] = "decent_label_set";

class Labels {
 public:
  explicit Labels(std::vector<std::string> labels);

  // The label that differs at most in case, in spaces, and in the punctuation around it. The
  // numbers 1 and 1.0 are equal, unless both are labels.
  std::optional<std::string> One(std::string_view text) const;
  // For "b, A; c". No value if a part is no label.
  std::optional<std::vector<std::string>> Several(std::string_view text) const;
  // Whether the text has the words of a label that `own` lacks.
  bool HasRival(std::string_view text, std::string_view own) const;
  // Each once, in the order of the labels.
  std::vector<std::string> AsSet(const std::vector<std::string>& chosen) const;

 private:
  std::vector<std::string> labels_;
  std::multimap<std::string, size_t> by_key_, by_number_;
  size_t max_parts_ = 1;  // of a label with the separators of a list
};

// The JSON with each label in the schema's spelling. Without a change, the text stays as it is.
std::string WithExactLabels(const nlohmann::json& schema, std::string_view json, bool sets);

// Whether the schema requests only a label or a list of labels.
bool IsLabelSchema(const nlohmann::json& schema);

// If the schema requests only a label or a list of labels: the JSON for a reply that consists of
// them in another form. Otherwise empty. Prose names no label, because any word can deny it.
std::string LabelsAsJson(const nlohmann::json& schema, std::string_view reply, bool sets);

enum class LabelDoubt {
  kNone,
  kWord,   // another label is in the value's line or in a later one, perhaps as an ordinary word
  kValue,  // the reply has another value
};
// Whether the JSON in the reply has a rival. kNone unless the schema requests only labels.
LabelDoubt DoubtAboutLabel(const nlohmann::json& schema, std::string_view reply);

}  // namespace decentd::llm
