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

  // The label that differs at most in case, in spaces, and in the punctuation around it.
  std::optional<std::string> One(std::string_view text) const;
  // For "b, A and c". No value if a part is no label.
  std::optional<std::vector<std::string>> Several(std::string_view text) const;
  // For a reply whose first or last line states the answer, and whose rest has no other label.
  std::optional<std::vector<std::string>> InReply(std::string_view reply) const;
  // Each once, in the order of the labels.
  std::vector<std::string> AsSet(const std::vector<std::string>& chosen) const;

 private:
  std::vector<std::string> labels_;
  std::multimap<std::string, size_t> by_key_;
};

// The JSON with each label in the schema's spelling. Without a change, the text stays as it is.
std::string WithExactLabels(const nlohmann::json& schema, std::string_view json, bool sets);

// If the schema requests only a label or a list of labels: the JSON for a reply that names them in
// another form. Otherwise empty.
std::string LabelsAsJson(const nlohmann::json& schema, std::string_view reply, bool sets);

}  // namespace decentd::llm
