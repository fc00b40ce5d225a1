#include "node/llm/output/tool_text.h"

#include <re2/re2.h>

#include <algorithm>
#include <iterator>
#include <optional>
#include <utility>

#include "absl/strings/ascii.h"
#include "node/core/limits.h"
#include "node/llm/output/draft_text.h"
#include "node/llm/output/element_calls.h"
#include "node/llm/output/json_calls.h"
#include "node/base/json/json_text.h"
#include "node/base/json/reader.h"
#include "node/llm/output/paragraphs.h"
#include "node/llm/output/python_calls.h"
#include "node/llm/output/thoughts.h"
#include "node/base/text/text.h"
#include "node/base/text/unicode.h"

namespace decentd::llm {
namespace {

constexpr std::string_view kToolCode = "```tool_code";

// The start of a call. If it is an element, the call ends with this element.
constexpr std::string_view kMarkup[] = {
    "<tool_call",
    "<|tool_call",
    "<|python_tag|>",
    "[TOOL_CALLS]",
    "<function=",
    "<function_call",
    "<functioncall",
    "<xai:function_call",
    "<tools>",
    "<tool_use",
    "<seed:tool_call",
    "<｜tool▁call",
    "<｜DSML｜function_calls",
    "<｜DSML｜tool_calls",
    "<｜DSML｜invoke",
    "<invoke",
    "<minimax:tool_",
    kToolCode,
    "<|tool_calls_section_begin|>",
    "<|START_ACTION|>",
    "<|action_start|>",
    "to=functions.",
    "<|python_start|>",
    "<start_function_call>",
    "<TOOLCALL>",
    "functools[",
    "Action: ```json",
    "Action:\n```json",
};

// Gemma writes these marks at both ends of a string.
struct StringMark {
  std::string_view call, mark, end;
};
constexpr StringMark kStringMarks[] = {{"<start_function_call>", "<escape>", "<end_function_call>"},
                                       {"<|tool_call>", "<|\"|>", "<tool_call|>"}};

// Changes only the first call.
std::string WithPlainStrings(std::string_view call) {
  const auto marks = std::ranges::find_if(
      kStringMarks, [&](const StringMark& one) { return call.starts_with(one.call); });
  std::string plain;
  bool inside = false;
  while (marks != std::end(kStringMarks)) {
    const size_t end = call.find(marks->mark);
    if (end == std::string_view::npos || (!inside && call.find(marks->end) < end)) break;
    plain += inside ? JsonString(call.substr(0, end)) : std::string(call.substr(0, end));
    call.remove_prefix(end + marks->mark.size());
    inside = !inside;
  }
  return plain.append(call);
}

// Some models also write the tool's result, and an answer to it.
std::string_view WithoutInventedResult(std::string_view text) {
  static const re2::RE2 result(
      "(?s)(.*?</(?:tool_call|function|function_call|tool_use|invoke)>)\\s*<tool_response.*");
  re2::StringPiece calls;
  const bool found = re2::RE2::FullMatch({text.data(), text.size()}, result, &calls);
  return found ? text.substr(0, calls.size()) : text;
}

// `rest` follows a call. Later calls would rest on the invented result.
void DropInventedResult(std::string& rest) {
  if (Trim(rest).starts_with("<tool_response")) rest.clear();
}

// Whether the text begins with markup, and no word follows it as in "<tool_call> is a tag".
bool OpensCall(std::string_view text) {
  static const re2::RE2 tag_and_word(R"(^(?:<[^<>{}]*>|\[TOOL_CALLS\]) \pL)");
  const auto begins = [&](std::string_view markup) { return text.starts_with(markup); };
  return std::ranges::any_of(kMarkup, begins) &&
         !re2::RE2::PartialMatch({text.data(), text.size()}, tag_and_word);
}

// Whether the text starts with a call of an offered tool without markup, such as [now( or
// {"name": "now".
bool StartsBareCall(const ToolOffer& offer, std::string_view text) {
  static const re2::RE2 start(
      "\\s*(?:```\\w*\\s*)?(?:\\[\\s*([\\w.-]+)\\(|"
      "[\\[{][\\s\\w\\[{\"':,]*?[\"'](?:name|tool|tool_name|function)[\"']\\s*:\\s*"
      "[\"']([\\w.:-]+)[\"'])");
  re2::StringPiece left(text.data(), text.size());
  std::string python, json;
  return re2::RE2::Consume(&left, start, &python, &json) &&
         IsOffered(offer, OfferedName(offer, python.empty() ? json : python));
}

// The text inside a single block of code, or all of it.
std::string_view WithoutFence(std::string_view text) {
  text = Trim(text);
  if (!text.starts_with("```") || !text.ends_with("```") || text.size() < 6) return text;
  const size_t line = text.find('\n');
  return line == std::string_view::npos ? text : Trim(text.substr(line, text.size() - line - 3));
}

// Whether markup at the start of this reply can be a call.
bool MayBeginWithCall(std::string_view reply, const Writer& writer) {
  const bool is_tool_code = reply.starts_with(kToolCode) && reply.ends_with("```") &&
                            reply.find("\n```") >= reply.size() - 4;
  return !writer.is_closed() || writer.tools_in_prompt ||
         (writer.kind == ModelKind::kGemini && is_tool_code);
}

// The reply begins after a thought that has stayed in the text, such as a requested one.
std::string_view AfterKeptThought(std::string_view text, const Writer& writer) {
  const bool is_text = writer.is_closed() && !OpeningTag(text);
  return Trim(is_text ? text : AfterThoughts(text, /*may_be_open=*/false).value_or(text));
}

// Reads the calls with which the text begins, in any format. Their `rest` has no closing markup.
CallsInText ReadOneFormat(const ToolOffer& offer, bool json_requested, std::string_view text) {
  static const re2::RE2 python(R"((?s)(?:<[^<>]*>|```tool_code)?\s*(\[?\s*[\w.-]+\(.*))");
  static const re2::RE2 closing(
      R"(^(?:(?:[^\pL\pN<]|</(?:arg|param|input)\w*>)*(?:</[^<>]*(?i:tool|function|invoke)[^<>]*>)"
      R"(|<(?:[^<>\s=]*[|｜▁_])?(?i:end|eo[mt])[^<>\s]*>|<(?:tool_|\||\|/tool_)call\|>)"
      R"(|\[/TOOL_CALLS\])"
      R"(|(?:<function>|<[^<>\s=]*[|｜_][^<>\s=]*>(?:assistant)?|;)\s*$))+)");
  static const re2::RE2 closing_fence(R"(^\s*```(\s|$))");
  const bool has_markup = FindCallMarkup(text) == 0;
  if (!has_markup && !text.starts_with('{') && !text.starts_with('[')) return {};
  const std::string_view before_result = has_markup ? WithoutInventedResult(text) : text;
  const std::string plain = WithPlainStrings(before_result);
  CallsInText found;
  if (std::string code; re2::RE2::FullMatch(plain, python, &code)) {
    found = PythonCalls(offer, code);
  } else if (has_markup || !json_requested) {
    found = ElementCalls(offer, plain);
    if (found.calls.empty()) found = JsonCalls(offer, plain);
  }
  // Any other fence opens a block of code.
  const bool is_fenced = plain.find("```") < plain.find_first_of("{(");
  if (!re2::RE2::Replace(&found.rest, closing, "") && is_fenced) {
    re2::RE2::Replace(&found.rest, closing_fence, "\\1");
  }
  found.rest += text.substr(before_result.size());
  if (IsBlank(found.rest)) found.rest.clear();
  // Without markup, the calls are the whole text, and other JSON can be the answer.
  const auto is_offered = [&](const ToolCall& call) { return IsOffered(offer, call.name); };
  const bool counts =
      has_markup || (found.rest.empty() && std::ranges::all_of(found.calls, is_offered));
  return counts ? found : CallsInText();
}

// All calls up to the first words. Empty if one of them is unreadable.
CallsInText ReadCalls(const ToolOffer& offer, bool json_requested, std::string_view text) {
  CallsInText all = ReadOneFormat(offer, json_requested, text);
  while (!all.calls.empty() && all.calls.size() <= limits::kMaxToolCalls &&
         OpensCall(Trim(all.rest))) {
    CallsInText next = ReadOneFormat(offer, json_requested, Trim(all.rest));
    if (next.calls.empty()) return {};
    std::ranges::move(next.calls, std::back_inserter(all.calls));
    all.rest = std::move(next.rest);
  }
  return all;
}

// The calls that begin the reply, or that are all of its only block of code.
CallsInText CallsAtStart(const ToolOffer& offer, bool json_requested, std::string_view reply,
                         const Writer& writer) {
  const bool opens_fence = !writer.is_closed() && !reply.starts_with(kToolCode);
  const std::string_view inner = opens_fence ? WithoutFence(reply) : reply;
  CallsInText found = ReadCalls(offer, json_requested, inner);
  DropInventedResult(found.rest);
  if (found.rest.empty()) return found;
  // The end of a thought that has these calls can follow.
  const bool is_doubtful = AfterDoubtfulThoughts(found.rest) != found.rest;
  return is_doubtful || inner.size() < reply.size() ? CallsInText() : found;
}

// Whether the markup at the start of the text begins no call, but stands in a sentence or alone.
// A server can leave a tag behind if it reads a call.
bool IsOnlyMarkup(const ToolOffer& offer, std::string_view text) {
  static const re2::RE2 in_sentence(
      R"(^(?:<[^<>{}=]*>|\[TOOL_CALLS\])(?:[.,;:!?)。，、\p{Lo}]| (\pL+)(?:[\s.,;:!?]|$)))");
  std::string word;
  if (re2::RE2::PartialMatch({text.data(), text.size()}, in_sentence, &word)) {
    return !IsOffered(offer, word);
  }
  const size_t next = FindCallMarkup(text.substr(1));
  const std::string_view own = next == text.npos ? text : text.substr(0, next + 1);
  const auto is_named = [&](const Tool& tool) { return own.find(tool.name) != own.npos; };
  return own.find('{') == own.npos && std::ranges::none_of(offer.tools, is_named);
}

// Whether a line outside code and quotations begins with a call that has no markup.
bool HasBareCall(const ToolOffer& offer, std::string_view words) {
  constexpr size_t kMaxHeadBytes = 256;
  Quotations quotations(words);
  return std::ranges::any_of(Split(words, '\n'), [&](std::string_view line) {
    line = Trim(line);
    if (!line.starts_with('{') && !line.starts_with('[')) return false;
    const auto at = static_cast<size_t>(line.data() - words.data());
    return StartsBareCall(offer, words.substr(at, kMaxHeadBytes)) && !quotations.Contain(at);
  });
}

// A reply, divided into its calls and its words.
struct DividedReply {
  std::vector<ToolCall> calls{};
  std::string words{};  // with the calls in code, in quotations and in doubtful thoughts
  bool has_outer_call = false;  // one begins or ends the reply, so the calls are no examples
  bool has_unclear_call = false;  // the words have an unreadable one, or one that can be a quotation
  bool ends_in_thought = false;   // with a call
};

// Finds the calls among an open model's words.
class CallFinder {
 public:
  CallFinder(const ToolOffer& offer, DividedReply& reply) : offer_(offer), reply_(reply) {}

  void Read(std::string text) {
    while (!text.empty() && reply_.calls.size() <= limits::kMaxToolCalls) {
      text = ReadWordsAndCalls(Trim(text));
    }
  }

 private:
  static constexpr size_t kMaxOtherMarkup = 20;  // each costs a reading of the remaining text

  enum class Place : uint8_t { kCall, kQuotation, kThought, kUnclear };

  // The place of the readable calls between these two texts. `is_quoted`: as from Quotations.
  static Place PlaceOf(std::string_view before, std::string_view calls, std::string_view after,
                       bool is_quoted) {
    const std::string_view line_before = before.substr(before.rfind('\n') + 1);
    const std::string_view line_after = after.substr(0, after.find('\n'));
    if (is_quoted) {
      // After `the 5" disk`, the call's own marks seem to close a quotation.
      const std::string without_calls = Concat(before, "x", line_after, "\n");
      return Quotations(without_calls).Contain(before.size()) ? Place::kQuotation : Place::kUnclear;
    }
    // Gemma's markup is itself a block of code, as an example after a colon is.
    if (calls.starts_with(kToolCode) && EndsInColon(Trim(before))) return Place::kUnclear;
    if (!AfterDoubtfulThoughts(before)) return Place::kThought;
    return IsBlank(line_before) || IsBlank(line_after) ? Place::kCall : Place::kUnclear;
  }

  // Returns the text after the first calls. Marks in their arguments must open no quotation there.
  std::string ReadWordsAndCalls(std::string_view text) {
    static const re2::RE2 tag_in_code(R"(^(?:<[^<>{}\n]*>|\[TOOL_CALLS\])`)");
    Quotations quotations(text);
    CallsInText left_out;  // the latest calls that stay in the words
    size_t end_of_left_out = 0;
    for (size_t at = 0, next; (next = FindCallMarkup(text.substr(at))) != text.npos; ++at) {
      at += next;
      const std::string_view before = text.substr(0, at), markup = text.substr(at);
      if (re2::RE2::PartialMatch({markup.data(), markup.size()}, tag_in_code)) continue;
      if (other_markup_++ >= kMaxOtherMarkup) {
        reply_.has_unclear_call = true;
        break;
      }
      CallsInText found = ReadCalls(offer_, /*json_requested=*/false, markup);
      // Indentation marks code, but also the content of a list's item.
      const size_t line = before.rfind('\n') + 1;
      const bool is_quoted = quotations.Contain(IsBlank(before.substr(line)) ? line : at);
      const bool is_indented = !is_quoted && quotations.Contain(at), is_inner = at < end_of_left_out;
      if (found.calls.empty()) {
        reply_.has_unclear_call |= !is_quoted && !is_inner && !IsOnlyMarkup(offer_, markup) &&
                                   AfterDoubtfulThoughts(before).has_value();
        continue;
      }
      // Markup within a call belongs to it. But a further call can follow it without a word.
      const bool follows = found.rest == left_out.rest && found.calls.size() < left_out.calls.size();
      if (is_inner && !follows) continue;
      if (!is_quoted) DropInventedResult(found.rest);
      const Place place =
          is_indented ? Place::kUnclear : PlaceOf(before, markup, found.rest, is_quoted);
      if (place == Place::kCall) {
        --other_markup_;
        AddWords(before);
        std::ranges::move(found.calls, std::back_inserter(reply_.calls));
        reply_.has_outer_call |= found.rest.empty();
        return std::move(found.rest);
      }
      reply_.has_unclear_call |= place == Place::kUnclear;
      reply_.ends_in_thought |= place == Place::kThought && found.rest.empty();
      end_of_left_out = text.size() - std::min(text.size(), found.rest.size());
      left_out = std::move(found);
    }
    AddWords(text);
    return "";
  }

  void AddWords(std::string_view words) {
    const std::optional<std::string_view> certain = AfterDoubtfulThoughts(words);
    // The earlier calls can belong to the thought.
    reply_.has_unclear_call |= !reply_.calls.empty() && certain != words;
    reply_.has_unclear_call |= HasBareCall(offer_, certain.value_or(""));
    AppendParagraph(reply_.words, Trim(words));
  }

  const ToolOffer& offer_;
  DividedReply& reply_;
  size_t other_markup_ = 0;
};

// REQUIRES: MayBeginWithCall.
DividedReply Divide(const ToolOffer& offer, bool json_requested, std::string_view text,
                    const Writer& writer) {
  CallsInText first = CallsAtStart(offer, json_requested, text, writer);
  if (first.calls.empty()) first.rest = text;
  DividedReply reply{.calls = std::move(first.calls)};
  reply.has_outer_call = !reply.calls.empty();
  if (!writer.is_closed()) {
    CallFinder(offer, reply).Read(std::move(first.rest));
    return reply;
  }
  reply.words = Trim(first.rest);
  // A closed model's later call does not count, so the first ones must not run without it.
  DividedReply later;
  if (reply.has_outer_call) CallFinder(offer, later).Read(reply.words);
  reply.has_unclear_call = later.has_unclear_call || !later.calls.empty();
  return reply;
}

}  // namespace

std::string CallAsText(std::string_view name, std::string_view arguments) {
  return Concat("<tool_call>{\"name\": \"", name, "\", \"arguments\": ", arguments,
                "}</tool_call>");
}

bool IsOffered(const ToolOffer& offer, std::string_view name) {
  return std::ranges::any_of(offer.tools, [&](const Tool& tool) { return tool.name == name; });
}

std::string PlainToolName(const std::string& name) {
  constexpr size_t kMaxBytes = 64, kHeadBytes = 15, kTailBytes = 40, kDigits = 8;
  std::string plain = name;
  std::ranges::replace_if(plain, [](char c) { return !absl::ascii_isalnum(c) && c != '-'; }, '_');
  if (plain == name && name.size() <= kMaxBytes) return name;
  if (plain.size() > kHeadBytes + kTailBytes)
    plain.erase(kHeadBytes, plain.size() - kHeadBytes - kTailBytes);
  return Concat(plain, "_", Sha256(name).Hex().substr(0, kDigits));
}

std::string OfferedName(const ToolOffer& offer, std::string_view name) {
  if (IsOffered(offer, name)) return std::string(name);
  std::string_view bare = Trim(name);
  bare = bare.substr(0, bare.find("<|"));
  for (const std::string_view prefix : {"functions.", "default_api.", "default_api:"}) {
    if (bare.starts_with(prefix)) bare.remove_prefix(prefix.size());
  }
  if (!IsOffered(offer, bare)) bare = bare.substr(0, bare.find(':'));
  for (const Tool& tool : offer.tools) {
    if (PlainToolName(tool.name) == bare) return tool.name;
  }
  return std::string(IsOffered(offer, bare) ? bare : name);
}

bool StartsWithCall(std::string_view text, const Writer& writer) {
  const std::string_view reply = AfterKeptThought(text, writer);
  return MayBeginWithCall(reply, writer) && OpensCall(reply);
}

size_t FindCallMarkup(std::string_view text) {
  static const re2::RE2 any_markup(
      [] {
        std::vector<std::string> each;
        for (const std::string_view markup : kMarkup) {
          each.push_back(re2::RE2::QuoteMeta(std::string(markup)));
        }
        return Concat("(", Join(each, "|"), ")");
      }(),
      re2::RE2::Latin1);
  re2::StringPiece first;
  if (!re2::RE2::PartialMatch({text.data(), text.size()}, any_markup, &first)) return text.npos;
  return static_cast<size_t>(first.data() - text.data());
}

std::string_view BeforePossibleCall(std::string_view start, const Writer& writer) {
  if (writer.is_closed() && !writer.tools_in_prompt && writer.kind != ModelKind::kGemini) {
    return start;
  }
  // A call without markup is the whole text, perhaps in a block of code.
  static const re2::RE2 bare(
      R"(^\s*(?:`{1,2}$|```[^\n]*(?:\n|$))?\s*(?:$|\{|\[\s*(?:$|[\[{]|[\w.-]+(?:$|\())))");
  std::string_view text = start.substr(0, FindCallMarkup(start));
  for (const std::string_view markup : kMarkup) {
    const std::string_view before = WithoutBegun(start, markup);
    const bool is_in_word = absl::ascii_isalpha(markup[0]) && EndsInLetter(before);
    if (before.size() < text.size() && !is_in_word) text = before;
  }
  return re2::RE2::PartialMatch({text.data(), text.size()}, bare) ? std::string_view() : text;
}

bool EndsInCall(const ToolOffer& offer, std::string_view text, const Writer& writer) {
  text = AfterKeptThought(text, writer);
  if (!MayBeginWithCall(text, writer)) return false;
  if (StartsBareCall(offer, text)) return true;
  if (writer.is_closed() && !OpensCall(text)) return false;
  return std::ranges::any_of(kMarkup, [&](std::string_view markup) {
    const size_t start = text.rfind(markup);
    if (start == text.npos || !OpensCall(text.substr(start)) || Quotations(text).Contain(start)) {
      return false;
    }
    const std::string end = Concat("</", markup.substr(1, markup.find('=') - 1));
    return text.find(end, start) == std::string_view::npos;
  });
}

std::optional<std::vector<ToolCall>> TakeCallsFromText(const ToolOffer& offer, bool json_requested,
                                                       std::string& text, const Writer& writer) {
  const std::vector<ToolCall> none;
  const std::string_view answer = AfterKeptThought(text, writer);
  if (answer.empty() || !MayBeginWithCall(answer, writer)) return none;
  DividedReply reply = Divide(offer, json_requested, answer, writer);
  if (reply.ends_in_thought) {
    text.clear();  // the reply has no answer
    return none;
  }
  if (!reply.has_outer_call) return none;
  if (reply.has_unclear_call) return std::nullopt;
  text = std::string(Trim({text.data(), answer.data()}));
  AppendParagraph(text, reply.words);
  return std::move(reply.calls);
}

bool HasFurtherCall(const ToolOffer& offer, const std::vector<ToolCall>& calls,
                    std::string_view text, const Writer& writer) {
  if (writer.is_closed()) return false;
  const DividedReply reply =
      Divide(offer, /*json_requested=*/false, AfterKeptThought(text, writer), writer);
  const auto is_known = [&](const ToolCall& written) {
    return std::ranges::any_of(calls, [&](const ToolCall& call) {
      return call.name == written.name && ParseJson<nlohmann::json>(call.arguments) ==
                                              ParseJson<nlohmann::json>(written.arguments);
    });
  };
  return reply.has_unclear_call || !std::ranges::all_of(reply.calls, is_known);
}

}  // namespace decentd::llm
