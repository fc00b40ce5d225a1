#include "node/api/openai/chat_reply.h"

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

namespace decentd {
namespace {

const char* FinishReason(RoundResult::Ending ending) {
  if (ending == RoundResult::Ending::kToolCalls) return "tool_calls";
  if (ending == RoundResult::Ending::kTokenLimit) return "length";
  return ending == RoundResult::Ending::kFiltered ? "content_filter" : "stop";
}

const char* TextMember(const RoundResult& result) {
  return result.ending == RoundResult::Ending::kRefusal ? "refusal" : "content";
}

// `index`: chunks number the calls.
Json ToolCalls(const ToolForms& forms, const ChatMessage& message, bool index) {
  Json calls = Json::array();
  for (const ToolCall& call : message.tool_calls) {
    Json json = Json::object();
    if (index) json["index"] = calls.size();
    json["id"] = call.id;
    const ToolForm form = FormOfCall(forms, call);
    const std::string text =
        form.type == "custom" ? InputOfArguments(call.arguments) : call.arguments;
    const bool as_custom = form.type == "custom" && !form.is_flat;
    const char* type = as_custom ? "custom" : "function";
    json["type"] = type;
    json[type] = {{"name", call.name}, {as_custom ? "input" : "arguments", text}};
    calls.push_back(std::move(json));
  }
  return calls;
}

Json ChatUsage(const Bill& usage) {
  Json json = {{"prompt_tokens", usage.prompt_tokens},
               {"completion_tokens", usage.completion_tokens},
               {"total_tokens", usage.total_tokens()}};
  if (usage.cached_tokens != 0)
    json["prompt_tokens_details"]["cached_tokens"] = usage.cached_tokens;
  return json;
}

Json ChatObject(const ChatHead& head, const RoundId& id, const char* object) {
  return {{"id", Concat("chatcmpl-", id.Hex())},
          {"object", object},
          {"created", head.created},
          {"model", head.model},
          {"choices", Json::array()}};
}

// Some clients take a reply in a single part for a cached one.
std::vector<std::string_view> Parts(std::string_view text) {
  constexpr size_t kShortest = 32, kMost = 64;
  const size_t size = std::max(kShortest, text.size() / kMost);
  std::vector<std::string_view> parts;
  while (!text.empty()) {
    size_t end = std::min(size, text.size());
    while (end < text.size() && (static_cast<unsigned char>(text[end]) & 0xC0) == 0x80) ++end;
    parts.push_back(text.substr(0, end));
    text.remove_prefix(end);
  }
  return parts;
}

class ChatStream final : public StreamFormat {
 public:
  ChatStream(ChatHead head, bool include_usage)
      : head_(std::move(head)), include_usage_(include_usage) {}

  std::string Accepted(const RoundId& id) override {
    id_ = id;
    return Event(Chunk({{"role", "assistant"}, {"content", ""}}));
  }

  std::string Waiting() override { return Event(Chunk({{"content", ""}})); }

  std::string Progress(const std::string& text) override {
    return Event(Chunk({{"reasoning_content", text}}));
  }

  std::string Text(std::string_view more) override {
    sent_bytes_ += more.size();
    return Event(Chunk({{"content", more}}));
  }

  std::string Decided(const RoundResult& result) override {
    std::string events;
    const std::string_view text = result.message.content;
    for (const std::string_view part : Parts(text.substr(sent_bytes_))) {
      events += Event(Chunk({{TextMember(result), part}}));
    }
    if (!result.message.tool_calls.empty()) {
      events += Event(Chunk({{"tool_calls", ToolCalls(head_.forms, result.message, true)}}));
    }
    Json last = Chunk(Json::object(), FinishReason(result.ending));
    last.update(result.extras);
    events += Event(last);
    if (include_usage_) {
      Json usage = ChatObject(head_, id_, "chat.completion.chunk");
      usage["usage"] = ChatUsage(result.usage);
      events += Event(usage);
    }
    events += "data: [DONE]\n\n";
    return events;
  }

  // OpenAI's clients look for an error among the events.
  std::string Failed(const ApiError& error) override { return Event(ErrorJson(error)); }

 private:
  static std::string Event(const Json& json) {
    return Concat("data: ", DumpForStream(json), "\n\n");
  }

  Json Chunk(Json delta, Json finish_reason = nullptr) const {
    Json json = ChatObject(head_, id_, "chat.completion.chunk");
    json["choices"].push_back({{"index", 0},
                               {"delta", std::move(delta)},
                               {"logprobs", nullptr},
                               {"finish_reason", std::move(finish_reason)}});
    if (include_usage_) json["usage"] = nullptr;
    return json;
  }

  const ChatHead head_;
  const bool include_usage_;
  RoundId id_;  // OpenAI's client ends a stream whose id changes
  size_t sent_bytes_ = 0;
};

}  // namespace

Json ChatCompletion(const ChatHead& head, const RoundResult& result) {
  Json message = {{"role", "assistant"}, {"content", nullptr}, {"refusal", nullptr}};
  message[TextMember(result)] = OrNull(result.message.content);
  if (!result.message.tool_calls.empty()) {
    message["tool_calls"] = ToolCalls(head.forms, result.message, false);
  }
  Json json = ChatObject(head, result.id(), "chat.completion");
  json["choices"].push_back({{"index", 0},
                             {"message", std::move(message)},
                             {"logprobs", nullptr},
                             {"finish_reason", FinishReason(result.ending)}});
  json["usage"] = ChatUsage(result.usage);
  json.update(result.extras);
  return json;
}

std::unique_ptr<StreamFormat> MakeChatStream(const ChatHead& head, bool include_usage) {
  return std::make_unique<ChatStream>(head, include_usage);
}

}  // namespace decentd
