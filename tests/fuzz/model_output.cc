// The replies of model servers. The first line is a format's name, or "error". After any other line
// comes a model's bare text.
#include <memory>
#include <variant>

#include "node/base/json/json_text.h"
#include "node/base/json/reader.h"
#include "node/llm/backends/http/reply_body.h"
#include "node/llm/backends/http/server_error.h"
#include "node/llm/compose/formats.h"
#include "node/llm/output/clean_reply.h"
#include "tests/fuzz/target.h"

namespace decentd::fuzz {
namespace {

// A clean reply calls only the offered tool, with arguments that all clients read alike.
void Clean(const llm::RawReply& reply, bool wants_json) {
  Conversation asked{.messages = {{"user", "Why?"}}};
  asked.sampling.stop = {"END"};
  asked.offer.tools = {{"run", "", R"({"properties":{"a":{"type":"integer"}}})"}};
  if (wants_json) asked.sampling.response_format = R"({"type":"json_object"})";
  llm::ModelCall call;
  call.conversation = call.asked = std::make_shared<Conversation>(asked);
  const auto clean = llm::CleanReply(call, reply);
  if (const auto* completion = std::get_if<llm::Completion>(&clean)) {
    for (const ToolCall& tool : completion->tool_calls) {
      Require(tool.name == "run" && llm::IsUniqueObject(tool.arguments));
    }
  }
}

void ReadModelOutput(std::string_view input) {
  const std::string_view kind = TakeLine(input);
  std::string body(input);
  if (const llm::WireFormat* format = llm::FindFormat(kind)) {
    if (body.size() % 2 == 0) llm::CompactStream(*format, body);
    nlohmann::json whole;
    const bool complete = llm::ReadReplyBody(*format, body, whole).ok();
    format->count(whole);
    if (!complete) return;
    if (const auto reply = format->read(whole)) Clean(*reply, false);
  } else if (kind == "error") {
    const llm::HttpReply reply{body.size() % 2 == 0 ? 400 : 429, {{"retry-after", body}}, body};
    llm::ReadServerError(reply, ParseJson<nlohmann::json>(body), {});
  } else {
    Clean({.text = body, .ending = kind == "cut" ? llm::Ending::kCut : llm::Ending::kWhole},
          kind == "json");
  }
}

}  // namespace

Target ModelOutput() {
  return {ReadModelOutput,
          {
              R"(openai
data: {"choices":[{"delta":{"content":"a","tool_calls":[{"index":0,"function":{"name":"run"}}]}}]}
data: {"choices":[{"delta":{"tool_calls":[{"index":0,"function":{"arguments":"{}"}}]}}]}
data: {"choices":[{"finish_reason":"stop"}],"usage":{"prompt_tokens":1,"total_tokens":3,"cost":1}}
data: [DONE])",
              R"(openai
{"choices":[{"message":{"content":[{"type":"text","text":"a"}],"refusal":null}}]})",
              R"(responses
{"status":"completed","output":[{"type":"message","content":[{"type":"output_text","text":"a"}]},
{"type":"function_call","name":"run","arguments":"{}"}],"usage":{"input_tokens":1}})",
              R"(anthropic
data: {"type":"message_start","message":{"content":[],"usage":{"input_tokens":1}}}
data: {"type":"content_block_start","index":0,"content_block":{"type":"tool_use","name":"run"}}
data: {"type":"content_block_delta","index":0,"delta":{"partial_json":"{}"}}
data: {"type":"message_delta","delta":{"stop_reason":"tool_use"},"usage":{"output_tokens":1}})",
              R"(ollama
{"message":{"thinking":"a","tool_calls":[{"function":{"name":"run","arguments":{"a":1}}}]}}
{"message":{"content":"b"},"done":true,"done_reason":"stop","prompt_eval_count":1})",
              R"(error
{"error":{"code":"a","param":"max_tokens","message":"at most 4096; try again in 1m2.5s"}})",
              "\n<think>a</think><tool_call>{\"name\":\"run\",\"arguments\":{\"a\":1}}</"
              "tool_call><|im_end|>",
              "\n<tool_call><function=run><parameter=a>1</parameter></function></tool_call>",
              "\n[run(a=1, b=['\\x41', {'c': None}])]", "cut\n[TOOL_CALLS]run[ARGS]{\"a\":",
              "json\n<|channel|>final<|message|>Here:\n```json\n{\"a\": True}\n```END"}};
}

}  // namespace decentd::fuzz
