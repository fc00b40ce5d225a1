// The part of an unfinished reply that people may read. Pure functions.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/llm/output/thoughts.h"

namespace decentd::llm {

// All that decides which part of a reply is the answer, as in CleanReply.
struct DraftRules {
  bool begins_in_thought = false;  // the reply may do so, judging by the model's earlier ones
  MarkupRules markup{};
  std::vector<std::string> stop{};
};

// The answer so far. It ends before any text that can still become a thought, a call or a stop
// sequence, also if the whole answer will only mention that markup.
std::string DraftText(std::string_view unfinished_reply, const DraftRules& rules);

// DraftText for one reply that grows. Only markup changes the meaning of earlier text, so between
// two pieces of markup it reads only the new bytes.
class GrowingDraft {
 public:
  explicit GrowingDraft(DraftRules rules) : rules_(std::move(rules)) {}

  // `reply` continues the previous one.
  void Read(std::string_view reply, bool sent_apart = false);
  const std::string& text() const { return text_; }
  // The thought after an opening tag at the reply's start, up to its first markup.
  const std::string& thought() const { return thought_; }

 private:
  // Both return false if the whole reply must be read.
  bool ContinueThought(std::string_view reply);
  bool ContinueText(std::string_view reply);

  DraftRules rules_;
  std::string text_, thought_;
  size_t thought_end_ = 0;                 // in the reply
  size_t text_begin_ = std::string::npos;  // in the reply; npos if it is ambiguous
};

// The text without its longest end with which `word` begins.
std::string_view WithoutBegun(std::string_view text, std::string_view word);

// The answer of a reply whose draft cannot be taken back. It begins with `shown`, also if the model
// has turned these words into a thought later.
std::string AnswerAfterDraft(std::string_view shown, std::string_view answer);

}  // namespace decentd::llm
