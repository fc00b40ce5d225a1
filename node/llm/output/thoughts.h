// The thoughts of models in their replies. Many servers do not remove them. Pure functions.
#pragma once

#include <cstddef>
#include <optional>
#include <set>
#include <string>
#include <string_view>

namespace decentd::llm {

using Tags = std::set<std::string>;

// The tags around thoughts and answers that the conversation mentions, such as <reasoning>. If the
// client requests them, they belong to the answer. <think> always marks thoughts, because many
// models write it without a request.
Tags RequestedTags(std::string_view conversation);

struct SpokenText {
  std::string text;            // the answer alone
  bool only_thoughts = false;  // the reply has no answer
};

// Removes thoughts before the answer and end markers after it. Keeps markup that the answer itself
// mentions. Returns a reply without markup unchanged.
SpokenText WithoutThoughts(std::string_view reply, const Tags& requested = {});

// For an unfinished reply. Whether it begins with a tag whose end it has at most mentioned.
bool HasOpenThought(std::string_view start);
// Whether it is, or can become, a thought or a header that has no tags.
bool MayOpenThoughtInWords(std::string_view start);

// The text after the thoughts at the start of the reply. No result if a thought has no end.
// `may_be_open`: the prompt can contain the first opening tag, so the first closing tag also ends a
// thought.
std::optional<std::string_view> AfterThoughts(std::string_view reply, bool may_be_open,
                                              const Tags& requested = {});

}  // namespace decentd::llm
