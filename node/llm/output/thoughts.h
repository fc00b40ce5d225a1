// The thoughts of models in their replies. Many servers do not remove them. A tag counts by its
// place, as PROVIDERS.md describes. Pure functions.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "node/llm/output/thought_tags.h"
#include "node/llm/output/writer.h"

namespace decentd::llm {

using Tags = std::set<std::string>;

// The opening tags of thoughts and answers that the message mentions, such as <reasoning>.
Tags RequestedTags(std::string_view message);

// All that decides about a reply's markup, besides its text. Earlier replies have no part in it.
struct MarkupRules {
  Writer writer{};
  Tags requested{};
  bool has_tools = false;
  bool sent_apart = false;     // the server has sent a thought in a field of its own
  bool is_unfinished = false;  // a limit or a stop sequence can have ended the reply, or it goes on
};

struct SpokenText {
  std::string text;            // the answer alone
  bool only_thoughts = false;  // the reply has no answer
};

// Removes the thought with which the reply begins, and then the markers around the answer. Returns
// a reply without such markup unchanged.
SpokenText WithoutThoughts(std::string_view reply, const MarkupRules& rules = {});

// The tag of a thought that begins the reply.
std::optional<ThoughtTag> OpeningTag(std::string_view reply);
// Whether this tag and its content belong to the answer, and are no thought.
bool BelongsToAnswer(const ThoughtTag& open, const MarkupRules& rules);

// Whether the prompt's template has opened a thought, so that the reply has only its closing tag.
bool BeginsInThought(std::string_view reply, const MarkupRules& rules = {});

// For an unfinished reply. Whether it begins with a thought that has no end outside code.
bool HasOpenThought(std::string_view start);
// Whether it is, or can become, a thought or a header that has no tags.
bool MayOpenThoughtInWords(std::string_view start);

// For calls, values and scores, which no doubtful thought may yield. Both functions count each
// ThoughtTag, and have no result if a thought has no end.
//
// The text after the thoughts at the start of the reply. `may_be_open`: the prompt can contain the
// first opening tag, so the first closing tag also ends a thought.
std::optional<std::string_view> AfterThoughts(std::string_view reply, bool may_be_open);
// The text after the last closing tag, except one in code or between the words of a line.
std::optional<std::string_view> AfterDoubtfulThoughts(std::string_view text);

}  // namespace decentd::llm
