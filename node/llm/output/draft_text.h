// The part of an unfinished reply that people may read. Pure functions.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "node/llm/output/thoughts.h"

namespace decentd::llm {

// Whether the prompt's template has opened a thought, so that the reply has only its closing tag.
bool BeginsInThought(std::string_view whole_reply);

// All that decides which part of a reply is the answer, as in CleanReply.
struct DraftRules {
  bool begins_in_thought = false;  // the reply may do so, judging by the model's earlier ones
  Tags requested{};
  std::vector<std::string> stop{};
  bool has_tools = false;
};

// The answer so far. It ends before any text that can still become a thought, a call or a stop
// sequence, also if the whole answer will only mention that markup.
std::string DraftText(std::string_view unfinished_reply, const DraftRules& rules);

// The text without its longest end with which `word` begins.
std::string_view WithoutBegun(std::string_view text, std::string_view word);

// The answer of a reply whose draft cannot be taken back. It begins with `shown`, also if the model
// has turned these words into a thought later.
std::string AnswerAfterDraft(std::string_view shown, std::string_view answer);

}  // namespace decentd::llm
