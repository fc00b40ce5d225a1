#include "node/llm/output/thoughts.h"

#include <re2/re2.h>

#include <algorithm>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "nlohmann/json.hpp"
#include "node/json/reader.h"
#include "node/llm/output/thought_tags.h"
#include "node/llm/output/tool_text.h"
#include "node/llm/output/turn_markers.h"
#include "node/text/text.h"

namespace decentd::llm {
namespace {

constexpr auto npos = std::string_view::npos;

struct Pair {
  std::string_view open, close;
};

// Granite 3.2 uses words.
constexpr Pair kThoughtInWords = {"Here is my thought process:", "Here is my response:"};

// The first channel of GPT-OSS, if the server has removed its markers.
constexpr std::string_view kBareAnalysis = "analysis";

// Around the whole answer, after a thought.
constexpr Pair kAnswers[] = {
    {"<response>", "</response>"},  // Granite 3.3
    {"<answer>", "</answer>"},
    {"<output>", "</output>"},
    {"<|START_RESPONSE|>", "<|END_RESPONSE|>"},
    {"<|begin_of_solution|>", "<|end_of_solution|>"},
};

constexpr std::string_view kStarts[] = {
    "<|im_start|>assistant", "<|start_header_id|>assistant<|end_header_id|>",
    "<start_of_turn>model",  "<|start|>assistant",
    "<|assistant|>",         "<bos>",
    "assistant\n\n",  // the header of Llama 3 without its markers
};

void DropSpace(std::string_view& text) {
  text.remove_prefix(std::min(text.size(), text.find_first_not_of(" \t\r\n")));
}

// Trims the text, but keeps the indentation of a first line, which code needs.
// REQUIRES: `text` lies in `reply`.
std::string TrimmedLines(std::string_view text, std::string_view reply) {
  text = Trim(text);
  if (text.empty()) return "";
  const std::string_view before = reply.substr(0, static_cast<size_t>(text.data() - reply.data()));
  const std::string_view line = before.substr(before.rfind('\n') + 1);
  return Concat(line.find_first_not_of(" \t") == npos ? line : "", text);
}

bool Drop(std::string_view& text, std::string_view prefix) {
  if (!text.starts_with(prefix)) return false;
  text.remove_prefix(prefix.size());
  return true;
}

// GPT-OSS writes channels, of which one is the answer. Some servers remove the markers alone, which
// leaves "analysis...assistantfinal...". Empty if the reply has other channels only.
std::optional<std::string_view> FinalChannel(std::string_view reply) {
  constexpr std::string_view kBare = "assistantfinal";
  if (const size_t bare = reply.rfind(kBare); bare != npos && reply.starts_with(kBareAnalysis)) {
    return reply.substr(bare + kBare.size());
  }
  static const re2::RE2 start("<\\|channel\\|>\\s*(?:analysis|commentary|final)");
  // Thoughts and answers can quote these markers in their sentences.
  static const re2::RE2 next(
      "(?s)(?:|.*?(?:<\\|end\\|>|assistant)\\s*)<\\|channel\\|>\\s*final.*?<\\|message\\|>(.*)");
  static const re2::RE2 last("(?s).*<\\|channel\\|>\\s*final.*?<\\|message\\|>(.*)");
  re2::StringPiece text(reply.data(), reply.size()), answer, left = text;
  if (!re2::RE2::Consume(&left, start)) return std::nullopt;
  if (!re2::RE2::FullMatch(text, next, &answer)) re2::RE2::FullMatch(text, last, &answer);
  return std::string_view(answer.data(), answer.size());
}

// A tag in lower case, without the sign of a closing tag.
std::string OpeningTag(std::string_view tag) {
  return absl::StrReplaceAll(LowerCase(tag), {{"/", ""}});
}

// The next tag that the client has not requested.
std::optional<ThoughtTag> NextTag(std::string_view text, size_t from, const Tags& requested) {
  auto tag = FindThoughtTag(text, from);
  while (tag && !requested.empty() &&
         requested.contains(OpeningTag(text.substr(tag->at, tag->size)))) {
    tag = FindThoughtTag(text, tag->end());
  }
  return tag;
}

// Finds the blocks of code in a text. REQUIRES: positions in ascending order.
class CodeBlocks {
 public:
  explicit CodeBlocks(std::string_view text) : text_(text), fence_(text.find("```")) {}
  bool Contain(size_t at) {
    for (; fence_ < at; fence_ = text_.find("```", fence_ + 3)) inside_ = !inside_;
    return inside_;
  }

 private:
  std::string_view text_;
  size_t fence_;
  bool inside_ = false;
};

// The start and end of the first element, such as <config>...</config>, if it marks no thought.
std::pair<size_t, size_t> FirstElement(std::string_view text) {
  static const re2::RE2 element("<([A-Za-z][\\w.:-]+)");
  re2::StringPiece left(text.data(), text.size());
  std::string name;
  if (!re2::RE2::FindAndConsume(&left, element, &name)) return {npos, 0};
  const size_t start = text.size() - left.size() - name.size() - 1;
  const size_t end = text.find(Concat("</", name, ">"), start);
  if (end == npos || ThoughtTagAt(text, start)) return {npos, 0};
  return {start, end};
}

// Whether the tag belongs to a sentence or to quoted code, as in "end it with </think> first".
bool IsMentioned(std::string_view text, const ThoughtTag& tag) {
  constexpr std::string_view kQuotes = "`'\"([", kEndQuotes = "`'\")]";
  const char before = tag.at == 0 ? '\n' : text[tag.at - 1];
  const char after = tag.end() < text.size() ? text[tag.end()] : '\n';
  const size_t quote = kQuotes.find(before);
  if (tag.closes) {
    if (quote != npos) return after == kEndQuotes[quote];
    return before == ' ' && ContinuesSentence(text.substr(tag.end()));
  }
  // AfterThoughts has removed a thought at the start.
  return tag.at == 0 || quote != npos || !EndsSentence(text.substr(0, tag.at)) ||
         (before == ' ' && std::string_view(" .,;:!?").find(after) != npos);
}

// The first closing tag. `with_mentioned`: also a tag that the thought only mentions.
std::optional<ThoughtTag> FindEnd(std::string_view text, size_t from, const Tags& requested,
                                  bool with_mentioned) {
  auto tag = NextTag(text, from, requested);
  CodeBlocks code(text);
  while (tag && (!tag->closes ||
                 (!with_mentioned && (code.Contain(tag->at) || IsMentioned(text, *tag))))) {
    tag = NextTag(text, tag->end(), requested);
  }
  return tag;
}

// Whether the reply begins with a sentence about a tag, as in "<think> and </think> mark thoughts".
bool StartsWithMention(std::string_view text, const Tags& requested) {
  const auto tag = ThoughtTagAt(text, 0);
  return tag && !tag->closes && FindCallMarkup(text) == npos &&
         ContinuesSentence(text.substr(tag->end())) && !FindEnd(text, tag->end(), requested, false);
}

// Removes thoughts that do not start the reply: some words precede them, or the template has
// written the opening tag into the prompt.
enum class Inner { kNone, kRemoved, kUnfinished };
Inner DropInnerThoughts(std::string_view& text, const Tags& requested) {
  bool open = false, example = false;
  size_t thought = 0, end = npos;
  CodeBlocks code(text);
  const auto document = FirstElement(text);
  size_t checked = npos;
  for (auto tag = NextTag(text, 0, requested); tag; tag = NextTag(text, tag->end(), requested)) {
    const size_t answer = end == npos ? 0 : end;
    // Tags in the strings of JSON belong to the answer.
    if (!open && std::exchange(checked, answer) != answer &&
        CheckJson(text.substr(answer)).ok()) {
      break;
    }
    const bool in_document = tag->at > document.first && tag->at < document.second;
    if (code.Contain(tag->at) || IsMentioned(text, *tag) || (in_document && !tag->closes)) {
      example = !tag->closes;  // "between <think> and </think>"
    } else if (!tag->closes) {
      const std::string_view before = Trim(text.substr(0, tag->at));
      example = before.ends_with(':');
      if (!open && !example) thought = tag->at;
      open = !example;
    } else if (!example) {
      if (!open && end == npos) thought = 0;
      open = false;
      end = tag->end();
    } else {
      example = false;
    }
  }
  if (open) return Inner::kUnfinished;
  if (end == npos) return Inner::kNone;
  const std::string_view rest = text.substr(end);
  text = IsBlank(rest) ? text.substr(0, thought) : rest;
  return Inner::kRemoved;
}

}  // namespace

Tags RequestedTags(std::string_view conversation) {
  Tags requested;
  for (auto tag = FindThoughtTag(conversation, 0); tag;
       tag = FindThoughtTag(conversation, tag->end())) {
    const std::string name = OpeningTag(conversation.substr(tag->at, tag->size));
    if (absl::ascii_isalpha(name[1]) && !name.ends_with("think>")) requested.insert(name);
  }
  for (const Pair& tags : kAnswers) {
    if (conversation.find(tags.open) != npos) requested.emplace(tags.open);
  }
  return requested;
}

bool HasOpenThought(std::string_view start) {
  DropSpace(start);
  const auto tag = ThoughtTagAt(start, 0);
  return tag && !tag->closes && !FindEnd(start, tag->end(), {}, false);
}

bool MayOpenThoughtInWords(std::string_view start) {
  const auto fits = [&](std::string_view words) {
    return start.starts_with(words) || words.starts_with(start);
  };
  // The other two words begin a header or a channel whose markers the server has removed.
  return fits(kThoughtInWords.open) || fits(kBareAnalysis) || fits("commentary to=") ||
         fits("assistant\n\n");
}

std::optional<std::string_view> AfterThoughts(std::string_view reply, bool may_be_open,
                                              const Tags& requested) {
  DropSpace(reply);
  if (may_be_open) {
    // Channels have no such tag: their models write all of them.
    const auto first = FindThoughtTag(reply, 0);
    if (first && first->closes && !reply.substr(first->at).starts_with("<|channel|>")) {
      reply.remove_prefix(first->end());
      DropSpace(reply);
    }
  }
  bool can_mention = true;  // thoughts can mention closing tags before their own
  for (auto open = NextTag(reply, 0, requested); open && open->at == 0 && !open->closes;
       open = NextTag(reply, 0, requested)) {
    auto close = FindEnd(reply, open->end(), requested, true);
    if (!close) return std::nullopt;
    if (can_mention) {
      const auto own = FindEnd(reply, close->at, requested, false);
      // Tags after the markup of a call can belong to its arguments.
      can_mention = own && FindCallMarkup(reply.substr(close->at, own->at - close->at)) == npos;
      if (can_mention) close = own;
    }
    reply.remove_prefix(close->end());
    DropSpace(reply);
  }
  return reply;
}

SpokenText WithoutThoughts(std::string_view reply, const Tags& requested) {
  const std::string unboxed = absl::StrReplaceAll(
      {reply.data(), reply.size()}, {{"<|begin_of_box|>", ""}, {"<|end_of_box|>", ""}});  // GLM
  std::string_view text = unboxed;
  bool changed = unboxed.size() != reply.size(), thought = false;
  DropSpace(text);
  for (const std::string_view start : kStarts) {
    if (Drop(text, start)) changed = true;
  }
  DropSpace(text);
  if (const auto channel = FinalChannel(text)) {
    text = *channel;
    DropEndMarkers(text);
    return {TrimmedLines(text, unboxed), IsBlank(text)};
  }
  const auto rest =
      StartsWithMention(text, requested) ? text : AfterThoughts(text, false, requested);
  if (!rest) return {"", true};
  if (rest->size() < text.size()) changed = thought = true;
  text = *rest;
  if (const size_t answer = text.find(kThoughtInWords.close);
      answer != npos && text.starts_with(kThoughtInWords.open)) {
    text.remove_prefix(answer + kThoughtInWords.close.size());
    changed = thought = true;
  }
  switch (DropInnerThoughts(text, requested)) {
    case Inner::kUnfinished:
      return {"", true};
    case Inner::kRemoved:
      changed = thought = true;
      break;
    case Inner::kNone:
      break;
  }
  if (!changed) text = unboxed;
  if (thought) DropSpace(text);
  if (DropEndMarkers(text)) changed = true;
  for (const Pair& tags : kAnswers) {
    if (thought && !requested.contains(std::string(tags.open)) && Drop(text, tags.open)) {
      text = text.substr(0, std::min(text.size(), text.rfind(tags.close)));
    }
  }
  if (!changed) return {std::string(reply)};
  return {TrimmedLines(text, unboxed), thought && IsBlank(text)};
}

}  // namespace decentd::llm
