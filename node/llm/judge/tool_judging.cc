#include "node/llm/judge/tool_judging.h"

#include <map>
#include <string_view>

#include "node/base/json/json_text.h"
#include "node/base/text/text.h"

namespace decentd::llm {
namespace {

std::string DescribeCalls(const std::vector<ToolCall>& calls) {
  std::string text;
  for (const ToolCall& call : calls) {
    // Escapes could hide what the call does.
    Append(text, "\n- ", call.name, " ",
           IsUniqueObject(call.arguments) ? PlainJson(call.arguments) : call.arguments);
    if (!call.id.empty()) Append(text, " [id: ", call.id, "]");
  }
  return text;
}

}  // namespace

std::string DescribeTools(const ToolOffer& offer) {
  if (offer.tools.empty()) return "";
  // The text is the same for each order and choice of the tools, so that caches can keep it.
  std::map<std::string_view, const Tool*> by_name;
  for (const auto* list : {&offer.tools, &offer.other_tools}) {
    for (const Tool& tool : *list) by_name[tool.name] = &tool;
  }
  std::string text = "[tools that an answer may call]";
  for (const auto& [name, tool] : by_name) {
    Append(text, "\n- ", name, ": ", tool->description);
    if (!tool->parameters.empty()) Append(text, "\n  Parameters: ", tool->parameters);
  }
  return text;
}

std::string DescribeToolUse(const ToolOffer& offer) {
  if (offer.tools.empty()) return "";
  std::string text;
  if (offer.use == ToolUse::kNone) text += "\n[this time, an answer must not call a tool]";
  if (!offer.other_tools.empty()) {
    text += "\n[this time, an answer may call only:";
    for (const Tool& tool : offer.tools) Append(text, " ", tool.name);
    text += "]";
  }
  if (offer.use == ToolUse::kRequired) text += "\n[an answer must call a tool]";
  if (offer.one_call) text += "\n[an answer may contain at most one call]";
  return std::string(Trim(text));
}

std::string DescribeAnswer(const ToolOffer& offer, const CandidateAnswer& answer) {
  if (offer.tools.empty()) return answer.text;
  if (answer.tool_calls.empty())
    return Concat("[This answer calls no tool. Its text:]\n", answer.text);
  std::string text = Concat("[This answer calls:]", DescribeCalls(answer.tool_calls));
  if (!IsBlank(answer.text)) Append(text, "\n[Its text:]\n", answer.text);
  return text;
}

std::string DescribeMessage(const ChatMessage& message, const std::string& text) {
  if (!message.tool_call_id.empty()) {
    return Concat("[result of the call with id: ", message.tool_call_id, "]\n", text);
  }
  if (message.tool_calls.empty()) return text;
  return Concat(text, text.empty() ? "" : "\n",
                "[calls:]", DescribeCalls(message.tool_calls));
}

}  // namespace decentd::llm
