#include "node/api/anthropic/messages_reply.h"

#include <utility>
#include <vector>

#include "node/base/json/reader.h"
#include "node/base/text/text.h"

namespace decentd {
namespace {

const char* AnthropicErrorType(int status) {
  constexpr std::pair<int, const char*> kTypes[] = {
      {401, "authentication_error"}, {403, "permission_error"}, {404, "not_found_error"},
      {413, "request_too_large"},    {429, "rate_limit_error"}, {503, "overloaded_error"},
      {504, "timeout_error"}};
  for (const auto& [known, type] : kTypes) {
    if (known == status) return type;
  }
  return status < 500 ? "invalid_request_error" : "api_error";
}

const char* StopReason(RoundResult::Ending ending) {
  if (ending == RoundResult::Ending::kComplete) return "end_turn";
  if (ending == RoundResult::Ending::kToolCalls) return "tool_use";
  return ending == RoundResult::Ending::kTokenLimit ? "max_tokens" : "refusal";
}

// In this format, cached tokens are not a part of `input_tokens`.
Json MessageUsage(const Bill& usage) {
  return {{"input_tokens", usage.prompt_tokens - usage.cached_tokens},
          {"cache_creation_input_tokens", 0},
          {"cache_read_input_tokens", usage.cached_tokens},
          {"output_tokens", usage.completion_tokens}};
}

// Without its content.
Json MessageHead(const RoundId& id, const std::string& model, const Bill& usage) {
  return {{"id", Concat("msg_", id.Hex())},
          {"type", "message"},
          {"role", "assistant"},
          {"model", model},
          {"stop_reason", nullptr},
          {"stop_sequence", nullptr},
          {"usage", MessageUsage(usage)}};
}

// Without its input.
Json ToolUseHead(const ToolCall& call) {
  return {{"type", "tool_use"}, {"id", call.id}, {"name", call.name}};
}

// The signed text, because parsing would change long numbers. A faulty member can sign any text,
// which must not become part of the reply's structure.
std::string InputOf(const ToolCall& call) {
  const bool is_object = Trim(call.arguments).starts_with('{') && CheckJson(call.arguments).ok();
  return is_object ? call.arguments : Dump({{"invalid_json", call.arguments}});
}

// The text of an object that is not empty, with a first member whose value is a JSON text.
std::string WithRawMember(const Json& object, const char* name, const std::string& value) {
  return Dump(object).insert(1, Concat("\"", name, "\":", value, ","));
}

class MessageStream final : public StreamFormat {
 public:
  MessageStream(std::string model, uint64_t input_tokens)
      : model_(std::move(model)), input_tokens_(input_tokens) {}

  std::string Accepted(const RoundId& id) override {
    Json message = MessageHead(id, model_, {.prompt_tokens = input_tokens_});
    message["content"] = Json::array();
    return TypedEvent("message_start", {{"message", std::move(message)}});
  }

  std::string Waiting() override { return TypedEvent("ping", Json::object()); }

  std::string Progress(const std::string& text) override {
    const std::string delta = Delta("thinking_delta", "thinking", text);
    if (std::exchange(thinking_, true)) return delta;
    return Start({{"type", "thinking"}, {"thinking", ""}, {"signature", ""}}) + delta;
  }

  std::string Text(std::string_view more) override {
    if (more.empty()) return "";
    std::string events = EndProgress();
    if (sent_bytes_ == 0) events += Start({{"type", "text"}, {"text", ""}});
    sent_bytes_ += more.size();
    return events + Delta("text_delta", "text", std::string(more));
  }

  std::string Decided(const RoundResult& result) override {
    std::string events = EndProgress();
    events += Text(std::string_view(result.message.content).substr(sent_bytes_));
    if (sent_bytes_ > 0) events += Stop();
    for (const ToolCall& call : result.message.tool_calls) {
      Json block = ToolUseHead(call);
      block["input"] = Json::object();
      events += Start(block);
      events += Delta("input_json_delta", "partial_json", InputOf(call));
      events += Stop();
    }
    Json last = {
        {"delta", {{"stop_reason", StopReason(result.ending)}, {"stop_sequence", nullptr}}},
        {"usage", MessageUsage(result.usage)}};
    last.update(result.extras);
    Append(events, TypedEvent("message_delta", last), TypedEvent("message_stop", Json::object()));
    return events;
  }

  // If a stream fails before its first block has ended, Claude Code repeats the request without a
  // stream. After a block, it stops at an invalid request, but retries a server's error ten times.
  std::string Failed(const ApiError& error) override {
    const Json body = AnthropicError(error);
    if (body["error"]["type"] != "invalid_request_error") return TypedEvent("error", body);
    std::string events = EndProgress();
    if (sent_bytes_ == 0) events += Start({{"type", "text"}, {"text", ""}});
    return Concat(events, Stop(), TypedEvent("error", body));
  }

 private:
  std::string Start(const Json& block) const {
    return TypedEvent("content_block_start", {{"index", index_}, {"content_block", block}});
  }

  std::string Delta(const char* type, const char* member, const std::string& text) const {
    return TypedEvent("content_block_delta",
                      {{"index", index_}, {"delta", {{"type", type}, {member, text}}}});
  }

  std::string Stop() { return TypedEvent("content_block_stop", {{"index", index_++}}); }

  // The format requires a signature. The node never reads it.
  std::string EndProgress() {
    if (!std::exchange(thinking_, false)) return "";
    const std::string signature = Delta("signature_delta", "signature", "progress");
    return signature + Stop();
  }

  const std::string model_;
  const uint64_t input_tokens_;
  size_t index_ = 0;  // of the open or the next block
  size_t sent_bytes_ = 0;
  bool thinking_ = false;
};

}  // namespace

std::string WholeMessage(const std::string& model, const RoundResult& result) {
  std::vector<std::string> blocks;
  if (!result.message.content.empty()) {
    blocks.push_back(Dump({{"type", "text"}, {"text", result.message.content}}));
  }
  for (const ToolCall& call : result.message.tool_calls) {
    blocks.push_back(WithRawMember(ToolUseHead(call), "input", InputOf(call)));
  }
  Json message = MessageHead(result.id(), model, result.usage);
  message["stop_reason"] = StopReason(result.ending);
  message.update(result.extras);
  return WithRawMember(message, "content", Concat("[", Join(blocks, ","), "]"));
}

std::unique_ptr<StreamFormat> MakeMessageStream(const std::string& model, uint64_t input_tokens) {
  return std::make_unique<MessageStream>(model, input_tokens);
}

Json AnthropicError(const ApiError& error) {
  Json inner = ErrorJson(error)["error"];
  inner["type"] = AnthropicErrorType(error.status);
  return {{"type", "error"}, {"error", std::move(inner)}};
}

}  // namespace decentd
