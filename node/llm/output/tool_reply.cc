#include "node/llm/output/tool_reply.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "node/core/limits.h"
#include "node/base/json/reader.h"
#include "node/base/json/bounded_json.h"
#include "node/llm/output/json_calls.h"
#include "node/base/json/json_schema.h"
#include "node/base/json/json_text.h"
#include "node/base/json/members.h"
#include "node/llm/output/tool_text.h"
#include "node/base/text/text.h"

namespace decentd::llm {
namespace {

using Json = nlohmann::json;
using Ordered = nlohmann::ordered_json;

Json SchemaOf(const ToolOffer& offer, const std::string& name) {
  const auto tool = std::ranges::find(offer.tools, name, &Tool::name);
  return BoundedObject(tool == offer.tools.end() ? "" : tool->parameters);
}

// A required argument that is missing, or empty.
std::string MissingArgument(const Json& schema, const Json& arguments) {
  const Json* required = MemberAt(schema, {"required"});
  if (required == nullptr || !required->is_array()) return "";
  for (const Json& name : *required) {
    if (name.is_string() && !arguments.contains(name)) return name.get<std::string>();
  }
  return "";
}

// Empty if the JSON is not bounded, or if the parser would change its numbers.
std::optional<Ordered> ParseExactly(const std::string& text) {
  if (!IsBounded(text)) return std::nullopt;
  Ordered json = ParseJson<Ordered>(text);
  if (json.is_discarded() || json.dump() != PlainJson(text)) return std::nullopt;
  return json;
}

// Some models write numbers, lists and objects as texts.
void SetExpectedTypes(const Json& schema, std::string& arguments) {
  std::optional<Ordered> values;
  if (IsUniqueObject(arguments)) values = ParseExactly(arguments);
  if (!values) return;
  bool changed = false;
  for (auto& member : values->items()) {
    Ordered& value = member.value();
    if (!value.is_string() || AllowsMember(schema, member.key(), value)) continue;
    const auto inner = ParseExactly(value.get_ref<const std::string&>());
    if (!inner || !AllowsMember(schema, member.key(), *inner)) continue;
    value = *inner;
    changed = true;
  }
  if (changed) arguments = values->dump();
}

// Some servers join the arguments of several calls of one tool. "{}" before them is no call, and a
// server that repeats a call must not make the client run it twice.
std::vector<std::string> ArgumentsOfEachCall(const std::string& joined) {
  std::vector<std::string> each;
  std::string_view rest = joined;
  for (const std::string_view value : JsonValuesIn(joined)) {
    if (!value.starts_with('{') || !(rest = Trim(rest)).starts_with(value)) break;
    rest.remove_prefix(value.size());
    if (value != "{}" && (each.empty() || each.back() != value)) each.emplace_back(value);
  }
  return IsBlank(rest) && !each.empty() ? each : std::vector{joined};
}

}  // namespace

std::string CallProblem(const ToolOffer& offer, const std::vector<ToolCall>& calls) {
  if (calls.empty()) {
    return offer.use == ToolUse::kRequired ? "the model called no tool, but the client requires it"
                                           : "";
  }
  if (offer.tools.empty() || offer.use == ToolUse::kNone) {
    return "the model called a tool, although none was offered";
  }
  if (offer.one_call && calls.size() > 1) return "the model called more than one tool";
  if (calls.size() > limits::kMaxToolCalls) return "the model called too many tools";
  for (const ToolCall& call : calls) {
    if (!IsOffered(offer, call.name)) {
      return Concat("the model called the tool ", OneLine(call.name, 60),
                    ", which the client does not offer");
    }
    if (!IsUniqueObject(call.arguments)) {
      return Concat("the model's arguments for ", call.name,
                    " are not a JSON object with unique names: ", OneLine(call.arguments, 80));
    }
    const Json schema = SchemaOf(offer, call.name), arguments = ParseJson<Json>(call.arguments);
    if (const std::string missing = MissingArgument(schema, arguments); !missing.empty()) {
      return Concat("the model called ", call.name, " without the required argument ", missing);
    }
    // For other tools, clients convert wrong types, and tell the model about wrong values.
    const auto tool = std::ranges::find(offer.tools, call.name, &Tool::name);
    if (tool == offer.tools.end() || !tool->strict) continue;
    if (const std::string violation = SchemaViolation(schema, arguments); !violation.empty()) {
      return Concat("the model's arguments for ", call.name,
                    " do not match the strict schema: ", violation);
    }
  }
  return "";
}

std::string TakeToolCalls(const Conversation& conversation, std::vector<ToolCall> calls,
                          Completion* completion, const Writer& writer) {
  const ToolOffer& offer = conversation.offer;
  if (offer.tools.empty()) return "";
  for (const ToolCall& call : std::exchange(calls, {})) {
    for (std::string& arguments : ArgumentsOfEachCall(call.arguments)) {
      calls.push_back({"", OfferedName(offer, call.name), RepairedArguments(std::move(arguments))});
    }
  }
  if (calls.empty()) {
    if (completion->finish_reason == "length" && EndsInCall(offer, completion->text, writer)) {
      return "the model's tool call has no end";
    }
    auto written = TakeCallsFromText(offer, !conversation.sampling.response_format.empty(),
                                     completion->text, writer);
    if (!written) return "one of the model's tool calls is not readable, or can be a quotation";
    calls = *std::move(written);
  } else if (HasFurtherCall(offer, calls, completion->text, writer)) {
    // The order of the calls is lost.
    return "the model server has read only some of the model's tool calls";
  }
  if (offer.one_call && calls.size() > 1) calls.resize(1);  // the model can repeat the others later
  for (ToolCall& each : calls) SetExpectedTypes(SchemaOf(offer, each.name), each.arguments);
  std::string problem = CallProblem(offer, calls);
  if (!calls.empty()) completion->finish_reason = "tool_calls";
  completion->tool_calls = std::move(calls);
  return problem;
}

}  // namespace decentd::llm
