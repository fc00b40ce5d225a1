#include "node/llm/output/tool_text.h"

#include <re2/re2.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "absl/strings/ascii.h"
#include "node/core/limits.h"
#include "node/llm/output/draft_text.h"
#include "node/llm/output/element_calls.h"
#include "node/llm/output/json_calls.h"
#include "node/json/json_text.h"
#include "node/llm/output/paragraphs.h"
#include "node/llm/output/python_calls.h"
#include "node/llm/output/thoughts.h"
#include "node/text/text.h"
#include "node/text/unicode.h"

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
  std::string_view call, mark;
};
constexpr StringMark kStringMarks[] = {{"<start_function_call>", "<escape>"},
                                       {"<|tool_call>", "<|\"|>"}};

std::string WithPlainStrings(std::string_view call) {
  const auto marks = std::ranges::find_if(
      kStringMarks, [&](const StringMark& one) { return call.starts_with(one.call); });
  std::string plain;
  bool inside = false;
  while (marks != std::end(kStringMarks)) {
    const size_t end = call.find(marks->mark);
    if (end == std::string_view::npos) break;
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
  const bool is_text = writer.is_closed() && !OpeningTag(text, writer);
  return Trim(is_text ? text : AfterThoughts(text, /*may_be_open=*/false).value_or(text));
}

// Reads the calls with which the text begins, in any format. Their `rest` has no closing markup.
CallsInText ReadOneFormat(const ToolOffer& offer, bool json_requested, std::string_view text) {
  static const re2::RE2 python(R"((?s)(?:<[^<>]*>|```tool_code)?\s*(\[?\s*[\w.-]+\(.*))");
  static const re2::RE2 closing(
      R"(^(?:(?:[^\pL\pN<]|</(?:arg|param|input)\w*>)*(?:</[^<>]*(?i:tool|function|invoke)[^<>]*>)"
      R"(|<(?:[^<>\s=]*[|｜▁_])?(?i:end|eo[mt])[^<>\s]*>|<\|?(?:tool_)?call\|>|\[/TOOL_CALLS\])"
      R"(|(?:<function>|<[^<>\s=]*[|｜_][^<>\s=]*>(?:assistant)?|;)\s*$))+|^\s*```(?:\s|$))");
  const bool has_markup = FindCallMarkup(text) == 0;
  if (!has_markup && !text.starts_with('{') && !text.starts_with('[')) return {};
  const std::string plain = WithPlainStrings(has_markup ? WithoutInventedResult(text) : text);
  CallsInText found;
  if (std::string code; re2::RE2::FullMatch(plain, python, &code)) {
    found = PythonCalls(offer, code);
  } else if (has_markup || !json_requested) {
    found = ElementCalls(offer, plain);
    if (found.calls.empty()) found = JsonCalls(offer, plain);
  }
  re2::RE2::Replace(&found.rest, closing, "");
  found.rest = std::string(Trim(found.rest));
  // Without markup, the calls are the whole text, and other JSON can be the answer.
  const auto is_offered = [&](const ToolCall& call) { return IsOffered(offer, call.name); };
  const bool counts =
      has_markup || (found.rest.empty() && std::ranges::all_of(found.calls, is_offered));
  return counts ? found : CallsInText();
}

// All calls up to the first words. Empty if one of them is unreadable.
CallsInText ReadCalls(const ToolOffer& offer, bool json_requested, std::string_view text) {
  CallsInText all = ReadOneFormat(offer, json_requested, text);
  while (!all.calls.empty() && all.calls.size() <= limits::kMaxToolCalls && OpensCall(all.rest)) {
    CallsInText next = ReadOneFormat(offer, json_requested, all.rest);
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
  if (found.rest.empty()) return found;
  // The end of a thought that has these calls can follow.
  const bool is_doubtful = AfterDoubtfulThoughts(found.rest) != found.rest;
  return is_doubtful || inner.size() < reply.size() ? CallsInText() : found;
}

// Removes the calls that end the words. Earlier words can mention markup, or quote other calls.
std::vector<ToolCall> TakeCallsAtEnd(const ToolOffer& offer, std::string& words) {
  constexpr size_t kMaxMentions = 20;  // each costs a reading of the remaining text
  const std::string_view text = words;
  Quotations quotations(text);
  size_t quoted_calls = SIZE_MAX;  // markup within the first of them begins no call either
  for (size_t at = 0, mentions = 0; mentions < kMaxMentions; ++at, ++mentions) {
    const size_t next = FindCallMarkup(text.substr(at));
    if (next == text.npos) break;
    at += next;
    CallsInText found = ReadCalls(offer, /*json_requested=*/false, text.substr(at));
    if (found.calls.empty() || !found.rest.empty() || found.calls.size() >= quoted_calls) continue;
    // Gemma's markup is itself a block of code, and after a colon it counts as one.
    const std::string_view before = Trim(text.substr(0, at));
    if (quotations.Contain(at) || (text.substr(at).starts_with(kToolCode) && EndsInColon(before))) {
      quoted_calls = found.calls.size();
      continue;
    }
    words = std::string(before);
    return std::move(found.calls);
  }
  return {};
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
  size_t first = std::string_view::npos;
  for (const std::string_view markup : kMarkup) first = std::min(first, text.find(markup));
  return first;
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

std::vector<ToolCall> TakeCallsFromText(const ToolOffer& offer, bool json_requested,
                                        std::string& text, const Writer& writer) {
  const std::string_view reply = AfterKeptThought(text, writer);
  if (reply.empty() || !MayBeginWithCall(reply, writer)) return {};
  CallsInText found = CallsAtStart(offer, json_requested, reply, writer);
  // The model is asked again, because a later call can depend on the unreadable one.
  if (found.calls.empty() && OpensCall(reply)) return {};
  if (found.calls.empty()) found.rest = reply;
  if (!writer.is_closed()) {
    std::vector<ToolCall> last = TakeCallsAtEnd(offer, found.rest);
    if (!last.empty() && !AfterDoubtfulThoughts(found.rest)) {
      text.clear();  // the reply ends within a thought, so it has no answer
      return {};
    }
    std::ranges::move(last, std::back_inserter(found.calls));
  }
  if (found.calls.empty()) return {};
  text = std::string(Trim({text.data(), reply.data()}));
  AppendParagraph(text, found.rest);
  return std::move(found.calls);
}

}  // namespace decentd::llm
