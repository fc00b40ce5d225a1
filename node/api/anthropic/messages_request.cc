#include "node/api/anthropic/messages_request.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_split.h"
#include "node/api/anthropic/client_tools.h"
#include "node/api/anthropic/messages_reply.h"
#include "node/api/common_params.h"
#include "node/api/format_param.h"
#include "node/api/offer_builder.h"
#include "node/base/text/text.h"
#include "node/questions/asking/choice.h"
#include "node/questions/asking/council_models.h"
#include "node/questions/asking/policies/solo.h"

namespace decentd {
namespace {

ToolChoice ReadAnthropicChoice(const Param& param) {
  if (!param) return {};
  ToolChoice choice{.one_call = param["disable_parallel_tool_use"].Bool()};
  const std::string type = param["type"].Text();
  if (type == "tool") choice.only.insert(param["name"].Name());
  if (type == "tool" || type == "any") {
    choice.use = ToolUse::kRequired;
  } else if (type == "none") {
    choice.use = ToolUse::kNone;
  } else if (type != "auto") {
    param.Refuse("must have the type auto, any, tool or none");
  }
  return choice;
}

ToolOffer ReadAnthropicTools(const Param& body, const RequestContext& context) {
  OfferBuilder offer;
  for (const Param& source : body["tools"].Items()) {
    source.ExpectObject();
    const std::string type = LowerCase(source["type"].String());
    std::optional<Tool> tool =
        !source["type"] || type == "custom" ? Tool{} : AnthropicClientTool(type);
    if (!tool) {
      offer.Ignore(source);
      continue;
    }
    tool->name = source["name"].Text();
    tool->description += source["description"].String();
    for (const Param& example : source["input_examples"].Items()) {
      Append(tool->description, "\nExample of the arguments: ", Dump(example.Use()));
    }
    offer.ReadSchema(source, source["input_schema"], source["strict"], *tool);
    offer.Add(source, *std::move(tool));
  }
  ToolChoice choice = ReadAnthropicChoice(body["tool_choice"]);
  if (context.only_counts) choice.use = ToolUse::kNone;
  return offer.Finish(body, choice);
}

std::string ReadOutputFormat(const Param& format) {
  if (!format) return "";
  if (format["type"].Text() != "json_schema") format.Refuse("must have the type json_schema");
  format["schema"].ExpectObject();
  return ResponseFormatText(
      {{"type", "json_schema"},
       {"json_schema", {{"name", "output"}, {"schema", format["schema"].Use()}}}},
      format);
}

// Bedrock's versions and sizes, as in "-v1:0:200k". Claude Code can add "[1m]".
bool IsVersionSuffix(std::string_view suffix) {
  if (suffix.ends_with("[1m]")) suffix.remove_suffix(4);
  if (suffix.ends_with('k')) suffix.remove_suffix(1);
  uint32_t number = 0;
  return ParseNumber(suffix, number);
}

// Whether a name of Claude has an ending that can be meant as a choice. Other signs than a colon
// are also part of real names, as in Vertex's "@20250514", so they count only before a member.
bool SeemsToChoose(std::string_view name, const Roster& roster) {
  const std::vector<std::string_view> parts = Split(name, ':');
  if (!std::all_of(parts.begin() + 1, parts.end(), IsVersionSuffix)) return true;
  const std::vector<std::string> words =
      absl::StrSplit(std::string(name), absl::ByAnyChar(":@/,;=+|[]() "));
  return std::any_of(words.begin() + 1, words.end(),
                     [&](const std::string& word) { return FindWantedMember(roster, word).ok(); });
}

// Claude Code chooses Claude's names itself, also for its side tasks, so they mean the council.
// Empty if the name means the same as in the other APIs.
std::string_view CouncilNamed(const Param& model, const RequestContext& context) {
  const std::string_view name = model.Text();
  if (!name.starts_with("claude")) return "";
  // As `decent`, "claude-decent-guarded" would lose its guard.
  const size_t own = name.find(kModelName);
  if (own == name.npos && !context.user_agent.starts_with("claude-cli/")) return "";
  if (SeemsToChoose(own == name.npos ? name : name.substr(0, own - 1), context.roster)) {
    model.Refuse("cannot choose members after this name; use 'decent:NAME,NAME'",
                 "invalid_members");
  }
  return own == name.npos ? kModelName : name.substr(own);
}

}  // namespace

ChatRequest ReadMessagesRequest(const Param& body, const RequestContext& context) {
  ChatRequest request = ReadCommonParams(body, context, CouncilNamed(body["model"], context));
  for (const char* hosted : {"container", "mcp_servers", "thread", "compaction"}) {
    if (body[hosted].Peek().empty()) continue;
    body[hosted].Unsupported("send the whole conversation, and run the tools in the client");
  }
  ReadTurns(body, context, request);
  request.offer = ReadAnthropicTools(body, context);
  request.sampling.max_tokens = ReadTokenLimit(body["max_tokens"]);
  request.sampling.stop = ReadStopStrings(body["stop_sequences"]);
  request.sampling.response_format =
      ReadOutputFormat(body["output_config"]["format"].Or(body["output_format"]));
  if (IsSolo(request) && body["stream"].Bool()) {
    const Json& thinking = body["thinking"]["type"].Peek();
    request.with_thoughts = (thinking == "enabled" || thinking == "adaptive") &&
                            body["thinking"]["display"].Text() != "omitted";
  }
  request.reply = [model = request.model](const RoundResult& result) {
    return WholeMessage(model, result);
  };
  if (body["stream"].Bool())
    request.stream = MakeMessageStream(request.model, EstimatedTokens(request));
  return request;
}

}  // namespace decentd
