#include "node/llm/output/thoughts.h"

#include <re2/re2.h>

#include <algorithm>
#include <utility>

#include "node/base/json/reader.h"
#include "node/base/text/text.h"
#include "node/base/text/unicode.h"
#include "node/llm/output/paragraphs.h"
#include "node/llm/output/tool_text.h"
#include "node/llm/output/turn_markers.h"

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

// GLM-4.5V marks its result.
constexpr Pair kBox = {"<|begin_of_box|>", "<|end_of_box|>"};

// Around the whole answer, after a thought.
constexpr Pair kAnswers[] = {
    {"<response>", "</response>"},  // Granite 3.3
    {"<answer>", "</answer>"},      // GLM-4.1V, Hunyuan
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

// Begins at the first word, but keeps the indentation of its line, which code needs.
// REQUIRES: `text` lies in `reply`.
std::string FromFirstLine(std::string_view text, std::string_view reply) {
  DropSpace(text);
  if (text.empty()) return "";
  const std::string_view before = reply.substr(0, static_cast<size_t>(text.data() - reply.data()));
  const std::string_view line = before.substr(before.rfind('\n') + 1);
  return Concat(line.find_first_not_of(" \t") == npos ? line : "", text);
}

// Whether a sentence continues with this text after a marker, as in "<|assistant|> begins a turn".
bool ContinuesSentence(std::string_view after) {
  static const re2::RE2 words(
      R"([.,;:!?](?:\s|$)|[。，、；：！？،؛؟।]|,? \p{Ll}+[ .,;:!?]| \p{Lo})");
  re2::StringPiece left(after.data(), after.size());
  return re2::RE2::Consume(&left, words);
}

// Keeps a marker with which a sentence begins.
bool Drop(std::string_view& text, std::string_view marker) {
  if (!text.starts_with(marker) || ContinuesSentence(text.substr(marker.size()))) return false;
  text.remove_prefix(marker.size());
  return true;
}

std::string WithoutBox(std::string_view reply) {
  const size_t open = reply.find(kBox.open), close = reply.find(kBox.close, open);
  if (close == npos || Quotations(reply).Contain(open)) return std::string(reply);
  const std::string_view boxed = reply.substr(0, close).substr(open + kBox.open.size());
  if (ContinuesSentence(boxed) || boxed == "/" || boxed == "...") return std::string(reply);
  return Concat(reply.substr(0, open), boxed, reply.substr(close + kBox.close.size()));
}

// GPT-OSS writes channels, of which one is the answer. Some servers remove the markers alone, which
// leaves "analysis...assistantfinal...". Empty, and at the reply's end, if it has no such channel.
std::optional<std::string_view> FinalChannel(std::string_view reply) {
  constexpr std::string_view kBare = "assistantfinal";
  if (const size_t bare = reply.find(kBare);
      bare != npos && reply.starts_with(kBareAnalysis) && reply[kBareAnalysis.size()] != ' ') {
    return reply.substr(bare + kBare.size());
  }
  static const re2::RE2 start(
      R"(<\|channel\|>\s*(?:analysis|commentary|final)(?:\s*(?:$|<|to=|json|code)|\n))");
  // Thoughts and answers can quote these markers in their sentences.
  static const re2::RE2 next(
      "(?s)(?:|.*?(?:<\\|end\\|>|assistant)\\s*)<\\|channel\\|>\\s*final.*?<\\|message\\|>(.*)");
  static const re2::RE2 last("(?s).*<\\|channel\\|>\\s*final.*?<\\|message\\|>(.*)");
  const re2::StringPiece text(reply.data(), reply.size());
  re2::StringPiece answer = text.substr(text.size()), left = text;
  if (!re2::RE2::Consume(&left, start)) return std::nullopt;
  if (!re2::RE2::FullMatch(text, next, &answer)) re2::RE2::FullMatch(text, last, &answer);
  return std::string_view(answer.data(), answer.size());
}

// What GPT-OSS tells the user in these channels, beside its thoughts and calls.
std::string SpokenInChannels(std::string_view channels) {
  static const re2::RE2 marked(
      R"((?s)(?:^|assistant|<\|end\|>)\s*<\|channel\|>(?:commentary|final)\s*<\|message\|>(.*?))"
      R"((?:<\|(?:end|start|return|call)\|>|$))");
  static const re2::RE2 bare(
      "(?s)(?:^|assistant)(?:commentary|final)(.*?)(?:assistant(?:analysis|commentary|final|$)|$)");
  const re2::RE2& message = channels.find("<|message|>") == npos ? bare : marked;
  std::string spoken;
  re2::StringPiece left(channels.data(), channels.size()), words;
  while (re2::RE2::PartialMatch(left, message, &words)) {
    left.remove_prefix(static_cast<size_t>(words.end() - left.begin()));
    const std::string_view text = Trim({words.data(), words.size()});
    if (!text.empty() && !text.starts_with("to=")) AppendParagraph(spoken, text);
  }
  return spoken;
}

// GPT-OSS writes calls in the channels of its thoughts. The tool can precede the channel, and some
// servers remove the markers. Returns its words, followed by its calls.
std::optional<std::string> WordsAndCallsInChannels(std::string_view reply) {
  static const re2::RE2 channel_call(
      "(?s)\\s*((?:<\\|start\\|>|<\\|channel\\|>|analysis|commentary).*?assistant)??"
      "(?:<\\|channel\\|>)?(?:analysis|commentary)? (to=functions\\..*)");
  std::string earlier, calls;
  if (!re2::RE2::FullMatch({reply.data(), reply.size()}, channel_call, &earlier, &calls)) return {};
  std::string text = SpokenInChannels(earlier);
  AppendParagraph(text, calls);
  return text;
}

// Whether the tag follows a space, and its line goes on, as in "end it with </think> first".
bool IsWithinLine(std::string_view text, const ThoughtTag& tag) {
  const size_t next = text.find_first_not_of(" \t\r", tag.end());
  return text.substr(0, tag.at).ends_with(' ') && next != npos && text[next] != '\n';
}

bool IsRequested(const ThoughtTag& tag, const MarkupRules& rules) {
  return rules.requested.contains(std::string(tag.marker->open));
}

// The first tag that closes `open`. `in_code`: also one in code.
std::optional<ThoughtTag> FindEnd(std::string_view text, const ThoughtTag& open, bool in_code) {
  Quotations quotations(text);
  for (auto tag = FindThoughtTag(text, open.end()); tag; tag = FindThoughtTag(text, tag->end())) {
    const bool closes = tag->closes && tag->marker == open.marker;
    if (closes && (in_code || !quotations.Contain(tag->at))) return tag;
  }
  return std::nullopt;
}

// Removes the thought that `open` begins at the start of the text. False if it has no end. A
// thought can leave its code open. Then `in_code` becomes true, which spares later searches.
bool DropThought(std::string_view& text, const ThoughtTag& open, bool& in_code) {
  auto close = FindEnd(text, open, in_code);
  if (!close && !std::exchange(in_code, true)) close = FindEnd(text, open, in_code);
  if (!close) return false;
  text.remove_prefix(close->end());
  DropSpace(text);
  return true;
}

// The text after the thoughts that `open` begins at its start. No result if they have no end.
std::optional<std::string_view> AfterTaggedThought(std::string_view text, const ThoughtTag& open,
                                                   const MarkupRules& rules) {
  if (BelongsToAnswer(open, rules)) return text;
  // A whole answer can begin with such a tag, and never close it.
  bool may_be_text = IsRequested(open, rules) || open.marker->is_word || rules.writer.is_closed();
  for (bool in_code = false; text.starts_with(open.marker->open); may_be_text = true) {
    if (DropThought(text, open, in_code)) continue;
    return may_be_text && !rules.is_unfinished ? std::optional(text) : std::nullopt;
  }
  return text;
}

// The closing tag alone that ends a thought which the template has opened.
std::optional<ThoughtTag> EndOfOpenedThought(std::string_view text, const MarkupRules& rules) {
  // After the start of a call, tags belong to its arguments.
  if (rules.sent_apart || (rules.has_tools && StartsWithCall(text))) return std::nullopt;
  Quotations quotations(text);
  for (auto tag = FindThoughtTag(text, 0); tag; tag = FindThoughtTag(text, tag->end())) {
    if (tag->marker == nullptr || tag->marker->is_word || quotations.Contain(tag->at)) continue;
    if (!tag->closes) break;
    if (IsRequested(*tag, rules) || IsWithinLine(text, *tag)) continue;
    return CheckJson(text).ok() ? std::nullopt : tag;
  }
  return std::nullopt;
}

// The text after the model's thought. No result if the thought has no end.
// REQUIRES: no white space at the start.
std::optional<std::string_view> AfterOwnThought(std::string_view text, const MarkupRules& rules) {
  if (const auto open = OpeningTag(text)) {
    return AfterTaggedThought(text, *open, rules);
  }
  if (rules.writer.is_closed()) return text;
  if (const size_t answer = text.find(kThoughtInWords.close);
      answer != npos && text.starts_with(kThoughtInWords.open) && !rules.sent_apart &&
      !rules.requested.contains(std::string(kThoughtInWords.open))) {
    return text.substr(answer + kThoughtInWords.close.size());
  }
  const auto end = EndOfOpenedThought(text, rules);
  return end ? text.substr(end->end()) : text;
}

// A closed model's text stays as written, except for a gateway's thought at its start.
SpokenText TextOfClosedModel(std::string_view reply, const MarkupRules& rules) {
  std::string_view text = reply;
  DropSpace(text);
  const std::string_view rest = AfterOwnThought(text, rules).value_or("");
  if (rest.size() == text.size()) return {std::string(reply)};
  return {FromFirstLine(rest, reply), rest.empty()};
}

// `text` follows a thought in `reply`. An element that begins with another one is a document.
std::string WithoutAnswerTags(std::string_view text, std::string_view reply,
                              const Tags& requested) {
  for (const Pair& tags : kAnswers) {
    std::string_view inner = text;
    if (requested.contains(std::string(tags.open)) || !Drop(inner, tags.open)) continue;
    if (Trim(inner).starts_with('<') && tags.open[1] != '|') continue;
    const size_t close = inner.find(tags.close);
    const std::string_view rest = close == npos ? "" : inner.substr(close + tags.close.size());
    return Concat(FromFirstLine(Trim(inner.substr(0, close)), reply), IsBlank(rest) ? "" : rest);
  }
  return FromFirstLine(Trim(text), reply);
}

}  // namespace

Tags RequestedTags(std::string_view message) {
  Tags requested;
  for (auto tag = FindThoughtTag(message, 0); tag; tag = FindThoughtTag(message, tag->end())) {
    if (tag->marker != nullptr) requested.emplace(tag->marker->open);
  }
  for (const Pair& tags : kAnswers) {
    if (message.find(tags.open) != npos) requested.emplace(tags.open);
  }
  if (message.find("thought process") != npos) requested.emplace(kThoughtInWords.open);
  return requested;
}

std::optional<ThoughtTag> OpeningTag(std::string_view reply) {
  const auto tag = ThoughtTagAt(reply, std::min(reply.size(), reply.find_first_not_of(" \t\r\n")));
  return tag && !tag->closes && tag->marker != nullptr ? tag : std::nullopt;
}

bool BelongsToAnswer(const ThoughtTag& open, const MarkupRules& rules) {
  const Writer& writer = rules.writer;
  // Google's own route for OpenAI's API puts thoughts into the text.
  const bool is_googles = writer.kind == ModelKind::kGemini && open.marker->open == "<thought>";
  if (writer.route == TextRoute::kDirect && !is_googles) return true;
  // A question can request a word as a tag without spelling the tag.
  if (writer.route == TextRoute::kProxy && open.marker->is_word && !is_googles) return true;
  // An open model writes its special token for each thought, whatever the conversation mentions.
  return IsRequested(open, rules) && (open.marker->is_word || rules.sent_apart || writer.is_closed());
}

bool BeginsInThought(std::string_view reply, const MarkupRules& rules) {
  const auto end = rules.writer.is_closed() ? std::nullopt : EndOfOpenedThought(reply, rules);
  return end && !IsBlank(reply.substr(0, end->at));
}

bool HasOpenThought(std::string_view start) {
  const auto open = OpeningTag(start);
  return open && !FindEnd(start, *open, /*in_code=*/false);
}

bool MayOpenThoughtInWords(std::string_view start) {
  const auto fits = [&](std::string_view words) {
    return start.starts_with(words) || words.starts_with(start);
  };
  // The other two words begin a header or a channel whose markers the server has removed.
  return fits(kThoughtInWords.open) || fits(kBareAnalysis) || fits("commentary to=") ||
         fits("assistant\n\n");
}

std::optional<std::string_view> AfterThoughts(std::string_view reply, bool may_be_open) {
  DropSpace(reply);
  if (may_be_open) {
    // Channels have no such tag: their models write all of them.
    const auto first = FindThoughtTag(reply, 0);
    if (first && first->closes && !reply.substr(first->at).starts_with("<|channel|>")) {
      reply.remove_prefix(first->end());
      DropSpace(reply);
    }
  }
  bool in_code = false;
  for (auto open = ThoughtTagAt(reply, 0); open && !open->closes; open = ThoughtTagAt(reply, 0)) {
    if (!DropThought(reply, *open, in_code)) return std::nullopt;
  }
  return reply;
}

std::optional<std::string_view> AfterDoubtfulThoughts(std::string_view text) {
  if (CheckJson(text).ok()) return text;
  Quotations quotations(text);
  std::optional<std::string_view> rest = text;
  for (auto tag = FindThoughtTag(text, 0); tag; tag = FindThoughtTag(text, tag->end())) {
    std::string_view before = text.substr(0, tag->at);
    if (before.ends_with(' ')) before.remove_suffix(1);
    const bool is_among_words = EndsInLetter(before) && (!tag->closes || IsWithinLine(text, *tag));
    if (is_among_words || quotations.Contain(tag->at)) continue;
    rest = tag->closes ? std::optional(text.substr(tag->end())) : std::nullopt;
  }
  return rest;
}

SpokenText WithoutThoughts(std::string_view reply, const MarkupRules& rules) {
  if (rules.writer.is_closed()) return TextOfClosedModel(reply, rules);
  if (const auto calls = rules.has_tools ? WordsAndCallsInChannels(reply) : std::nullopt) {
    return {*calls};
  }
  const std::string unboxed = WithoutBox(reply);
  std::string_view text = unboxed;
  bool changed = unboxed.size() != reply.size();
  DropSpace(text);
  for (const std::string_view start : kStarts) changed |= Drop(text, start);
  DropSpace(text);
  auto rest = FinalChannel(text);
  std::string spoken = rest ? SpokenInChannels(text.substr(0, text.size() - rest->size())) : "";
  if (!rest) rest = AfterOwnThought(text, rules);
  const bool thought = !rest || rest->size() < text.size();
  text = rest.value_or("");
  DropSpace(text);
  changed |= DropEndMarkers(text);
  if (!thought) return {changed ? FromFirstLine(Trim(text), unboxed) : std::string(reply)};
  const std::string answer = WithoutAnswerTags(text, unboxed, rules.requested);
  if (!answer.empty()) AppendParagraph(spoken, answer);
  return {spoken, IsBlank(spoken)};
}

}  // namespace decentd::llm
