#include <string>
#include <utility>
#include <vector>

#include "node/api/common_params.h"
#include "node/api/openai/chat_messages.h"
#include "node/api/openai/responses.h"
#include "node/text/text.h"

namespace decentd {
namespace {

ToolCall ReadCallItem(const Param& item, const RequestContext& context) {
  const Param input = item["input"];  // of a custom tool, which has no schema
  MessageDraft draft("assistant", false, context);
  draft.AddCall(item["call_id"].Text(),
                NamespacedTool{item["namespace"].Text(), item["name"].Name()}.FullName(),
                input ? Dump({{"input", input.Use()}}) : ReadArguments(item["arguments"]));
  return std::move(draft.message.tool_calls.front());
}

void ReadItem(const Param& item, bool is_last, const RequestContext& context,
              MessageBuilder& messages) {
  item.ExpectObject();
  const std::string type = item["type"].Text();
  if (type == "item_reference" || (type.empty() && item["id"] && !item["role"])) {
    AddReferencedItem(item, context, messages);
  } else if (type.empty() || type == "message") {
    MessageDraft draft(ReadRole(item), is_last, context, &messages);
    ReadContent(item["content"], draft);
    messages.Add(std::move(draft.message), item);
  } else if (type == "function_call" || type == "custom_tool_call") {
    messages.AddCall(ReadCallItem(item, context));
  } else if (type == "function_call_output" || type == "custom_tool_call_output") {
    MessageDraft draft("tool", is_last, context);
    draft.message.tool_call_id = item["call_id"].Text();
    ReadContent(item["output"], draft);
    messages.Add(std::move(draft.message), item["call_id"]);
  } else if (type == "reasoning" || type.ends_with("_call") || type.ends_with("_output")) {
    item.Ignore();  // progress, or the work of another provider's tools
  } else {
    item.Unsupported(Concat("send messages, calls and results instead of '", type, "'"));
  }
}

void ReadInput(const Param& body, const RequestContext& context, ChatRequest& request) {
  const Param input = body["input"];
  MessageBuilder messages(input, context);
  messages.Add({"system", body["instructions"].String()});
  if (const Param id = body["previous_response_id"]) AddPreviousResponse(id, context, messages);
  if (input.Peek().is_string()) {
    messages.Add({"user", input.Text()});
  } else if (input.Peek().is_array()) {
    const std::vector<Param> items = input.Items();
    for (const Param& item : items) ReadItem(item, &item == &items.back(), context, messages);
  } else {
    input.Refuse("must be a string or a list of items", "missing_parameter");
  }
  messages.Finish(kRepeatOrContinue, body["cache_control"], request);
}

std::string ReadTextFormat(const Param& format) {
  const std::string type = format["type"].Text();
  if (!format || type == "text") return "";
  if (type == "json_object") return SchemaText(format.Use(), format);
  if (type != "json_schema") format.Refuse("must have the type text, json_object or json_schema");
  Json schema = format.Use();
  schema.erase("type");
  return SchemaText({{"type", type}, {"json_schema", std::move(schema)}}, format);
}

}  // namespace

ChatRequest ReadResponsesRequest(const Param& body, const RequestContext& context) {
  ChatRequest request = ReadCommonParams(body, context);
  for (const char* stored : {"conversation", "prompt"}) {
    if (body[stored]) body[stored].Unsupported("send the conversation as 'input'");
  }
  if (body["background"].Bool()) body["background"].Unsupported("use POST /v1/rounds");
  ResponseHead head(body.Peek(), context.now);
  head.only_official = !request.with_report;
  ReadInput(body, context, request);
  request.note = InstructionsNote(body["instructions"].Text());
  request.offer = ReadTools(body, &head.namespaced);
  request.sampling.max_tokens = ReadTokenLimit(body["max_output_tokens"]);
  request.sampling.response_format = ReadTextFormat(body["text"]["format"]);
  request.sampling.cache_key = ReadCacheKey(body["prompt_cache_key"], context.roster);
  if (body["stream"].Bool()) request.stream = MakeResponseStream(head);
  request.reply = [head = std::move(head)](const RoundResult& result) {
    return Dump(WholeResponse(head, result));
  };
  return request;
}

}  // namespace decentd
