// The rules that all backends share. The same words of a model lead to the same result.
#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "node/base/text/text.h"
#include "node/llm/compose/formats.h"
#include "node/llm/compose/make_models.h"
#include "tests/llm/http_server.h"
#include "tests/llm/testing.h"

namespace decentd::llm {
namespace {

using nlohmann::json;

// A reply that costs 10 and 5 tokens. `arguments`: of a native call of "run", or empty.
std::string ContractReply(const std::string& kind, const std::string& text, bool cut,
                          const std::string& arguments) {
  const auto call = [&](std::string_view before, std::string_view after) {
    return arguments.empty() ? "" : Concat(before, arguments, after);
  };
  const std::string said = json(text).dump(), reason = cut ? "\"length\"" : "\"stop\"";
  const std::string calls = call(R"(,"tool_calls":[{"function":{"name":"run","arguments":)", "}}]");
  const std::string counts = R"(,"usage":{"prompt_tokens":10,"completion_tokens":5}})";
  const std::string new_counts = R"(,"usage":{"input_tokens":10,"output_tokens":5}})";
  const std::map<std::string, std::string> replies = {
      {"openai", Concat(R"({"choices":[{"message":{"content":)", said, calls,
                        R"(},"finish_reason":)", reason, "}]", counts)},
      {"responses", Concat(R"({"output":[{"type":"message","content":[{"text":)", said, "}]}",
                           call(R"(,{"type":"function_call","name":"run","arguments":)", "}"), "],",
                           cut ? R"("incomplete_details":{"reason":"max_output_tokens"})"
                               : R"("status":"completed")",
                           new_counts)},
      {"anthropic",
       Concat(R"({"content":[{"type":"text","text":)", said, "}",
              call(R"(,{"type":"tool_use","name":"run","input":)", "}"), R"(],"stop_reason":)",
              cut ? "\"max_tokens\"" : "\"end_turn\"", new_counts)},
      {"ollama", Concat(R"({"message":{"content":)", said, calls, R"(},"done":true,"done_reason":)",
                        reason, R"(,"prompt_eval_count":10,"eval_count":5})")},
      {"exec", Concat(R"({"text":)", said, calls, R"(,"finish_reason":)", reason, counts)},
      {"scripted",
       Concat(R"({"answers":[{"answer":)",
              json(text + call(R"(<tool_call>{"name":"run","arguments":)", "}</tool_call>")).dump(),
              R"(,"finish_reason":)", reason, "}]}")}};
  return replies.at(kind);
}

class BackendContract : public testing::TestWithParam<std::string> {
 protected:
  // The answer with its calls and ending, or the reason of the abstention.
  std::string After(const std::string& text, bool cut = false, const std::string& arguments = "") {
    const std::string reply = ContractReply(GetParam(), text, cut, arguments);
    const TestFile file("reply.yaml", reply);
    const auto is_billed = [](const HttpServer::Request& request) {
      return !request.head.starts_with("POST /api/show");
    };
    HttpServer server([&](const auto& request, int) {
      return HttpServer::Response{200, is_billed(request) ? reply : "{}", ""};
    });
    OpenAiBackend http;
    http.url = server.url();
    http.format = GetParam();
    ModelsConfig config;
    config.answer = http;
    if (GetParam() == "exec") config.answer = ExecBackend{{"cat", file.path()}, ""};
    if (GetParam() == "scripted") config.answer = ScriptedBackend{file.path()};
    const auto result = AnswerNow(*MakeModels(config).value(), request_);
    const auto* answer = std::get_if<Answer>(&result);
    if (GetParam() != "scripted") {
      const uint64_t attempts =
          GetParam() == "exec" ? 1 : std::ranges::count_if(server.requests(), is_billed);
      const Usage usage = std::visit([](const auto& either) { return either.usage; }, result);
      EXPECT_EQ(usage.prompt_tokens, 10 * attempts);
      EXPECT_EQ(usage.discarded_completion_tokens, answer != nullptr ? 0 : 5 * attempts);
    }
    if (answer == nullptr) return std::string(AbstainReasonName(std::get<Abstain>(result).reason));
    std::string shown = answer->text;
    for (const ToolCall& call : answer->tool_calls) Append(shown, call.name, call.arguments);
    return Concat(shown, " / ", answer->finish_reason);
  }

  AnswerRequest request_ = Ask("Capital?");
};

TEST_P(BackendContract, ThoughtsAndMarkersAreRemoved) {
  EXPECT_EQ(After("<think>Milan?</think>Rome.<|im_end|>"), "Rome. / stop");
  EXPECT_EQ(After("<think>Milan?</think>"), "unusable");
  EXPECT_EQ(After("<think>Mil", true), "unusable");
  EXPECT_EQ(After("Ro", true), "Ro / length");
}

TEST_P(BackendContract, TheEarliestStopEndsTheText) {
  Edit(request_).sampling.stop = {"ND", " END"};
  EXPECT_EQ(After("Rome. END More", true), "Rome. / stop");
}

TEST_P(BackendContract, RequestedJsonIsExtractedAndChecked) {
  Edit(request_).sampling.response_format =
      R"({"type":"json_schema","json_schema":{"schema":{"required":["city"]}}})";
  EXPECT_EQ(After("Here:\n```json\n{\"city\":1}\n```"), "{\"city\":1} / stop");
  EXPECT_EQ(After("{\"town\":1}"), "unusable");
}

TEST_P(BackendContract, CallsAreExactAndChecked) {
  Edit(request_).offer.tools = {{"run", "", R"({"required":["id"]})"}};
  const std::string exact = R"({"id":18446744073709551617,"input":{"arguments":{}}})";
  EXPECT_EQ(After("", false, exact), "run" + exact + " / tool_calls");
  EXPECT_EQ(After(R"(<tool_call>{"name":"run","arguments":{"id":1}}</tool_call>)"),
            "run{\"id\":1} / tool_calls");
  EXPECT_EQ(After("", false, "{}"), "unusable");
  EXPECT_EQ(After("", false, R"({"id":1,"id":2})"), "unusable");
  Edit(request_).offer.use = ToolUse::kRequired;
  EXPECT_EQ(After("Rome."), "unusable");
  Edit(request_).offer.use = ToolUse::kNone;
  EXPECT_EQ(After("", false, exact), "unusable");
}

std::vector<std::string> AllBackends() {
  std::vector<std::string> names = {"exec", "scripted"};
  for (const WireFormat* format : WireFormats()) names.emplace_back(format->name);
  return names;
}

INSTANTIATE_TEST_SUITE_P(All, BackendContract, testing::ValuesIn(AllBackends()),
                         [](const auto& info) { return info.param; });

}  // namespace

}  // namespace decentd::llm
