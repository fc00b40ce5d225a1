// The tags around thoughts in the replies of models. Pure functions.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

namespace decentd::llm {

// The exact tags in which a real model writes its thought (PROVIDERS.md has their sources).
struct ThoughtMarker {
  std::string_view open, close;
  bool is_word = false;  // no special token, so a client can request it as a format
};

// A tag of a ThoughtMarker, or one whose name only suggests a thought, such as <scratchpad>. The
// second kind is text in an answer. It only prevents calls and scores.
struct ThoughtTag {
  size_t at = 0, size = 0;
  bool closes = false;
  const ThoughtMarker* marker = nullptr;  // null for the second kind
  size_t end() const { return at + size; }
};

// The tag that starts at `at`, and the first tag from there on.
std::optional<ThoughtTag> ThoughtTagAt(std::string_view text, size_t at);
std::optional<ThoughtTag> FindThoughtTag(std::string_view text, size_t from);

// Finds the code of a text in Markdown, its lines after ">", and the quotations within its lines.
class Quotations {
 public:
  explicit Quotations(std::string_view text) : text_(text) {}
  // REQUIRES: positions in ascending order.
  bool Contain(size_t at);

 private:
  std::string_view text_;
  size_t read_ = 0, line_ = 0;
  std::string_view open_;  // the signs that have opened the code or quotation at `read_`
};

}  // namespace decentd::llm
