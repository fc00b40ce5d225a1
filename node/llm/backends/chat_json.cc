#include "node/llm/backends/chat_json.h"

#include <algorithm>
#include <string>
#include <utility>

#include "node/base/json/members.h"
#include "node/base/json/reader.h"
#include "node/core/limits.h"
#include "node/llm/backends/wire_format.h"
#include "node/questions/asking/picture_tokens.h"

namespace decentd::llm {
namespace {

using Json = nlohmann::json;
using Ordered = nlohmann::ordered_json;

Ordered TakeChatContent(PromptTurn& turn, const Prompt& prompt) {
  if (turn.is_plain()) return turn.TakeText();
  Ordered parts;
  for (PromptBlock& block : turn.blocks) {
    if (block.image == nullptr && block.text.empty()) continue;
    Ordered part = {{"type", block.image != nullptr ? "image_url" : "text"}};
    if (block.cache_mark) prompt.MarkBlock(prompt.cache.rule.marks, part);
    if (block.image != nullptr) {
      part["image_url"]["url"] = DataUrlOf(*block.image);
      if (NeedsHighDetail(block.image->bytes)) part["image_url"]["detail"] = "high";
    } else {
      part["text"] = std::move(block.text);
    }
    parts.push_back(std::move(part));
  }
  if (parts.empty()) return "";
  return parts;
}

bool IsWholeArguments(const std::string& text) {
  return Trim(text).ends_with('}') && CheckJson(text).ok();
}

// Some servers give each call the index 0, and name the tool only once. Others send "{}" before the
// real arguments.
bool BeginsSecondCall(const std::string& more, const Json& call) {
  if (!Trim(more).starts_with('{')) return false;
  const std::string arguments = TextAt(call, {"function", "arguments"});
  return Trim(arguments) != "{}" && IsWholeArguments(arguments);
}

bool ContinuesCall(const Json& part, const Json& name, const Json& call) {
  const auto same = [&](const char* member) {
    return ValueAt(part, {member}) == ValueAt(call, {member});
  };
  if (name.is_null() || name == "") return MemberAt(part, {"index"}) == nullptr || same("index");
  const Json& arguments = ValueAt(call, {"function", "arguments"});
  if (MemberAt(part, {"id"}) == nullptr || !same("id") || !arguments.is_string() ||
      ValueAt(call, {"function", "name"}) != name) {
    return false;
  }
  return !IsWholeArguments(arguments.get_ref<const std::string&>());
}

}  // namespace

Ordered TakeChatMessages(Prompt& prompt) {
  const Requirements& needs = prompt.needs;
  Ordered messages = Ordered::array();
  for (PromptTurn& turn : prompt.turns) {
    Ordered message = {{"role", turn.role}};
    if (turn.role == "tool") message["tool_call_id"] = turn.result_of.id;
    // The thoughts of the winning member are not part of the conversation.
    if (turn.role == "assistant" && needs.Has(Quirk::kReasoningField))
      message["reasoning_content"] = " ";
    Ordered content = TakeChatContent(turn, prompt);
    // Some servers reject an empty text.
    if (content == "" && !turn.calls.empty() && !needs.Has(Quirk::kTextBesideCalls))
      content = nullptr;
    message["content"] = std::move(content);
    for (ToolCall& call : turn.calls) {
      Ordered json = {{"id", call.id}, {"type", "function"}};
      if (needs.Has(Quirk::kThoughtSignature)) {
        json["extra_content"]["google"]["thought_signature"] = "skip_thought_signature_validator";
      }
      // Servers parse the arguments for their templates.
      if (!needs.Has(Quirk::kVerbatim) && !CheckJson(call.arguments).ok())
        call.arguments = ArgumentsObject(call).dump();
      json["function"] = {{"name", call.name}, {"arguments", std::move(call.arguments)}};
      message["tool_calls"].push_back(std::move(json));
    }
    messages.push_back(std::move(message));
  }
  return messages;
}

Ordered ChatTools(const Prompt& prompt) {
  Ordered tools;
  for (const PromptTool& tool : prompt.tools) {
    tools.push_back({{"type", "function"}, {"function", tool.ToJson("parameters")}});
  }
  return tools;
}

void AddToolChoice(const Prompt& prompt, Ordered& body) {
  if (prompt.tools.empty()) return;
  if (prompt.use == ToolUse::kNone) body["tool_choice"] = "none";
  if (prompt.use == ToolUse::kRequired) body["tool_choice"] = "required";
  if (prompt.one_call) body["parallel_tool_calls"] = false;
}

void AddChatSampling(const Sampling& sampling, Ordered& body) {
  SetIfPresent(body, "max_tokens", sampling.max_tokens);
  SetIfPresent(body, "temperature", sampling.temperature);
  SetIfPresent(body, "top_p", sampling.top_p);
  SetIfPresent(body, "seed", sampling.seed);
  if (!sampling.stop.empty()) body["stop"] = sampling.stop;
  if (!sampling.reasoning_effort.empty()) body["reasoning_effort"] = sampling.reasoning_effort;
  if (!sampling.cache_key.empty()) body["prompt_cache_key"] = sampling.cache_key;
}

void AppendCalls(const Json& parts, Json& calls) {
  for (const Json& part : ItemsAt(parts, {})) {
    const Json& function = MemberAt(part, {"function"}) != nullptr ? part["function"] : part;
    Json name = ValueAt(function, {"name"});
    const Json& arguments = ValueAt(function, {"arguments"});
    const std::string more =
        arguments.is_null() || arguments.is_string() ? TextAt(arguments, {}) : arguments.dump();
    // The parts of parallel calls can alternate.
    size_t at = calls.size();
    const size_t reach = TextAt(name, {}).empty() ? limits::kMaxToolCalls : 1;
    for (size_t back = std::min(reach, calls.size()); back > 0; --back) {
      if (ContinuesCall(part, name, calls[calls.size() - back])) at = calls.size() - back;
    }
    if (at < calls.size() && BeginsSecondCall(more, calls[at])) {
      // A server that repeats a whole call must not make the client run it twice.
      const std::string id = TextAt(part, {"id"});
      const bool same_id = id.empty() || id == TextAt(calls[at], {"id"});
      if (same_id && more == TextAt(calls[at], {"function", "arguments"})) continue;
      name = calls[at]["function"]["name"];
      at = calls.size();
    }
    if (at == calls.size()) {
      calls.push_back({{"index", ValueAt(part, {"index"})},
                       {"id", ValueAt(part, {"id"})},
                       {"function", {{"name", name}, {"arguments", ""}}}});
    }
    AppendToMember(calls[at]["function"], "arguments", more);
  }
}

std::vector<ToolCall> ReadChatCalls(const Json& message) {
  Json joined;
  AppendCalls(ValueAt(message, {"tool_calls"}), joined);
  if (joined.empty()) AppendCalls(Json::array({ValueAt(message, {"function_call"})}), joined);
  std::vector<ToolCall> calls;
  for (const Json& call : joined) {
    std::string name = TextAt(call, {"function", "name"});
    if (!name.empty())
      calls.push_back({"", std::move(name), TextAt(call, {"function", "arguments"})});
  }
  return calls;
}

}  // namespace decentd::llm
