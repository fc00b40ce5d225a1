#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/api/common_params.h"
#include "node/api/format_param.h"
#include "node/api/openai/chat_messages.h"
#include "node/api/openai/chat_tools.h"
#include "node/api/openai/responses.h"
#include "node/api/thinking.h"
#include "node/base/text/text.h"
#include "node/questions/asking/approval_code.h"
#include "node/questions/asking/policies/solo.h"

namespace decentd {
namespace {

// Null unless the type of the item is the type of a built-in tool with this ending.
const BuiltInTool* BuiltInOfItem(std::string_view type, std::string_view ending) {
  return type.ends_with(ending) ? FindBuiltInTool(type.substr(0, type.size() - ending.size()))
                                : nullptr;
}

std::string ReadTextFormat(const Param& format) {
  const std::string type = format["type"].Text();
  if (!format || type == "text") return "";
  if (type == "json_object") return ResponseFormatText(format.Use(), format);
  if (type != "json_schema") format.Refuse("must have the type text, json_object or json_schema");
  Json schema = format.Use();
  schema.erase("type");
  return ResponseFormatText({{"type", type}, {"json_schema", std::move(schema)}}, format);
}

// Reads `input`, and the parameters that its items can change.
class InputReader {
 public:
  InputReader(const Param& body, const RequestContext& context, ChatRequest& request,
              ResponseHead& head)
      : body_(body),
        context_(context),
        request_(request),
        head_(head),
        messages_(body["input"], context),
        tools_(body, ToolReader::Api::kResponses),
        format_(body["text"]["format"]) {}

  void Read() {
    const Param input = body_["input"], previous = body_["previous_response_id"];
    messages_.Add({"system", body_["instructions"].String()});
    const char* to_continue = kRepeatOrContinue;
    if (previous) messages_.NoteLaterTurn();
    if (previous) AddPreviousResponse(previous, request_.on_withheld, context_, messages_);
    if (input.Peek().is_string()) {
      messages_.Add({"user", input.Text()});
    } else if (input.Peek().is_array()) {
      const std::vector<Param> items = input.Items();
      for (const Param& item : items) ReadItem(item, &item == &items.back());
      if (!items.empty()) to_continue = ReadContinuation(body_, items.back());
    } else if (input || !previous || !head_.compacts) {
      input.Refuse("must be a string or a list of items", "missing_parameter");
    }
    if (head_.compacts) {
      if (messages_.empty()) input.Refuse("has no conversation to compact");
      messages_.Add({"user", kAskForSummary});
    }
    messages_.Finish(to_continue, body_["cache_control"], request_);
    // A compaction keeps the tools, because caches begin with them.
    request_.offer = tools_.Finish(/*may_call=*/!head_.compacts);
    head_.forms = tools_.forms();
    if (!head_.compacts) request_.sampling.response_format = ReadTextFormat(format_);
  }

 private:
  void ReadItem(const Param& item, bool is_last) {
    item.ExpectObject();
    const std::string type = item["type"].Text();
    if (type == "item_reference" || (type.empty() && item["id"] && !item["role"])) {
      AddReferencedItem(item, context_, messages_);
    } else if (type.empty() || type == "message" || type == "agent_message") {
      ReadMessage(item, is_last && !head_.compacts);
    } else if (type.ends_with("_call")) {
      ReadCall(item, type);
    } else if (type == "function_call_output" || type == "custom_tool_call_output") {
      ReadResult(item);
    } else if (type.ends_with("_output")) {
      ReadBuiltInResult(item, type);
    } else if (type == "additional_tools") {
      item["role"].Use();
      tools_.AddFromItem(item["tools"]);
    } else if (type == "configuration_update") {
      ReadEffort(item["reasoning"]["effort"], request_.sampling.reasoning_effort);
      format_ = item["text"]["format"].Or(format_);
    } else if (type == "compaction_trigger") {
      if (!is_last) item.Refuse("must be the last item, because it starts a compaction");
      head_.compacts = true;
    } else if (type == "compaction" || type == "compaction_summary" ||
               (type == "context_compaction" && item["encrypted_content"])) {
      AddSummaryItem(item, context_, messages_);
      messages_.NoteLaterTurn();
    } else if (type.ends_with("reasoning") || type == "context_compaction" ||
               type == "mcp_list_tools") {
      item.Ignore();  // progress, or a record of another provider
    } else {
      item.Unsupported(Concat("send messages, calls and results instead of '", type, "'"));
    }
  }

  void ReadMessage(const Param& item, bool is_new) {
    const bool of_agent = item["type"].Text() == "agent_message";
    MessageDraft draft(of_agent ? "user" : ReadRole(item), is_new, context_,
                       of_agent ? nullptr : &messages_);
    if (of_agent) {
      draft.AddText(Concat("[A message from the agent ", item["author"].Text(), " to ",
                           item["recipient"].Text(), ":]"));
    }
    ReadContent(item["content"], draft);
    if (of_agent) RemoveApprovalCodes(draft.message);  // only a person approves
    if (draft.message.role == "assistant") {
      const std::string& phase = item["phase"].Text();
      if (std::ranges::count(kMessagePhases, phase) != 0) {
        draft.message.phase = phase;
      } else {
        item["phase"].Ignore();
      }
    }
    messages_.Add(std::move(draft.message), item);
  }

  static std::string FunctionName(const Param& item) {
    return ToolForm{item["namespace"].Text(), item["name"].Name()}.FullName();
  }

  void AddCall(std::string id, std::string name, std::string arguments) {
    MessageDraft draft("assistant", false, context_);
    draft.AddCall(std::move(id), std::move(name), std::move(arguments));
    messages_.AddCall(std::move(draft.message.tool_calls.front()));
  }

  void ReadCall(const Param& item, const std::string& type) {
    const std::string& id = item["call_id"].Text();
    if (type == "function_call" || type == "custom_tool_call") {
      return AddCall(id, FunctionName(item), ReadArguments(item));
    }
    const BuiltInTool* tool = BuiltInOfItem(type, "_call");
    if (tool == nullptr || id.empty()) return item.Ignore();  // another provider has run the tool
    const Param arguments = item[tool->member];
    AddCall(id, tool->type, arguments ? Dump(arguments.Use()) : "");
  }

  void ReadResult(const Param& item) {
    MessageDraft draft("tool", false, context_);
    std::string& id = draft.message.tool_call_id = item["call_id"].Text();
    // Codex reports events as results without a call. Models accept a result only behind its call.
    if (id.empty() && item["name"] && !messages_.HasCall(id)) {
      id = "event without a call";
      AddCall(id, FunctionName(item), "");
    }
    ReadContent(item["output"], draft);
    messages_.Add(std::move(draft.message), item["call_id"]);
  }

  void ReadBuiltInResult(const Param& item, const std::string& type) {
    MessageDraft draft("tool", false, context_);
    const bool has_tools = type == "tool_search_output" && item["tools"].Peek().is_array();
    if (has_tools) {
      const std::vector<std::string> names = tools_.AddFromItem(item["tools"]);
      draft.AddText(names.empty() ? "No tool was found."
                                  : Concat("You can call these tools: ", Join(names, ", ")));
    }
    const Param id = item["call_id"].Or(item["id"]);
    if ((!has_tools && BuiltInOfItem(type, "_call_output") == nullptr) ||
        !messages_.HasCall(id.Text())) {
      return has_tools ? id.Ignore() : item.Ignore();  // another provider has run the tool
    }
    if (item["status"].Text() == "failed") draft.AddText(kCallFailed);
    const Param output = item["output"];
    draft.AddText(output.Peek().is_structured() ? Dump(output.Use()) : output.Text());
    draft.message.tool_call_id = id.Text();
    messages_.Add(std::move(draft.message), id);
  }

  const Param body_;
  const RequestContext& context_;
  ChatRequest& request_;
  ResponseHead& head_;
  MessageBuilder messages_;
  ToolReader tools_;
  Param format_;  // the latest one
};

// All except the form of the reply.
ChatRequest ReadResponseParams(const Param& body, const RequestContext& context,
                               ResponseHead& head) {
  ChatRequest request = ReadCommonParams(body, context);
  for (const char* stored : {"conversation", "prompt"}) {
    if (body[stored]) body[stored].Unsupported("send the conversation as 'input'");
  }
  if (body["background"].Bool()) body["background"].Unsupported("use POST /v1/rounds");
  InputReader(body, context, request, head).Read();
  request.instruction_bytes = static_cast<uint32_t>(body["instructions"].Text().size());
  request.sampling.max_tokens = ReadTokenLimit(body["max_output_tokens"]);
  request.sampling.cache_key = ReadCacheKey(body["prompt_cache_key"]);
  return request;
}

}  // namespace

ChatRequest ReadResponsesRequest(const Param& body, const RequestContext& context) {
  ResponseHead head(body.Peek(), context.now);
  ChatRequest request = ReadResponseParams(body, context, head);
  if (body["stream"].Bool()) request.stream = MakeResponseStream(head);
  if (IsSolo(request) && request.stream) {
    const std::string& summary = body["reasoning"]["summary"].Text();
    request.with_thoughts = !summary.empty() && summary != "none";
  }
  request.reply = [head = std::move(head)](const RoundResult& result) {
    return Dump(WholeResponse(head, result));
  };
  return request;
}

ChatRequest ReadCompactRequest(const Param& body, const RequestContext& context) {
  if (body["stream"].Bool()) {
    body["stream"].Unsupported("send an item 'compaction_trigger' to /v1/responses");
  }
  ResponseHead head(Json::object(), context.now);
  head.compacts = true;
  ChatRequest request = ReadResponseParams(body, context, head);
  request.reply = [created = context.now](const RoundResult& result) {
    return Dump(CompactedResponse(result, created));
  };
  return request;
}

}  // namespace decentd
