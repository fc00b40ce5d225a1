#include <string>
#include <utility>

#include "node/api/openai/compaction.h"
#include "node/api/openai/responses.h"
#include "node/base/json/bounded_json.h"
#include "node/base/text/text.h"

namespace decentd {
namespace {

Json EmptyResponse(const ResponseHead& head, const RoundId& id, const char* status) {
  Json json = {{"id", Concat("resp_", id.Hex())},
               {"object", "response"},
               {"status", status},
               {"error", nullptr},
               {"incomplete_details", nullptr},
               {"output", Json::array()},
               {"store", false},
               {"usage", nullptr}};
  json.update(head.members);
  return json;
}

Json ContentPart(const std::string& text, bool is_refusal) {
  if (is_refusal) return {{"type", "refusal"}, {"refusal", text}};
  return {{"type", "output_text"},
          {"annotations", Json::array()},
          {"logprobs", Json::array()},
          {"text", text}};
}

Json CallItem(const ToolCall& call, const ToolForm& form, const std::string& id) {
  const bool is_custom = form.type == "custom";
  Json item = {{"type", Concat(form.type, is_custom ? "_tool_call" : "_call")},
               {"id", Concat(is_custom ? "ctc_" : "fc_", id)},
               {"call_id", call.id},
               {"status", "completed"}};
  if (const BuiltInTool* tool = FindBuiltInTool(form.type)) {
    item.update(llm::BoundedObject(tool->defaults));
    const Json arguments = llm::BoundedObject(call.arguments);
    item[tool->member].update(arguments.is_object() ? arguments : Json::object());
    return item;
  }
  item["name"] = form.name;
  if (!form.name_space.empty()) item["namespace"] = form.name_space;
  item[is_custom ? "input" : "arguments"] =
      is_custom ? InputOfArguments(call.arguments) : call.arguments;
  return item;
}

Json MessageItem(const RoundId& id, const char* status, Json content) {
  return {{"type", "message"},
          {"id", Concat("msg_", id.Hex())},
          {"status", status},
          {"role", "assistant"},
          {"content", std::move(content)}};
}

Json OutputItems(const ResponseHead& head, const RoundResult& result) {
  if (head.compacts) return Json::array({CompactionItem(result)});
  const std::string id = result.id().Hex();
  Json items = Json::array();
  if (!result.message.content.empty()) {
    const bool is_refusal = result.ending == RoundResult::Ending::kRefusal;
    const Json part = ContentPart(result.message.content, is_refusal);
    items.push_back(MessageItem(result.id(), "completed", Json::array({part})));
  }
  for (size_t i = 0; i < result.message.tool_calls.size(); ++i) {
    const ToolCall& call = result.message.tool_calls[i];
    items.push_back(CallItem(call, FormOfCall(head.forms, call), Concat(id, "_", i)));
  }
  return items;
}

Json ResponseUsage(const Bill& usage) {
  return {
      {"input_tokens", usage.prompt_tokens},
      {"input_tokens_details", {{"cached_tokens", usage.cached_tokens}, {"cache_write_tokens", 0}}},
      {"output_tokens", usage.completion_tokens},
      {"output_tokens_details", {{"reasoning_tokens", 0}}},
      {"total_tokens", usage.total_tokens()}};
}

// Codex acts on OpenAI's codes, and repeats the request after any code that it does not know.
std::string CodeOfFailedResponse(const ApiError& error) {
  if (error.code == "context_length_exceeded") return error.code;
  if (error.status >= 500) return "server_error";
  return error.retry_after ? "rate_limit_exceeded" : "invalid_prompt";
}

class ResponseStream final : public StreamFormat {
 public:
  explicit ResponseStream(ResponseHead head) : head_(std::move(head)) {}

  std::string Accepted(const RoundId& id) override {
    id_ = id;
    Add("response.created", {{"response", EmptyResponse(head_, id_, "in_progress")}});
    return Waiting();
  }

  std::string Waiting() override {
    Add("response.in_progress", {{"response", EmptyResponse(head_, id_, "in_progress")}});
    return std::exchange(events_, "");
  }

  std::string Progress(const std::string& text) override {
    if (progress_.empty()) {
      BeginItem(ReasoningItem(Json::array()), "summary_index");
      AddToItem("response.reasoning_summary_part.added", {{"part", Summary()}});
    }
    progress_ += text;
    AddToItem("response.reasoning_summary_text.delta", {{"delta", text}});
    return std::exchange(events_, "");
  }

  std::string Text(std::string_view more) override {
    EndProgress();
    if (sent_bytes_ == 0) BeginMessage(MessageItem(id_, "in_progress", Json::array()), false);
    AddText(more);
    return std::exchange(events_, "");
  }

  std::string Decided(const RoundResult& result) override {
    Json response = WholeResponse(head_, result);
    EndProgress();
    for (const Json& item : response["output"]) {
      item["type"] == "message" ? AddMessage(item) : AddItem(item);
    }
    const bool complete = response["status"] == "completed";
    return End(complete ? "response.completed" : "response.incomplete", std::move(response));
  }

  std::string Failed(const ApiError& error) override {
    EndProgress();
    // OpenAI's types have the fields at the top, but its packages raise only the member "error".
    const Json cause = ErrorJson(error)["error"];
    Add("error", {{"code", cause["code"]},
                  {"message", cause["message"]},
                  {"param", cause["param"]},
                  {"error", cause}});
    Json response = EmptyResponse(head_, id_, "failed");
    response["error"] = cause;
    response["error"]["code"] = CodeOfFailedResponse(error);
    return End("response.failed", std::move(response));
  }

 private:
  void Add(const char* type, Json event) {
    event["sequence_number"] = sequence_++;
    events_ += TypedEvent(type, event);
  }

  // `part_index`: the member that numbers the item's parts, or null.
  void BeginItem(const Json& item, const char* part_index) {
    Add("response.output_item.added", {{"output_index", output_.size()}, {"item", item}});
    place_ = {{"item_id", item["id"]}, {"output_index", output_.size()}};
    if (part_index != nullptr) place_[part_index] = 0;
  }

  void AddToItem(const char* type, Json event) {
    event.update(place_);
    Add(type, std::move(event));
  }

  void EndItem(const Json& item) {
    Add("response.output_item.done", {{"output_index", output_.size()}, {"item", item}});
    output_.push_back(item);
  }

  Json Summary() const { return {{"type", "summary_text"}, {"text", progress_}}; }

  Json ReasoningItem(Json summary) const {
    return {
        {"type", "reasoning"}, {"id", Concat("rs_", id_.Hex())}, {"summary", std::move(summary)}};
  }

  void EndProgress() {
    if (progress_.empty()) return;
    AddToItem("response.reasoning_summary_text.done", {{"text", progress_}});
    AddToItem("response.reasoning_summary_part.done", {{"part", Summary()}});
    EndItem(ReasoningItem(Json::array({Summary()})));
    progress_.clear();
  }

  static Json Unfinished(Json item, const char* member) {
    item["status"] = "in_progress";
    item[member].clear();
    return item;
  }

  void BeginMessage(const Json& item, bool is_refusal) {
    BeginItem(item, "content_index");
    AddToItem("response.content_part.added", {{"part", ContentPart("", is_refusal)}});
  }

  void AddText(std::string_view more) {
    if (more.empty()) return;
    sent_bytes_ += more.size();
    AddToItem("response.output_text.delta", {{"delta", more}, {"logprobs", Json::array()}});
  }

  void AddMessage(Json item) {
    const bool is_refusal = item["content"][0]["type"] == "refusal";
    if (sent_bytes_ == 0) BeginMessage(Unfinished(item, "content"), is_refusal);
    item["id"] = place_["item_id"];  // a second round can have written the text
    const Json& part = item["content"][0];
    if (is_refusal) {
      AddToItem("response.refusal.delta", {{"delta", part["refusal"]}});
      AddToItem("response.refusal.done", {{"refusal", part["refusal"]}});
    } else {
      AddText(part["text"].get<std::string>().substr(sent_bytes_));
      AddToItem("response.output_text.done", {{"text", part["text"]}, {"logprobs", Json::array()}});
    }
    AddToItem("response.content_part.done", {{"part", part}});
    EndItem(item);
  }

  void AddItem(const Json& item) {
    if (item["type"] == "function_call") {
      BeginItem(Unfinished(item, "arguments"), nullptr);
      AddToItem("response.function_call_arguments.delta", {{"delta", item["arguments"]}});
      AddToItem("response.function_call_arguments.done",
                {{"name", item["name"]}, {"arguments", item["arguments"]}});
    } else if (item["type"] == "custom_tool_call") {
      BeginItem(Unfinished(item, "input"), nullptr);
      AddToItem("response.custom_tool_call_input.delta", {{"delta", item["input"]}});
      AddToItem("response.custom_tool_call_input.done", {{"input", item["input"]}});
    } else {
      BeginItem(item, nullptr);
    }
    EndItem(item);
  }

  std::string End(const char* type, Json response) {
    response["id"] = Concat("resp_", id_.Hex());
    response["output"] = output_;
    Add(type, {{"response", std::move(response)}});
    return std::exchange(events_, "");
  }

  const ResponseHead head_;
  RoundId id_;
  size_t sequence_ = 0, sent_bytes_ = 0;
  std::string events_;  // not yet returned
  std::string progress_;
  Json output_ = Json::array();  // the finished items
  Json place_;                   // the members that name the open item
};

}  // namespace

ResponseHead::ResponseHead(const Json& request, int64_t created) {
  members = {{"model", nullptr},
             {"instructions", nullptr},
             {"max_output_tokens", nullptr},
             {"metadata", Json::object()},
             {"parallel_tool_calls", true},
             {"previous_response_id", nullptr},
             {"service_tier", "default"},
             {"temperature", 1.0},
             {"text", Json::object()},
             {"tool_choice", "auto"},
             {"tools", Json::array()},
             {"top_p", 1.0}};
  for (const auto& member : members.items()) {
    const auto given = request.find(member.key());
    if (given != request.end() && !given->is_null()) member.value() = *given;
  }
  if (Json& text = members["text"]; text.is_object() && !text.contains("format")) {
    text["format"]["type"] = "text";
  }
  members["created_at"] = created;
}

Json WholeResponse(const ResponseHead& head, const RoundResult& result) {
  const bool cut = result.ending == RoundResult::Ending::kTokenLimit;
  const bool complete = !cut && result.ending != RoundResult::Ending::kFiltered;
  Json json = EmptyResponse(head, result.id(), complete ? "completed" : "incomplete");
  if (!complete)
    json["incomplete_details"]["reason"] = cut ? "max_output_tokens" : "content_filter";
  json["output"] = OutputItems(head, result);
  json["usage"] = ResponseUsage(result.usage);
  json.update(result.extras);
  return json;
}

Json CompactedResponse(const RoundResult& result, int64_t created) {
  Json output = KeptItems(InputOfQuery(result.proof->query), result.proof->round);
  output.push_back(CompactionItem(result));
  Json json = {{"id", Concat("resp_", result.proof->round.Hex())},
               {"object", "response.compaction"},
               {"created_at", created},
               {"output", std::move(output)},
               {"usage", ResponseUsage(result.usage)}};
  json.update(result.extras);
  return json;
}

std::unique_ptr<StreamFormat> MakeResponseStream(ResponseHead head) {
  return std::make_unique<ResponseStream>(std::move(head));
}

}  // namespace decentd
