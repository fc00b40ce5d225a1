#include "node/llm/backends/ollama/format.h"

#include <optional>
#include <string>
#include <utility>

#include "node/base/json/members.h"
#include "node/base/text/text.h"
#include "node/llm/backends/chat_json.h"

namespace decentd::llm::ollama {
namespace {

using Json = nlohmann::json;
using Ordered = nlohmann::ordered_json;

Ordered TakeMessages(Prompt& prompt) {
  Ordered messages = Ordered::array();
  for (PromptTurn& turn : prompt.turns) {
    Ordered message = {{"role", turn.role}};
    if (turn.role == "tool") {
      message["tool_name"] = turn.result_of.name;
      message["tool_call_id"] = turn.result_of.id;
    }
    message["content"] = turn.TakeText();
    for (const PromptBlock& block : turn.blocks) {
      if (block.image != nullptr) message["images"].push_back(Base64Of(*block.image));
    }
    for (const ToolCall& call : turn.calls) {
      message["tool_calls"].push_back(
          {{"id", call.id},
           {"function", {{"name", call.name}, {"arguments", ArgumentsObject(call)}}}});
    }
    messages.push_back(std::move(message));
  }
  return messages;
}

WireRequest Write(Prompt prompt) {
  const Sampling& sampling = prompt.sampling;
  // By default, the server drops old messages and tokens without an error.
  Ordered body = {{"model", prompt.model},
                  {"stream", prompt.needs.Has(Quirk::kStream)},
                  {"truncate", false},
                  {"shift", false}};
  Ordered options = {{"num_ctx", prompt.needs.context_tokens}};
  SetIfPresent(options, "num_predict", sampling.max_tokens);
  SetIfPresent(options, "temperature", sampling.temperature);
  SetIfPresent(options, "top_p", sampling.top_p);
  SetIfPresent(options, "seed", sampling.seed);
  if (!sampling.stop.empty()) options["stop"] = sampling.stop;
  body["options"] = std::move(options);
  if (const std::string& effort = sampling.reasoning_effort; !effort.empty()) {
    body["think"] = effort == "none" ? Ordered(false) : Ordered(effort);
  }
  if (!prompt.form.is_null()) {
    const Ordered& schema = ValueAt(prompt.form, {"json_schema", "schema"});
    body["format"] = schema.is_object() ? schema : Ordered("json");
  }
  if (!prompt.tools.empty() && prompt.use != ToolUse::kNone) body["tools"] = ChatTools(prompt);
  return {std::move(body), TakeMessages(prompt)};
}

// The last chunk has the counts and the reason.
void JoinChunk(Json chunk, Json& whole) {
  if (const Json* more = MemberAt(chunk, {"message"}); more != nullptr && more->is_object()) {
    Json& message = whole["message"];
    for (const char* name : {"content", "thinking"})
      AppendToMember(message, name, TextAt(*more, {name}));
    for (const Json& call : ItemsAt(*more, {"tool_calls"})) message["tool_calls"].push_back(call);
  }
  if (whole.contains("message")) chunk.erase("message");
  whole.update(chunk);
}

std::optional<RawReply> Read(const Json& body) {
  const Json& message = ValueAt(body, {"message"});
  if (!message.is_object()) return std::nullopt;
  RawReply reply{TextAt(message, {"content"}), ReadChatCalls(message)};
  reply.reason = TextAt(body, {"done_reason"});
  reply.ending = ValueAt(body, {"done"}) == true ? ReadEnding(reply.reason) : Ending::kBroken;
  reply.thoughts = TextAt(message, {"thinking"});
  reply.has_thoughts = !IsBlank(reply.thoughts);
  return reply;
}

TokenCounts CountTokens(const Json& body) {
  // Old versions ignore `truncate`.
  return {.prompt = CountAt(body, {"prompt_eval_count"}),
          .completion = CountAt(body, {"eval_count"}),
          .cuts_silently = true};
}

Requirements ReadAbilities(const Json& body) {
  const Json& abilities = ItemsAt(body, {"capabilities"});
  if (abilities.empty()) return {};
  Requirements needs{{Quirk::kNoTools, Quirk::kNoImages, Quirk::kNoEffort}};
  for (const Json& ability : abilities) {
    if (ability == "tools") needs.quirks.erase(Quirk::kNoTools);
    if (ability == "vision") needs.quirks.erase(Quirk::kNoImages);
    if (ability == "thinking") needs.quirks.erase(Quirk::kNoEffort);
  }
  return needs;
}

}  // namespace

const WireFormat& Format() {
  static const auto* const format = new WireFormat{
      .name = "ollama",
      .route = {"/api/chat", true},
      .models_route = {"/v1/models", true},
      .needs = {.quirks = {Quirk::kSetsContext, Quirk::kOwnSystemPrompt, Quirk::kNoForcedCall,
                           Quirk::kPlainToolSchemas, Quirk::kBareToolSchemas, Quirk::kNoToolImages,
                           Quirk::kDescribedForm, Quirk::kNoFormWithTools, Quirk::kNoPhase},
                .efforts = {"none", "low", "medium", "high"}},
      .write = Write,
      .join = JoinChunk,
      .read = Read,
      .count = CountTokens,
      .abilities_route = {"/api/show", true},
      .read_abilities = ReadAbilities,
  };
  return *format;
}

}  // namespace decentd::llm::ollama
