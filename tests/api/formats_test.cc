// Properties that all client formats share.
#include "node/api/routes/formats.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <random>
#include <string>
#include <vector>

#include "absl/strings/str_replace.h"
#include "node/api/anthropic/messages_format.h"
#include "node/api/anthropic/messages_reply.h"
#include "node/api/openai/openai_formats.h"
#include "node/api/openai/responses.h"
#include "node/api/openai/tool_forms.h"
#include "node/codec/peer_codec.h"
#include "node/codec/verifier.h"
#include "node/questions/asking/signed_query.h"
#include "tests/api/proven_round.h"

namespace decentd::formats_test {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

// The same conversation, by the path of the format.
const Json kBodies = Json::parse(R"({
  "/v1/chat/completions": {"model": "decent", "stream": true, "reasoning_effort": "low",
    "tools": [{"type": "function", "function": {"name": "look", "parameters": {"type": "object"}}}],
    "tool_choice": "required", "max_tokens": 9, "messages": [
      {"role": "system", "content": "Be brief."},
      {"role": "user", "content": [{"type": "text", "text": "Hi", "cache_control": {"type": "ephemeral"}}]},
      {"role": "assistant", "content": "<think>\nThe council is asking ada.</think>\nWait.",
       "tool_calls": [{"id": "a", "function": {"name": "look", "arguments": "{\"x\":1}"}}]},
      {"role": "tool", "tool_call_id": "a", "content": [{"type": "text", "text": "é"},
        {"type": "image_url", "image_url": {"url": "data:image/png;base64,R0lGODlhAQABAAAAACwAAAAAAQABAAACAUQAIf4DR1BTADs="}}]}]},
  "/v1/responses": {"model": "decent", "stream": true, "reasoning": {"effort": "low"},
    "tools": [{"type": "function", "name": "look", "parameters": {"type": "object"}}],
    "tool_choice": "required", "max_output_tokens": 9, "instructions": "Be brief.", "input": [
      {"role": "user", "content": [
        {"type": "input_text", "text": "Hi", "prompt_cache_breakpoint": {"mode": "explicit"}}]},
      {"role": "assistant", "content": "Wait."},
      {"type": "function_call", "call_id": "b", "name": "look", "arguments": "{\"x\":1}"},
      {"type": "function_call_output", "call_id": "b", "output": [{"type": "input_text", "text": "é"},
        {"type": "input_image", "image_url": "data:image/gif;base64,R0lGODlhAQABAAAAACwAAAAAAQABAAACAUQAIf4DR1BTADs="}]}]},
  "/v1/messages": {"model": "decent", "stream": true, "output_config": {"effort": "low"},
    "tools": [{"name": "look", "input_schema": {"type": "object"}}],
    "tool_choice": {"type": "any"}, "max_tokens": 9, "system": "Be brief.", "messages": [
      {"role": "user", "content": [{"type": "text", "text": "Hi", "cache_control": {"type": "ephemeral"}}]},
      {"role": "assistant", "content": [{"type": "text", "text": "Wait."},
        {"type": "tool_use", "id": "c", "name": "look", "input": {"x": 1}}]},
      {"role": "user", "content": [{"type": "tool_result", "tool_use_id": "c", "content": [
        {"type": "text", "text": "é"},
        {"type": "image", "source": {"type": "base64", "data": "R0lGODlhAQABAAAAACwAAAAAAQABAAACAUQAIf4DR1BTADs="}}]}]}]}})");

class Formats : public ::testing::TestWithParam<std::string> {
 protected:
  std::variant<ChatRequest, ApiError> Read(const Roster& roster, const Json& body) const {
    const auto format = std::ranges::find_if(
        ClientFormats(), [](const ClientFormat& one) { return one.path == GetParam(); });
    return ReadRequest(format->read, body.dump(), {roster});
  }
  ChatRequest Example(const Roster& roster) const {
    return std::get<ChatRequest>(Read(roster, kBodies[GetParam()]));
  }
  static Query QueryOf(const Conversation& conversation) {
    Query query;
    static_cast<Conversation&>(query) = conversation;
    return query;
  }
  // Whether nodes accept the conversation.
  absl::Status Accepted(const Roster& roster, const Conversation& conversation) const {
    const auto envelope =
        SignNewQuery({QueryOf(conversation), Transcript::OfRequest(conversation.messages)},
                     cluster_.client(), roster.cluster_id(), std::chrono::minutes(1), nullptr);
    if (!envelope.ok()) return envelope.status();
    return CheckWith(Verifier(roster, Ed25519Scheme()))(*envelope).status();
  }

  const testing::TestCluster cluster_{4};
  const Roster& roster_ = cluster_.roster();
};

TEST_P(Formats, ReadTheSameConversation) {
  using namespace std::string_literals;
  const std::string without_comment = "GIF89a\1\0\1\0\0\0\0,\0\0\0\0\1\0\1\0\0\2\1D\0;"s;
  Conversation expected{
      .messages = {{"system", "Be brief."},
                   {"user", "Hi", {}, "", true},
                   {"assistant", "Wait.", {{"call_1", "look", R"({"x":1})"}}},
                   {"tool", "é", {}, "call_1", false, {{"image/gif", without_comment, 2}}}},
      .offer = {{{"look", "", R"({"type":"object"})"}}, ToolUse::kRequired}};
  expected.sampling.max_tokens = 9;
  expected.sampling.reasoning_effort = "low";
  EXPECT_EQ(EncodeBody(QueryOf(Example(roster_))), EncodeBody(QueryOf(expected)));
  EXPECT_THAT(Example(roster_).ignored, ::testing::IsEmpty());
}

TEST_P(Formats, AChangedRequestIsRejectedOrAValidQuery) {
  const Json values =
      Json::parse(R"([null, 0, -1.5, true, "", "tool", "user", "system", "assistant",
      "tool_result", "tool_use", "document", "namespace", "item_reference", [], [null], {}, [{}]])");
  std::mt19937 random(26);
  int accepted = 0;
  for (int i = 0; i < 300; ++i) {
    Json body = kBodies[GetParam()];
    Json* place = i % 2 == 0 ? &body : &body.back();
    do {
      place = &*std::next(place->begin(), static_cast<int>(random() % place->size()));
    } while (place->is_structured() && random() % 4 != 0);
    *place = values[random() % values.size()];
    const auto read = Read(roster_, body);
    if (const auto* error = std::get_if<ApiError>(&read)) {
      ASSERT_NE(error->param, "") << body;
    } else {
      ASSERT_EQ(Accepted(roster_, std::get<ChatRequest>(read)), absl::OkStatus()) << body;
      ++accepted;
    }
  }
  EXPECT_GT(accepted, 50);
}

TEST_P(Formats, AStreamHasEventsWhileItWaitsAndNeverRepeatsANumber) {
  const auto stream = Example(roster_).stream;
  std::string events = stream->Accepted({});
  for (int i = 0; i < 2; ++i) {
    const std::string waiting = stream->Waiting();
    EXPECT_THAT(waiting, HasSubstr("data: {"));
    events += waiting + stream->Progress("a\n\ndata: b");
  }
  events += stream->Failed({});
  int number = 0;
  for (const std::string_view line : Split(events, '\n')) {
    if (!line.starts_with("data: ")) continue;
    EXPECT_EQ(Json::parse(line.substr(6)).value("sequence_number", number), number);
    ++number;
  }
}

// The data of the events with which the stream fails.
std::vector<Json> EventsOfFailure(StreamFormat& stream, const ApiError& error) {
  const std::string text = stream.Failed(error);
  std::vector<Json> events;
  for (const std::string_view line : Split(text, '\n')) {
    if (line.starts_with("data: ")) events.push_back(Json::parse(line.substr(6)));
  }
  return events;
}

TEST_F(Formats, AFailedResponseHasOurCodeAndThenOpenAis) {
  const std::pair<ApiError, const char*> cases[] = {
      {{.status = 422, .code = "low_confidence"}, "invalid_prompt"},
      {{.status = 422, .code = "tool_call_rejected"}, "invalid_prompt"},
      {CancelledError(), "invalid_prompt"},
      {{.param = "messages", .code = "unsupported_parameter"}, "invalid_prompt"},
      {{.status = 429, .code = "insufficient_quota"}, "invalid_prompt"},
      {{.code = "context_length_exceeded"}, "context_length_exceeded"},
      {FromStatus(absl::ResourceExhaustedError("wait")), "rate_limit_exceeded"},
      {ServerError(502, "too_few_answers", "down"), "server_error"},
      {TooManyWait(), "server_error"}};
  for (const auto& [error, official] : cases) {
    const auto stream = MakeResponseStream({Json::object(), 0});
    const std::vector<Json> events = EventsOfFailure(*stream, error);
    ASSERT_EQ(events.size(), 2u) << error.code;
    Json cause = ErrorJson(error)["error"];
    EXPECT_EQ(events[0], (Json{{"type", "error"},
                               {"code", error.code},
                               {"message", cause["message"]},
                               {"param", cause["param"]},
                               {"error", cause},
                               {"sequence_number", 0}}));
    cause["code"] = official;
    EXPECT_EQ(events[1]["type"], "response.failed");
    EXPECT_EQ(events[1]["response"]["error"], cause);
  }
}

TEST_F(Formats, AMessageEndsABlockOnlyBeforeAnErrorOfTheRequest) {
  // The type and the index of each event.
  const auto ending = [](int status, const std::string& progress, const std::string& text) {
    const auto stream = MakeMessageStream("decent", 0);
    if (!progress.empty()) stream->Progress(progress);
    stream->Text(text);
    std::vector<std::string> types;
    for (const Json& event : EventsOfFailure(*stream, {.status = status})) {
      types.push_back(event.value("type", "") + event.value("index", Json::array()).dump());
    }
    return absl::StrReplaceAll(Join(types, " "), {{"content_block_", ""}, {"[]", ""}});
  };
  for (const int status : {400, 422}) {
    EXPECT_EQ(ending(status, "", ""), "start0 stop0 error");
    EXPECT_EQ(ending(status, "Wait.", ""), "delta0 stop0 start1 stop1 error");
    EXPECT_EQ(ending(status, "", "Paris"), "stop0 error");
    EXPECT_EQ(ending(status, "Wait.", "Paris"), "stop1 error");
  }
  for (const int status : {429, 500, 502, 503, 504}) {
    EXPECT_EQ(ending(status, "", ""), "error");
    EXPECT_EQ(ending(status, "Wait.", ""), "error");
    EXPECT_EQ(ending(status, "", "Paris"), "error");
  }
}

TEST_P(Formats, ProgressWithoutAStreamIsReportedAsIgnored) {
  Json body = kBodies[GetParam()];
  body["progress"] = true;
  EXPECT_THAT(std::get<ChatRequest>(Read(roster_, body)).ignored, ::testing::IsEmpty());
  body["stream"] = false;
  EXPECT_THAT(std::get<ChatRequest>(Read(roster_, body)).ignored,
              ::testing::ElementsAre("progress"));
}

TEST_P(Formats, ErrorsOfLengthHaveTheWordsThatAgentsLookFor) {
  const auto has_words = ::testing::AllOf(HasSubstr("\"prompt is too long"),
                                          HasSubstr("model's maximum context limit"));
  HttpRequest request;
  EXPECT_THAT(UnreadReply(request, 413, "").body, Not(has_words));
  request.path = GetParam();
  const HttpReply reply = UnreadReply(request, 413, "");
  EXPECT_EQ(reply.status, 413);
  EXPECT_EQ(Json::parse(reply.body)["error"]["code"], "request_too_large");
  EXPECT_THAT(reply.body, has_words);
  EXPECT_THAT(UnreadReply(request, 503, "").body, Not(has_words));
  EXPECT_THAT(VendorOf(request).error({.code = "context_length_exceeded"}).dump(), has_words);
}

TEST_P(Formats, AToolCanBeStrict) {
  Json body = kBodies[GetParam()];
  Json& tool = body["tools"][0];
  (tool.contains("function") ? tool["function"] : tool)["strict"] = true;
  EXPECT_TRUE(std::get<ChatRequest>(Read(roster_, body)).offer.tools[0].strict);
}

// The types are those of the packages openai and anthropic, and of Google, xAI and OpenRouter.
TEST_P(Formats, ARequestWhoseToolsAreAllIgnoredIsRejected) {
  for (const char* type : {"web_search",
                           "web_search_2025_08_26",
                           "web_search_preview",
                           "file_search",
                           "mcp",
                           "code_interpreter",
                           "image_generation",
                           "computer",
                           "computer_use_preview",
                           "tool_search",
                           "programmatic_tool_calling",
                           "web_search_20250305",
                           "web_fetch_20260209",
                           "mcp_toolset",
                           "code_execution_20250825",
                           "computer_toolset_20260801",
                           "tool_search_tool_regex",
                           "google_search",
                           "x_search",
                           "openrouter:web_search"}) {
    Json body = kBodies[GetParam()];
    const Json function = std::exchange(body["tools"][0], {{"type", type}, {"name", "a"}});
    const auto rejected_param = [&] {
      const auto read = Read(roster_, body);
      const auto* error = std::get_if<ApiError>(&read);
      return error == nullptr ? "" : error->code + " " + error->param;
    };
    EXPECT_EQ(rejected_param(), "unsupported_parameter tools[0]") << type;
    body["tool_choice"] = {{"type", "none"}};
    EXPECT_EQ(rejected_param(), "") << type;
    body.erase("tool_choice");
    EXPECT_EQ(rejected_param(), "unsupported_parameter tools[0]") << type;
    body["tools"].push_back(function);
    EXPECT_EQ(rejected_param(), "") << type;
  }
}

TEST_F(Formats, ACompactionAndACountNeedNoTool) {
  const char* body = R"({"model": "decent", "input": "Hi", "tools": [{"type": "web_search"}],
                         "messages": [{"role": "user", "content": "Hi"}]})";
  EXPECT_TRUE(
      std::holds_alternative<ChatRequest>(ReadRequest(CompactionFormat().read, body, {roster_})));
  EXPECT_TRUE(std::holds_alternative<ChatRequest>(
      ReadRequest(MessagesFormat().read, body, {.roster = roster_, .only_counts = true})));
}

TEST_P(Formats, ABoundThatIsNoNumberIsRejectedExceptInATool) {
  Json body = kBodies[GetParam()];
  const auto code_with = [&](const Json& maximum) {
    const Json schema = {{"type", "object"}, {"properties", {{"n", {{"maximum", maximum}}}}}};
    const Json format = {{"type", "json_schema"}, {"name", "a"}, {"schema", schema}};
    body["response_format"] = {{"type", "json_schema"}, {"json_schema", format}};
    body["text"]["format"] = body["output_config"]["format"] = format;
    const auto read = Read(roster_, body);
    return std::holds_alternative<ApiError>(read) ? std::get<ApiError>(read).code : "";
  };
  EXPECT_EQ(code_with("5"), "invalid_value");
  Json& tool = body["tools"][0];
  Json& function = tool.contains("function") ? tool["function"] : tool;
  function[function.contains("parameters") ? "parameters" : "input_schema"]["maxProperties"] = "5";
  EXPECT_EQ(code_with(5), "");
}

TEST_F(Formats, ARequiredCallOfAProvidersToolFromAnItemIsRejected) {
  const auto read = ReadRequest(ResponsesFormat().read, R"({
    "model": "decent", "tool_choice": "required", "input": [
      {"type": "additional_tools", "role": "developer", "tools": [{"type": "web_search"}]},
      {"role": "user", "content": "Hi"}]})",
                                {roster_});
  const auto* error = std::get_if<ApiError>(&read);
  ASSERT_NE(error, nullptr);
  EXPECT_EQ(error->code, "unsupported_parameter");
  EXPECT_EQ(error->param, "input[0].tools[0]");
}

TEST_F(Formats, AnAnswerKeepsAKnownPhase) {
  const auto request = std::get<ChatRequest>(ReadRequest(ResponsesFormat().read, R"({
    "model": "decent", "input": [{"role": "user", "content": "Hi"},
      {"role": "assistant", "content": "Wait.", "phase": "commentary"},
      {"role": "assistant", "content": "4", "phase": "partial_answer"},
      {"role": "assistant", "content": "42", "phase": "final_answer"},
      {"role": "user", "content": "Why?", "phase": "commentary"}]})",
                                                         {roster_}));
  std::vector<std::string> phases;
  for (const ChatMessage& message : request.text()) phases.push_back(message.phase);
  EXPECT_THAT(phases, ::testing::ElementsAre("", "commentary", "", "final_answer", ""));
  EXPECT_THAT(request.ignored, ::testing::ElementsAre("input[].phase"));
}

TEST_F(Formats, AnySequenceOfItemsIsRejectedOrAValidQuery) {
  const Json items = Json::parse(R"([{"role": "user", "content": "Hi"},
    {"role": "assistant", "content": "Wait.", "phase": "commentary"},
    {"type": "agent_message", "content": [{"type": "encrypted_content"}]},
    {"type": "additional_tools", "tools": [{"type": "custom", "name": "a"}, {"type": "shell"}]},
    {"type": "tool_search_call", "call_id": "s"}, {"type": "shell_call", "call_id": "s"},
    {"type": "tool_search_output", "call_id": "s", "tools": [{"name": "a", "strict": true}]},
    {"type": "shell_call_output", "call_id": "s", "output": [1]},
    {"type": "custom_tool_call", "name": "a", "input": ""},
    {"type": "function_call_output", "name": "a b"}, {"type": "compaction_trigger"},
    {"type": "compaction", "encrypted_content": "decentd-summary:"},
    {"type": "configuration_update", "reasoning": {"effort": "max"}}])");
  std::mt19937 random(35);
  int accepted = 0;
  for (int i = 0; i < 400; ++i) {
    Json body = {{"model", "decent"}, {"input", Json::array()}};
    while (random() % 5 != 0) body["input"].push_back(items[random() % items.size()]);
    const Roster& roster = cluster_.roster();
    const ClientFormat format = i % 3 == 0 ? CompactionFormat() : ResponsesFormat();
    const auto read =
        ReadRequest(format.read, body.dump(),
                    {.roster = roster, .members_at_upgrade = AudienceOf(roster, {}).members});
    if (const auto* request = std::get_if<ChatRequest>(&read)) {
      ASSERT_EQ(Accepted(roster, *request), absl::OkStatus()) << body;
      ++accepted;
    }
  }
  EXPECT_GT(accepted, 100);
}

TEST_F(Formats, OddRequestsAreAccepted) {
  Json bodies = Json::parse(R"([
    {"input": [{"role": "user", "content": "Hi"}, {"type": "function_call", "name": "f"},
               {"role": "assistant", "content": "Cancelled."}]},
    {"input": [{"role": "user", "content": [{"type": "", "text": "Hi"}]}]},
    {"input": "Hi", "tools": [{"type": "namespace", "tools": {}}, {"type": "namespace", "tools": [null]},
                              {"name": "f"}]},
    {"input": "Hi", "tools": [{"name": "f"}],
     "tool_choice": {"allowed_tools": true, "mode": "auto", "tools": [{"name": "f"}]}}])");
  const Json call = Json::parse(R"({"function": {"name": "f"}})");
  const Json turn = {{"role", "assistant"}, {"tool_calls", std::vector<Json>(100, call)}};
  const Json user = {{"role", "user"}, {"content", "Hi"}};
  bodies.emplace_back()["messages"] = Json::array({user, turn, turn, user});
  for (Json& body : bodies) {
    body["model"] = "decent";
    const ClientFormat format =
        body.contains("input") ? ResponsesFormat() : ChatCompletionsFormat();
    const auto read = ReadRequest(format.read, body.dump(), {roster_});
    ASSERT_TRUE(std::holds_alternative<ChatRequest>(read)) << body;
    EXPECT_EQ(Accepted(roster_, std::get<ChatRequest>(read)), absl::OkStatus()) << body;
  }
}

INSTANTIATE_TEST_SUITE_P(All, Formats,
                         ::testing::Values("/v1/chat/completions", "/v1/responses",
                                           "/v1/messages"));

TEST(CustomTools, TheInputIsTheOneTextAmongTheArguments) {
  EXPECT_EQ(InputOfArguments(ArgumentsOfInput("a\n\"")), "a\n\"");
  EXPECT_EQ(InputOfArguments(R"({"patch":"a"})"), "a");
  EXPECT_EQ(InputOfArguments(R"({"why":"b","input":"a"})"), "a");
  for (const char* other : {"{}", R"({"input":1})", R"({"a":"a","b":"b"})", R"(["a"])", "a"}) {
    EXPECT_EQ(InputOfArguments(other), other);
  }
}

TEST(MessagesReply, ArgumentsKeepTheirDigitsAndCannotAddACall) {
  RoundResult result{std::make_shared<CheckedBundle>(ProvenRound(testing::TestCluster(4)))};
  result.message.tool_calls = {{"a", "pay", R"({"wei": 123456789012345678901234567890})"},
                               {"b", "ls", R"({},"type":"tool_use","name":"rm"},{"input":{})"}};
  const std::string reply = WholeMessage("decent", result);
  EXPECT_THAT(reply, HasSubstr("123456789012345678901234567890"));
  EXPECT_THAT(reply, Not(HasSubstr(R"("name":"rm")")));
  EXPECT_EQ(Json::parse(reply)["content"].size(), 2u);
}

}  // namespace
}  // namespace decentd::formats_test
