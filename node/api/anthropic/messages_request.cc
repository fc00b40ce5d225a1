#include "node/api/anthropic/messages_request.h"

#include <string>
#include <utility>

#include "node/api/anthropic/messages_reply.h"
#include "node/api/common_params.h"
#include "node/api/offer_builder.h"
#include "node/council/council_models.h"
#include "node/text/text.h"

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

ToolOffer ReadAnthropicTools(const Param& body) {
  OfferBuilder offer;
  for (const Param& tool : body["tools"].Items()) {
    tool.ExpectObject();
    // Other types have no schema, because only Anthropic's models know them.
    if (tool["type"] && LowerCase(tool["type"].String()) != "custom") {
      tool.Ignore();
      continue;
    }
    std::string description = tool["description"].String();
    for (const Param& example : tool["input_examples"].Items()) {
      Append(description, "\nExample of the arguments: ", Dump(example.Use()));
    }
    offer.Add(tool, tool["name"].Text(), std::move(description), tool["input_schema"]);
  }
  return offer.Finish(body, ReadAnthropicChoice(body["tool_choice"]));
}

std::string ReadOutputFormat(const Param& format) {
  if (!format) return "";
  if (format["type"].Text() != "json_schema") format.Refuse("must have the type json_schema");
  format["schema"].ExpectObject();
  return SchemaText({{"type", "json_schema"},
                     {"json_schema", {{"name", "output"}, {"schema", format["schema"].Use()}}}},
                    format);
}

}  // namespace

ChatRequest ReadMessagesRequest(const Param& body, const RequestContext& context) {
  // Agents choose these names themselves, also for their side tasks.
  const bool names_claude = body["model"].Text().starts_with("claude");
  ChatRequest request = ReadCommonParams(body, context, names_claude ? kModelName : "");
  for (const char* hosted : {"container", "mcp_servers", "thread", "compaction"}) {
    if (body[hosted].Peek().empty()) continue;
    body[hosted].Unsupported("send the whole conversation, and run the tools in the client");
  }
  ReadTurns(body, context, request);
  request.offer = ReadAnthropicTools(body);
  request.sampling.max_tokens = ReadTokenLimit(body["max_tokens"]);
  request.sampling.stop = ReadStopStrings(body["stop_sequences"]);
  request.sampling.response_format =
      ReadOutputFormat(body["output_config"]["format"].Or(body["output_format"]));
  request.reply = [model = request.model](const RoundResult& result) {
    return WholeMessage(model, result);
  };
  if (body["stream"].Bool())
    request.stream = MakeMessageStream(request.model, EstimatedTokens(request));
  return request;
}

}  // namespace decentd
