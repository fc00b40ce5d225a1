#include "node/llm/output/draft_text.h"

#include <re2/re2.h>

#include <algorithm>

#include "node/base/text/text.h"
#include "node/llm/output/thought_tags.h"
#include "node/llm/output/tool_text.h"
#include "node/llm/output/turn_markers.h"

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
  auto tag = FindThoughtTag(text, 0);
  while (tag && tag->marker == nullptr) tag = FindThoughtTag(text, tag->end());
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

std::string_view WithoutLastSpace(std::string_view text) {
  return text.substr(0, text.find_last_not_of(kDraftSpace) + 1);
}

}  // namespace

std::string DraftText(std::string_view unfinished_reply, const DraftRules& rules) {
  const Writer& writer = rules.markup.writer;
  const std::string_view reply = WithoutBegunTag(unfinished_reply);
  if (HasOpenThought(reply)) return "";
  MarkupRules markup = rules.markup;
  markup.is_unfinished = true;
  const std::string spoken = WithoutThoughts(reply, markup).text;
  std::string_view text = spoken;
  if (!writer.is_closed()) {
    text = text.substr(0, FirstMarkup(text));
    // Until its closing tag has arrived, such a thought looks like the start of an answer.
    const bool is_thought = rules.begins_in_thought && Trim(reply).starts_with(Trim(text));
    if (is_thought || MayOpenThoughtInWords(Trim(text))) return "";
    // Keeps the indentation of the first line, which code needs.
    text = text.substr(text.rfind('\n', text.find_first_not_of(kDraftSpace)) + 1);
  }
  if (markup.has_tools) text = BeforePossibleCall(text, writer);
  return std::string(WithoutLastSpace(BeforeStop(text, rules.stop)));
}

void GrowingDraft::Read(std::string_view reply, bool sent_apart) {
  rules_.markup.sent_apart = sent_apart;
  rules_.begins_in_thought &= !sent_apart;
  if (text_.empty() ? ContinueThought(reply) : ContinueText(reply)) return;
  text_ = DraftText(reply, rules_);
  const size_t begin = reply.find(text_);
  text_begin_ = begin == reply.rfind(text_) ? begin : std::string::npos;
}

bool GrowingDraft::ContinueThought(std::string_view reply) {
  const auto tag = OpeningTag(reply);
  if (!tag && !rules_.begins_in_thought) return false;
  if (tag) thought_end_ = std::max(thought_end_, tag->end());
  const std::string_view rest = WithoutBegunTag(reply.substr(std::min(thought_end_, reply.size())));
  const std::string_view words = rest.substr(0, FirstMarkup(rest));
  thought_end_ += words.size();
  // Without a tag, the words can be an answer. So can those in a tag that the client has requested.
  if (tag && !BelongsToAnswer(*tag, rules_.markup)) thought_ += words;
  return words.size() == rest.size();
}

bool GrowingDraft::ContinueText(std::string_view reply) {
  constexpr size_t kContextBytes = 16;  // the place of markup depends on the text before it
  if (text_begin_ == std::string::npos || text_.size() < 2 * kContextBytes) return false;
  const size_t kept = Utf8Prefix(text_, text_.size() - kContextBytes).size();
  const std::string_view context = std::string_view(text_).substr(kept);
  const std::string_view end = reply.substr(std::min(text_begin_ + kept, reply.size()));
  // After a thought, a tag such as <answer> can enclose the text.
  const bool may_close = text_begin_ > 0 && end.find("</") != end.npos;
  if (may_close || FirstMarkup(end) < end.size()) return false;
  // The first word keeps the rules for the start of a reply from applying.
  constexpr std::string_view kLead = "So ";
  const MarkupRules markup{.writer = rules_.markup.writer, .has_tools = rules_.markup.has_tools};
  const std::string draft = DraftText(Concat(kLead, end), {.markup = markup, .stop = rules_.stop});
  if (!draft.starts_with(Concat(kLead, context))) return false;
  text_.append(draft, kLead.size() + context.size());
  return true;
}

std::string_view WithoutBegun(std::string_view text, std::string_view word) {
  size_t size = std::min(text.size(), word.size());
  while (size > 0 && !text.ends_with(word.substr(0, size))) --size;
  return text.substr(0, text.size() - size);
}

std::string AnswerAfterDraft(std::string_view shown, std::string_view answer) {
  const auto from_first_word = [](std::string_view text) {
    return text.substr(std::min(text.size(), text.find_first_not_of(kDraftSpace)));
  };
  const std::string_view words = from_first_word(shown), rest = from_first_word(answer);
  if (rest.starts_with(words)) return Concat(shown, rest.substr(words.size()));
  if (words.starts_with(Trim(rest))) return std::string(shown);
  return Concat(shown, "\n\n", answer);
}

}  // namespace decentd::llm
