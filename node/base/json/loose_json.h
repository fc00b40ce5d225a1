// Reads JSON, and the mistakes of language models in it: single quotes, keys and words without
// quotes, missing and trailing commas, comments, quotes without a backslash inside a string, and
// the quotes, commas and colons of other scripts.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>
#include <vector>

namespace decentd::llm {

struct LooseMember;

// All views point into the text that was read.
struct LooseValue {
  enum class Kind { kScalar, kArray, kObject };
  Kind kind = Kind::kScalar;
  std::string_view text;  // from the first to the last character; a string without its quotes
  std::vector<LooseMember> members;

  bool is_scalar() const { return kind == Kind::kScalar; }
};

struct LooseMember {
  std::string_view key;  // without quotes, escapes unchanged; empty in an array
  LooseValue value;
};

// A string, a comment or words. A reply can quote other texts there.
struct LooseRemark {
  std::string_view text;  // a string without its quotes
  bool is_key = false;
};

struct LooseJson {
  std::vector<LooseValue> values;    // every outermost object or array, in order
  std::vector<LooseRemark> remarks;  // inside of them, in order
  bool complete = true;              // no brace or bracket is outside of them
};

// Objects and arrays between any other text. The time is bounded for hostile texts too.
LooseJson FindLooseJson(std::string_view text);

}  // namespace decentd::llm
