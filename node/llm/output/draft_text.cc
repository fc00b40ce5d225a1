#include "node/llm/output/draft_text.h"

#include <re2/re2.h>

#include <algorithm>

#include "node/llm/output/thought_tags.h"
#include "node/llm/output/tool_text.h"
#include "node/llm/output/turn_markers.h"
#include "node/text/text.h"

namespace decentd::llm {
namespace {

constexpr std::string_view kDraftSpace = " \t\r\n";

// A chunk can end inside a tag, as in "<thi".
std::string_view WithoutBegunTag(std::string_view text) {
  static const re2::RE2 begun(R"(((?:<|\[|◁)[\w:/|｜▁-]{0,34})$)");
  re2::StringPiece tag;
  if (re2::RE2::PartialMatch({text.data(), text.size()}, begun, &tag)) {
    text.remove_suffix(tag.size());
  }
  return text;
}

size_t FirstMarkup(std::string_view text) {
  const auto tag = FindThoughtTag(text, 0);
  const size_t end = tag ? tag->at : text.size();
  for (size_t at = text.find_first_of("<["); at < end; at = text.find_first_of("<[", at + 1)) {
    if (IsTurnMarkerAt(text, at)) return at;
  }
  return end;
}

// Only the beginning of each sequence counts, because the search needs the square of its length.
std::string_view BeforeStop(std::string_view text, const std::vector<std::string>& sequences) {
  constexpr size_t kComparedBytes = 256;
  const size_t start = text.find_first_not_of(kDraftSpace);
  size_t end = text.size();
  for (const std::string& sequence : sequences) {
    const std::string_view stop = Utf8Prefix(sequence, kComparedBytes);
    if (!stop.empty())
      end = std::min({end, text.find(stop, start), WithoutBegun(text, stop).size()});
  }
  return text.substr(0, end);
}

// Keeps the indentation of the first line, which code needs.
std::string_view WithoutOuterSpace(std::string_view text) {
  text = text.substr(0, text.find_last_not_of(kDraftSpace) + 1);
  return text.substr(text.rfind('\n', text.find_first_not_of(kDraftSpace)) + 1);
}

}  // namespace

bool BeginsInThought(std::string_view whole_reply) {
  const auto first = FindThoughtTag(whole_reply, 0);
  return first && first->closes && !IsBlank(whole_reply.substr(0, first->at)) &&
         !IsTurnMarkerAt(whole_reply, first->at) &&
         WithoutThoughts(whole_reply).text.size() <= whole_reply.size() - first->end();
}

std::string DraftText(std::string_view unfinished_reply, const DraftRules& rules) {
  const std::string_view reply = WithoutBegunTag(unfinished_reply);
  if (HasOpenThought(reply)) return "";
  const std::string spoken = WithoutThoughts(reply, rules.requested).text;
  std::string_view text = std::string_view(spoken).substr(0, FirstMarkup(spoken));
  // Until its closing tag has arrived, such a thought looks like the start of an answer.
  const bool is_thought = rules.begins_in_thought && Trim(reply).starts_with(Trim(text));
  if (is_thought || MayOpenThoughtInWords(Trim(text))) return "";
  if (rules.has_tools) text = BeforePossibleCall(text);
  return std::string(WithoutOuterSpace(BeforeStop(text, rules.stop)));
}

std::string_view WithoutBegun(std::string_view text, std::string_view word) {
  size_t size = std::min(text.size(), word.size());
  while (size > 0 && !text.ends_with(word.substr(0, size))) --size;
  return text.substr(0, text.size() - size);
}

std::string AnswerAfterDraft(std::string_view shown, std::string_view answer) {
  const std::string_view words = Trim(shown);
  const std::string_view rest =
      answer.substr(std::min(answer.size(), answer.find_first_not_of(kDraftSpace)));
  if (rest.starts_with(words)) return Concat(shown, rest.substr(words.size()));
  if (words.starts_with(Trim(rest))) return std::string(shown);
  return Concat(shown, "\n\n", answer);
}

}  // namespace decentd::llm
