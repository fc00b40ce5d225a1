#include "node/llm/backends/anthropic/format.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "node/base/json/members.h"
#include "node/base/text/text.h"

namespace decentd::llm::anthropic {
namespace {

using Json = nlohmann::json;
using Ordered = nlohmann::ordered_json;

// The format requires a limit. This one leaves room for long thoughts.
constexpr uint32_t kDefaultMaxTokens = 64'000;

void MarkLast(const Prompt& prompt, Ordered& blocks) {
  if (!blocks.empty()) prompt.MarkBlock(CacheMarks::kControl, blocks.back());
}

// The server rejects blank texts, and marks inside a result.
Ordered TakeBlocks(const Prompt& prompt, PromptTurn& turn) {
  if (turn.is_plain()) turn.blocks[0].text = turn.TakeText();
  Ordered blocks = Ordered::array();
  for (PromptBlock& block : turn.blocks) {
    if (const Image* image = block.image) {
      blocks.push_back(
          {{"type", "image"},
           {"source",
            {{"type", "base64"}, {"media_type", image->media_type}, {"data", Base64Of(*image)}}}});
    } else if (!IsBlank(block.text)) {
      blocks.push_back({{"type", "text"}, {"text", std::move(block.text)}});
    }
    if (block.cache_mark && turn.role != "tool" && turn.calls.empty()) MarkLast(prompt, blocks);
  }
  for (const ToolCall& call : turn.calls) {
    blocks.push_back({{"type", "tool_use"},
                      {"id", call.id},
                      {"name", call.name},
                      {"input", ArgumentsObject(call)}});
  }
  if (turn.role == "tool") {
    Ordered result = {{"type", "tool_result"}, {"tool_use_id", turn.result_of.id}};
    if (!blocks.empty()) result["content"] = std::move(blocks);
    blocks = Ordered::array({std::move(result)});
  }
  if (turn.blocks.back().cache_mark) MarkLast(prompt, blocks);
  return blocks;
}

Ordered TakeMessages(Prompt& prompt, Ordered& body) {
  if (!prompt.turns.empty() && prompt.turns.back().role == "assistant") {
    std::string& prefill = prompt.turns.back().blocks.back().text;
    prefill.erase(prefill.find_last_not_of(" \t\r\n") + 1);  // the server rejects white space here
  }
  Ordered messages = Ordered::array();
  for (PromptTurn& turn : prompt.turns) {
    const std::string role = turn.role == "tool" ? "user" : turn.role;
    if (role != "system" && (messages.empty() || messages.back()["role"] != role)) {
      messages.push_back({{"role", role}, {"content", Ordered::array()}});
    }
    for (Ordered& block : TakeBlocks(prompt, turn)) {
      (role == "system" ? body["system"] : messages.back()["content"]).push_back(std::move(block));
    }
  }
  for (Ordered& message : messages) {
    auto& blocks = message["content"].get_ref<Ordered::array_t&>();
    if (blocks.empty()) blocks.push_back({{"type", "text"}, {"text", "(empty)"}});
    std::stable_partition(blocks.begin(), blocks.end(),
                          [](const Ordered& block) { return block["type"] == "tool_result"; });
  }
  return messages;
}

void AddTools(const Prompt& prompt, Ordered& body) {
  if (prompt.tools.empty()) return;
  if (prompt.use == ToolUse::kNone) {
    body["tool_choice"]["type"] = "none";
  } else if (prompt.use == ToolUse::kRequired || prompt.one_call) {
    body["tool_choice"] = {{"type", prompt.use == ToolUse::kRequired ? "any" : "auto"},
                           {"disable_parallel_tool_use", prompt.one_call}};
  }
  for (const PromptTool& tool : prompt.tools) body["tools"].push_back(tool.ToJson("input_schema"));
}

WireRequest Write(Prompt prompt) {
  const Sampling& sampling = prompt.sampling;
  const uint64_t usual_limit =
      std::min<uint64_t>(kDefaultMaxTokens, prompt.needs.max_tokens.value_or(kDefaultMaxTokens));
  Ordered body = {{"model", prompt.model},
                  {"stream", prompt.needs.Has(Quirk::kStream)},
                  {"max_tokens", usual_limit}};
  SetIfPresent(body, "max_tokens", sampling.max_tokens);
  // Models accept at most one of the two.
  if (sampling.temperature) {
    body["temperature"] = std::min(*sampling.temperature, 1.0);
  } else {
    SetIfPresent(body, "top_p", sampling.top_p);
  }
  for (const std::string& stop : sampling.stop) {
    if (!IsBlank(stop)) body["stop_sequences"].push_back(stop);
  }
  if (!sampling.reasoning_effort.empty())
    body["output_config"]["effort"] = sampling.reasoning_effort;
  if (const Ordered* schema = MemberAt(prompt.form, {"json_schema", "schema"})) {
    body["output_config"]["format"] = {{"type", "json_schema"}, {"schema", *schema}};
  }
  AddTools(prompt, body);
  Ordered messages = TakeMessages(prompt, body);
  return {std::move(body), std::move(messages)};
}

void JoinChunk(Json chunk, Json& whole) {
  const std::string type = TextAt(chunk, {"type"});
  if (type == "message_start" && ValueAt(chunk, {"message"}).is_object()) {
    whole = std::move(chunk["message"]);
  } else if (type == "content_block_start" && whole["content"].is_array()) {
    whole["content"].push_back(ValueAt(chunk, {"content_block"}));
    if (TextAt(chunk, {"content_block", "type"}) == "server_tool_use") whole[kOutputBegun] = true;
  } else if (type == "content_block_delta") {
    const uint64_t index = CountAt(chunk, {"index"}).value_or(0);
    if (index >= ItemsAt(whole, {"content"}).size()) return;
    for (const char* name : {"text", "partial_json", "thinking"}) {
      AppendToMember(whole["content"][index], name, TextAt(chunk, {"delta", name}));
    }
    if (const Json* citation = MemberAt(chunk, {"delta", "citation"})) {
      Json& citations = whole["content"][index]["citations"];
      if (!citations.is_array()) citations = Json::array();
      citations.push_back(*citation);
    }
  } else if (type == "message_delta") {
    if (whole["stop_reason"].is_null() && CountAt(chunk, {"usage", "output_tokens"}) > 0u)
      whole["stop_reason"] = kOpenStream;
    for (const char* name : {"stop_reason", "stop_details"}) {
      if (const Json* value = MemberAt(chunk, {"delta", name})) whole[name] = *value;
    }
    if (!whole["usage"].is_object()) whole["usage"] = Json::object();
    // The count from the start of a failed stream is not final.
    const std::string reason = TextAt(chunk, {"delta", "stop_reason"});
    if (ReadEnding(reason) == Ending::kBroken) whole["usage"].erase("output_tokens");
    for (const auto& count : ValueAt(chunk, {"usage"}).items()) {
      if (!count.value().is_null()) whole["usage"][count.key()] = count.value();
    }
  } else if (type == "message_stop" && TextAt(whole, {"stop_reason"}) == kOpenStream) {
    whole["stop_reason"] = kClosedStream;
  } else if (whole.empty()) {
    whole = std::move(chunk);
  }
}

std::optional<RawReply> Read(const Json& body) {
  if (!ValueAt(body, {"content"}).is_array()) return std::nullopt;
  RawReply reply;
  std::string paragraph;  // citations divide it into blocks, and any other block ends it
  for (const Json& block : body["content"]) {
    const std::string type = TextAt(block, {"type"});
    reply.has_thoughts |= type.ends_with("thinking");
    if (type == "thinking") AppendParagraph(reply.thoughts, TextAt(block, {"thinking"}));
    if (type == "text") {
      paragraph += TextAt(block, {"text"});
    } else {
      AppendParagraph(reply.text, std::exchange(paragraph, ""));
    }
    ReadCitations(ValueAt(block, {"citations"}), "", reply.citations);
    if (type != "tool_use") continue;
    const std::string streamed = TextAt(block, {"partial_json"});
    reply.calls.push_back(
        {"", TextAt(block, {"name"}), streamed.empty() ? TextAt(block, {"input"}) : streamed});
  }
  AppendParagraph(reply.text, paragraph);
  reply.reason = TextAt(body, {"stop_reason"});
  reply.ending = reply.reason.empty() ? Ending::kBroken : ReadEnding(reply.reason);
  reply.refusal = TextAt(body, {"stop_details", "explanation"});
  // The server closes the arguments of a call that the token limit cut, so they look complete.
  if (reply.ending == Ending::kCut && !reply.calls.empty()) reply.calls.back().arguments = "{";
  return reply;
}

TokenCounts CountTokens(const Json& body) {
  const Json& usage = ValueAt(body, {"usage"});
  TokenCounts tokens{CountAt(usage, {"input_tokens"}), CountAt(usage, {"output_tokens"}),
                     CountAt(usage, {"cache_read_input_tokens"}).value_or(0),
                     CountAt(usage, {"cache_creation_input_tokens"}).value_or(0)};
  tokens.cache_written_long = CountAt(usage, {"cache_creation", "ephemeral_1h_input_tokens"});
  if (tokens.prompt) *tokens.prompt += tokens.cached + tokens.cache_written;
  return tokens;
}

}  // namespace

const WireFormat& Format() {
  static const auto* const format = new WireFormat{
      .name = "anthropic",
      .route = {"/v1/messages", true},
      .models_route = {"/v1/models", true},
      .key_header = "x-api-key: ",
      .other_header = "anthropic-version: 2023-06-01",
      .arguments_name = "input",
      .needs = {.quirks = {Quirk::kSystemFirst, Quirk::kObjectToolSchemas, Quirk::kNoSchemaBounds,
                           Quirk::kClosedSchemas, Quirk::kCompiledSchemas, Quirk::kNoPhase},
                .efforts = {"low", "medium", "high", "xhigh", "max"},
                .cache = CacheRule{CacheMarks::kControl}},
      .write = Write,
      .join = JoinChunk,
      .read = Read,
      .count = CountTokens,
  };
  return *format;
}

}  // namespace decentd::llm::anthropic
