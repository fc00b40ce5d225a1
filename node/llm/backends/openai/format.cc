#include "node/llm/backends/openai/format.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "node/base/json/members.h"
#include "node/base/text/text.h"
#include "node/llm/backends/chat_json.h"
#include "node/llm/output/thought_tags.h"

namespace decentd::llm::openai {
namespace {

using Json = nlohmann::json;
using Ordered = nlohmann::ordered_json;

// Gateways send the same thoughts under several of these names.
constexpr const char* kThoughtFields[] = {"reasoning_content", "reasoning", "thinking",
                                          "reasoning_text", "reasoning_details"};
constexpr std::string_view kGoogleOpening = "<thought>", kGoogleClosing = "</thought>";
constexpr char kInFlaggedThought[] = "in_flagged_thought";  // a member of a joined stream

WireRequest Write(Prompt prompt) {
  const bool stream = prompt.needs.Has(Quirk::kStream);
  Ordered body = {{"model", prompt.model}, {"stream", stream}};
  if (stream) body["stream_options"]["include_usage"] = true;
  AddChatSampling(prompt.sampling, body);
  prompt.AddCacheOptions(body);
  AddToolChoice(prompt, body);
  if (!prompt.form.is_null()) body["response_format"] = std::move(prompt.form);
  if (!prompt.tools.empty()) body["tools"] = ChatTools(prompt);
  return {std::move(body), TakeChatMessages(prompt)};
}

// Content is a text or a list of parts. Parts with thoughts are omitted.
std::string ContentText(const Json& content) {
  std::string text = TextAt(content, {});
  for (const Json& part : ItemsAt(content, {})) text += ContentText(part);
  const std::string type = TextAt(content, {"type"});
  if (content.is_object() && (type.empty() || type == "text" || type == "output_text")) {
    text = ContentText(ValueAt(content, {"text"}));
  }
  return text;
}

// A text, or a list of parts as in OpenRouter's reasoning_details.
std::string ThoughtText(const Json& thoughts) {
  std::string text = TextAt(thoughts, {});
  for (const Json& part : ItemsAt(thoughts, {})) text += ThoughtText(part);
  for (const char* name : {"thinking", "summary", "text"}) {
    const Json* inner = MemberAt(thoughts, {name});
    if (inner != nullptr && text.empty()) text = ThoughtText(*inner);
  }
  return text;
}

// Mistral and Databricks send them as parts of the content.
std::string ContentThoughts(const Json& content) {
  std::string thoughts;
  for (const Json& part : ItemsAt(content, {})) {
    const std::string type = TextAt(part, {"type"});
    if (type == "thinking" || type == "reasoning") thoughts += ThoughtText(part);
  }
  return thoughts;
}

// The position of the first closing tag outside code and not between spaces, or the chunk's size.
size_t EndOfFlaggedThought(std::string_view chunk) {
  Quotations quotations(chunk);
  for (size_t at = chunk.find(kGoogleClosing); at != chunk.npos;
       at = chunk.find(kGoogleClosing, at + 1)) {
    const bool is_between_spaces = chunk.substr(0, at).ends_with(' ') &&
                                   chunk.substr(at + kGoogleClosing.size()).starts_with(' ');
    if (!is_between_spaces && !quotations.Contain(at)) return at;
  }
  return chunk.size();
}

// Google flags the chunks of a thought. Except in Vertex AI, it also puts tags around them, and the
// closing tag can begin the next chunk of the answer.
void JoinContent(const Json& delta, Json& joined) {
  const Json& content = ValueAt(delta, {"content"});
  std::string text = ContentText(content), thoughts = ContentThoughts(content);
  if (ValueAt(delta, {"extra_content", "google", "thought"}) == true) {
    if (text.starts_with(kGoogleOpening)) text.erase(0, kGoogleOpening.size());
    const size_t end = EndOfFlaggedThought(text);
    joined[kInFlaggedThought] = end == text.size();
    thoughts = text.substr(0, end);
    text.erase(0, end + kGoogleClosing.size());
  } else if (!text.empty() && ValueAt(joined, {kInFlaggedThought}) == true) {
    joined[kInFlaggedThought] = false;
    if (text.starts_with(kGoogleClosing)) text.erase(0, kGoogleClosing.size());
  }
  AppendToMember(joined, "content", text);
  if (!thoughts.empty()) AppendToMember(joined, "thinking", thoughts);
}

void JoinThoughts(const Json& delta, Json& joined) {
  for (const char* name : kThoughtFields) {
    const std::string more = ThoughtText(ValueAt(delta, {name}));
    if (!more.empty()) return AppendToMember(joined, name, more);
  }
}

const Json& FirstChoice(const Json& body) {
  const Json& choices = ItemsAt(body, {"choices"});
  return choices.empty() ? choices : choices.front();
}

bool IsStreamed(const Json& choice) {
  return choice.contains("delta") && MemberAt(choice, {"message"}) == nullptr;
}

void JoinChunk(Json chunk, Json& whole) {
  const Json& choice = FirstChoice(chunk);
  if (whole.empty() && !IsStreamed(choice)) return whole.swap(chunk);
  for (const char* name : {"model", "usage", "system_fingerprint", "service_tier"}) {
    if (const Json* value = MemberAt(chunk, {name})) whole[name] = *value;
  }
  for (const char* name : {"citations", "search_results"}) {
    if (!ItemsAt(chunk, {name}).empty()) whole[name] = chunk[name];
  }
  if (!choice.is_object()) return;
  // Counts from before a failure are not final.
  const std::string reason = TextAt(choice, {"finish_reason"});
  const bool fails = !reason.empty() && ReadEnding(reason) == Ending::kBroken;
  if (fails && MemberAt(chunk, {"usage"}) == nullptr) whole.erase("usage");
  const auto add = [&](const Json& part) {
    Json& joined = whole["choices"][0];
    for (const char* name : {"finish_reason", "native_finish_reason"}) {
      if (!TextAt(part, {name}).empty()) joined[name] = part[name];
    }
    JoinContent(ValueAt(part, {"delta"}), joined["delta"]);
    JoinThoughts(ValueAt(part, {"delta"}), joined["delta"]);
    if (const Json* more = MemberAt(part, {"delta", "refusal"})) {
      AppendToMember(joined["delta"], "refusal", ContentText(*more));
    }
    AppendCalls(ValueAt(part, {"delta", "tool_calls"}), joined["delta"]["tool_calls"]);
    for (const Json& annotation : ItemsAt(part, {"delta", "annotations"})) {
      joined["delta"]["annotations"].push_back(annotation);
    }
  };
  if (!IsStreamed(FirstChoice(whole))) {
    const Json first = FirstChoice(whole);
    whole["choices"] = Json::array({{{"delta", nullptr}, {"finish_reason", kOpenStream}}});
    add(first);
  }
  add(choice);
}

void OnDone(Json& whole) {
  if (TextAt(FirstChoice(whole), {"finish_reason"}) == kOpenStream &&
      CountAt(whole, {"usage", "completion_tokens"}) > 0u) {
    whole["choices"][0]["finish_reason"] = kClosedStream;
  }
}

std::optional<RawReply> Read(const Json& body) {
  const Json& choice = FirstChoice(body);
  if (!choice.is_object()) return std::nullopt;
  const Json& message = ValueAt(choice, {IsStreamed(choice) ? "delta" : "message"});
  RawReply reply{ContentText(ValueAt(message, {"content"})), ReadChatCalls(message)};
  reply.reason = TextAt(choice, {"finish_reason"}) + TextAt(choice, {"finish_reason", "type"});
  reply.ending = ReadEnding(reply.reason);
  // OpenRouter also reports "tool_calls" for a call that the token limit has cut.
  if (ReadEnding(TextAt(choice, {"native_finish_reason"})) == Ending::kCut)
    reply.ending = Ending::kCut;
  reply.refusal = TextAt(message, {"refusal"});
  for (const char* name : kThoughtFields) {
    if (IsBlank(reply.thoughts)) reply.thoughts = ThoughtText(ValueAt(message, {name}));
  }
  reply.thoughts += ContentThoughts(ValueAt(message, {"content"}));
  reply.has_thoughts = !IsBlank(reply.thoughts);
  // Gateways send the same sources in several of these lists.
  for (const Json* list : {&ValueAt(body, {"citations"}), &ValueAt(message, {"annotations"}),
                           &ValueAt(body, {"search_results"})}) {
    if (reply.citations.empty()) ReadCitations(*list, reply.text, reply.citations);
  }
  return reply;
}

TokenCounts CountTokens(const Json& body) {
  const Json& usage = ValueAt(body, {"usage"});
  const auto count = [&](JsonPath path) { return CountAt(usage, path).value_or(0); };
  TokenCounts tokens{CountAt(usage, {"prompt_tokens"}), CountAt(usage, {"completion_tokens"})};
  tokens.cached =
      std::max({count({"prompt_tokens_details", "cached_tokens"}), count({"cached_tokens"}),
                count({"prompt_cache_hit_tokens"}), count({"cache_read_input_tokens"})});
  tokens.cache_written = std::max(count({"prompt_tokens_details", "cache_write_tokens"}),
                                  count({"cache_creation_input_tokens"}));
  // A call can read the tokens that it has just written, so the two counts can overlap.
  if (tokens.cache_written == tokens.cached) tokens.cache_written = 0;
  if (tokens.prompt) {
    // Some servers count the cache beside the prompt, and thoughts beside the completion.
    const uint64_t of_cache = tokens.cached + tokens.cache_written;
    const uint64_t written = tokens.completion.value_or(0), total = count({"total_tokens"});
    const uint64_t thoughts = count({"completion_tokens_details", "reasoning_tokens"});
    if ((total == 0 ? of_cache : std::max(tokens.cached, tokens.cache_written)) > *tokens.prompt ||
        (total == *tokens.prompt + of_cache + written && thoughts != of_cache)) {
      *tokens.prompt += of_cache;
    }
    if (total > *tokens.prompt + written) {
      tokens.completion = total - *tokens.prompt;
    } else if (total == 0 && thoughts > written) {
      tokens.completion = written + thoughts;
    }
  }
  tokens.tier = TextAt(body, {"service_tier"});
  tokens.cuts_silently = TextAt(body, {"system_fingerprint"}) == "fp_ollama";
  return tokens;
}

}  // namespace

const WireFormat& Format() {
  static const auto* const format = new WireFormat{
      .name = "openai",
      .route = {"/chat/completions"},
      .models_route = {"/models"},
      .needs = {{Quirk::kNoToolImages, Quirk::kNoPhase}},
      .write = Write,
      .join = JoinChunk,
      .read = Read,
      .count = CountTokens,
      .on_done = OnDone,
  };
  return *format;
}

}  // namespace decentd::llm::openai
