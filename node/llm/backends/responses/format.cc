#include "node/llm/backends/responses/format.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "node/base/json/members.h"
#include "node/llm/backends/chat_json.h"
#include "node/questions/asking/picture_tokens.h"

namespace decentd::llm::responses {
namespace {

using Json = nlohmann::json;
using Ordered = nlohmann::ordered_json;

constexpr uint32_t kMinOutputTokens = 16;
// Members of a joined stream. The first two belong to a message that is not yet finished.
constexpr char kOpenText[] = "open_text", kOpenPhase[] = "open_phase";
constexpr char kStreamedThoughts[] = "streamed_thoughts";

// Joins the messages of a response.
struct ResponseTexts {
  std::string answer{}, all{};
  bool has_commentary = false, after_commentary = false;
  bool after_item = false;  // such as a search, between two messages

  void Add(const std::string& phase, const std::string& text) {
    if (text.empty()) return;
    const bool is_commentary = phase == "commentary";
    const auto append = [&](std::string& to, bool as_paragraph) {
      if (as_paragraph) return AppendParagraph(to, text);
      to += text;
    };
    append(all, after_item || is_commentary || after_commentary);
    if (!is_commentary) append(answer, after_item || after_commentary);
    after_item = false;
    after_commentary = is_commentary;
    has_commentary |= is_commentary;
  }
};

Ordered TakeContent(const Prompt& prompt, PromptTurn& turn) {
  if (turn.is_plain() || turn.role == "assistant") return turn.TakeText();
  Ordered parts;
  for (PromptBlock& block : turn.blocks) {
    if (block.image == nullptr && block.text.empty()) continue;
    Ordered part = {{"type", block.image != nullptr ? "input_image" : "input_text"}};
    if (block.cache_mark) prompt.MarkBlock(CacheMarks::kBreakpoints, part);
    if (block.image != nullptr) {
      part["detail"] = NeedsHighDetail(block.image->bytes) ? "high" : "auto";
      part["image_url"] = DataUrlOf(*block.image);
    } else {
      part["text"] = std::move(block.text);
    }
    parts.push_back(std::move(part));
  }
  if (parts.empty()) return "";
  return parts;
}

Ordered TakeInput(Prompt& prompt) {
  Ordered input = Ordered::array();
  for (PromptTurn& turn : prompt.turns) {
    Ordered content = TakeContent(prompt, turn);
    if (turn.role == "tool") {
      input.push_back({{"type", "function_call_output"},
                       {"call_id", turn.result_of.id},
                       {"output", std::move(content)}});
    } else if (content != "" || turn.calls.empty()) {
      input.push_back({{"type", "message"}, {"role", turn.role}, {"content", std::move(content)}});
      if (!turn.phase.empty()) input.back()["phase"] = turn.phase;
    }
    for (ToolCall& call : turn.calls) {
      input.push_back({{"type", "function_call"},
                       {"call_id", call.id},
                       {"name", call.name},
                       {"arguments", std::move(call.arguments)}});
    }
  }
  return input;
}

WireRequest Write(Prompt prompt) {
  const Sampling& sampling = prompt.sampling;
  Ordered body = {
      {"model", prompt.model}, {"stream", prompt.needs.Has(Quirk::kStream)}, {"store", false}};
  if (sampling.max_tokens)
    body["max_output_tokens"] = std::max(*sampling.max_tokens, kMinOutputTokens);
  SetIfPresent(body, "temperature", sampling.temperature);
  SetIfPresent(body, "top_p", sampling.top_p);
  if (!sampling.reasoning_effort.empty()) body["reasoning"]["effort"] = sampling.reasoning_effort;
  if (!sampling.cache_key.empty()) body["prompt_cache_key"] = sampling.cache_key;
  prompt.AddCacheOptions(body);
  if (const Ordered& schema = ValueAt(prompt.form, {"json_schema"}); schema.contains("schema")) {
    body["text"]["format"] = {{"type", "json_schema"}, {"name", "answer"}, {"strict", false}};
    body["text"]["format"].update(schema);
  } else if (!prompt.form.is_null()) {
    body["text"]["format"]["type"] = "json_object";
  }
  AddToolChoice(prompt, body);
  for (const PromptTool& tool : prompt.tools) {
    // Without this member, the server makes all arguments required.
    body["tools"].push_back({{"type", "function"}, {"strict", false}});
    body["tools"].back().update(tool.ToJson("parameters"));
  }
  return {std::move(body), TakeInput(prompt)};
}

// The specification Open Responses has a name of its own for this event.
bool IsThoughtDelta(const std::string& type) {
  return type == "response.reasoning.delta" ||
         (type.starts_with("response.reasoning") && type.ends_with("text.delta"));
}

void BeginThoughtParagraph(Json& whole) {
  if (!TextAt(whole, {kStreamedThoughts}).ends_with("\n\n")) {
    AppendToMember(whole, kStreamedThoughts, "\n\n");
  }
}

// The last event of a stream should repeat the whole response, but some servers omit its output.
void JoinChunk(Json chunk, Json& whole) {
  const std::string type = TextAt(chunk, {"type"});
  if (chunk.contains("output_index") || type.starts_with("response.output_")) {
    whole[kOutputBegun] = true;
  }
  if (type == "error") {
    whole["error"] = std::move(chunk);
  } else if (ValueAt(chunk, {"response"}).is_object()) {
    Json streamed = std::exchange(whole, std::move(chunk["response"]));
    if (type == "response.failed" && ValueAt(whole, {"error"}).is_null()) {
      whole["error"] = {{"message", "the response has failed"}};
    }
    if (streamed.contains(kStreamedThoughts)) {
      whole[kStreamedThoughts] = std::move(streamed[kStreamedThoughts]);
    }
    if (!ItemsAt(whole, {"output"}).empty()) return;
    for (const char* name : {"output", kOpenText, kOpenPhase, kOutputBegun}) {
      if (streamed.contains(name)) whole[name] = std::move(streamed[name]);
    }
  } else if (type == "response.output_text.delta") {
    AppendToMember(whole, kOpenText, TextAt(chunk, {"delta"}));
  } else if (IsThoughtDelta(type)) {
    AppendToMember(whole, kStreamedThoughts, TextAt(chunk, {"delta"}));
  } else if (type == "response.reasoning_summary_part.added") {
    BeginThoughtParagraph(whole);
  } else if (type == "response.output_item.added") {
    whole[kOpenPhase] = TextAt(chunk, {"item", "phase"});
    if (TextAt(chunk, {"item", "type"}) == "reasoning") BeginThoughtParagraph(whole);
  } else if (type == "response.output_item.done") {
    whole.emplace("status", "in_progress");
    if (!whole["output"].is_array()) whole["output"] = Json::array();
    whole["output"].push_back(ValueAt(chunk, {"item"}));
    if (!ItemsAt(chunk, {"item", "content"}).empty()) whole.erase(kOpenText);
  } else if (whole.empty() && !type.starts_with("response.")) {
    whole = std::move(chunk);
  }
}

std::optional<RawReply> Read(const Json& body) {
  if (!ValueAt(body, {"output"}).is_array()) return std::nullopt;
  RawReply reply;
  ResponseTexts texts;
  for (const Json& item : body["output"]) {
    const std::string type = TextAt(item, {"type"});
    reply.has_thoughts |= type == "reasoning";
    if (type == "function_call")
      reply.calls.push_back({"", TextAt(item, {"name"}), TextAt(item, {"arguments"})});
    // Perplexity's marks, such as "[1]", name the ids of these results.
    if (type == "search_results") ReadCitations(ValueAt(item, {"results"}), "", reply.citations);
    texts.after_item |= type != "message";
    if (type != "message") continue;
    std::string text;
    for (const Json& part : ItemsAt(item, {"content"})) {
      text += TextAt(part, {"text"});
      reply.refusal += TextAt(part, {"refusal"});
      ReadCitations(ValueAt(part, {"annotations"}), TextAt(part, {"text"}), reply.citations);
    }
    texts.Add(TextAt(item, {"phase"}), text);
  }
  if (reply.citations.empty()) ReadCitations(ValueAt(body, {"citations"}), "", reply.citations);
  texts.Add(TextAt(body, {kOpenPhase}), TextAt(body, {kOpenText}));
  if (texts.has_commentary && reply.refusal.empty()) reply.with_commentary = std::move(texts.all);
  reply.text = texts.answer.empty() ? reply.with_commentary : std::move(texts.answer);
  reply.thoughts = TextAt(body, {kStreamedThoughts});
  reply.reason = TextAt(body, {"incomplete_details", "reason"});
  if (reply.reason.empty()) reply.reason = TextAt(body, {"status"});
  reply.ending = ReadEnding(reply.reason);
  return reply;
}

TokenCounts CountTokens(const Json& body) {
  const Json& usage = ValueAt(body, {"usage"});
  TokenCounts tokens{CountAt(usage, {"input_tokens"}), CountAt(usage, {"output_tokens"}),
                     CountAt(usage, {"input_tokens_details", "cached_tokens"}).value_or(0),
                     CountAt(usage, {"input_tokens_details", "cache_write_tokens"}).value_or(0)};
  tokens.cache_written_long =
      CountAt(usage, {"input_tokens_details", "cache_write_tokens_details", "ttl_12h_tokens"});
  tokens.tier = TextAt(body, {"service_tier"});
  // Some servers count thoughts only in the total.
  const uint64_t total = CountAt(usage, {"total_tokens"}).value_or(0);
  if (tokens.prompt && total > *tokens.prompt + tokens.completion.value_or(0))
    tokens.completion = total - *tokens.prompt;
  return tokens;
}

}  // namespace

const WireFormat& Format() {
  static const auto* const format = new WireFormat{
      .name = "responses",
      .route = {"/responses"},
      .models_route = {"/models"},
      .conversation_name = "input",
      .write = Write,
      .join = JoinChunk,
      .read = Read,
      .count = CountTokens,
  };
  return *format;
}

}  // namespace decentd::llm::responses
