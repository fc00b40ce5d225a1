// Properties of all wire formats, and of the schemas that they send.
#include <cstdint>
#include <map>
#include <random>
#include <set>
#include <string>
#include <utility>

#include "gmock/gmock.h"
#include "node/base/json/members.h"
#include "node/base/text/text.h"
#include "node/llm/backends/exec/exec_wire.h"
#include "node/llm/backends/http/reply_body.h"
#include "node/llm/backends/schemas.h"
#include "tests/llm/openai_testing.h"

namespace decentd::llm {
namespace {

using nlohmann::json;
using nlohmann::ordered_json;

TEST_F(OpenAiTest, EachFieldReachesEachFormatOrIsListed) {
  const std::map<std::string, void (*)(Conversation&)> fields = {
      {"max_tokens", [](auto& asked) { asked.sampling.max_tokens = 99; }},
      {"temperature", [](auto& asked) { asked.sampling.temperature = 0.5; }},
      {"top_p", [](auto& asked) { asked.sampling.top_p = 0.5; }},
      {"seed", [](auto& asked) { asked.sampling.seed = 7; }},
      {"stop", [](auto& asked) { asked.sampling.stop = {"END"}; }},
      {"form", [](auto& asked) { asked.sampling.response_format = R"({"type":"json_object"})"; }},
      {"effort", [](auto& asked) { asked.sampling.reasoning_effort = "max"; }},
      {"cache_key", [](auto& asked) { asked.sampling.cache_key = "key"; }},
      {"cache_mark", [](auto& asked) { asked.messages[1].cache_mark = true; }},
      {"image",
       [](auto& asked) {
         asked.messages[0].images = {{"image/png", "PNG"}};
       }},
      {"result_image",
       [](auto& asked) {
         asked.messages[2].images = {{"image/png", "PNG"}};
       }},
      {"strict", [](auto& asked) { asked.offer.tools[0].strict = true; }},
      {"required", [](auto& asked) { asked.offer.use = ToolUse::kRequired; }},
      {"none", [](auto& asked) { asked.offer.use = ToolUse::kNone; }},
      {"one_call", [](auto& asked) { asked.offer.one_call = true; }}};
  // A new field of Sampling does not compile here.
  [[maybe_unused]] const auto [limit, temperature, top_p, seed, stop, form, effort, key] =
      Sampling{};
  // The cleaning step enforces stop, one_call and strict.
  const std::set<std::string> not_sent = {
      "responses seed",   "responses stop",    "anthropic seed",  "anthropic cache_key",
      "ollama cache_key", "ollama cache_mark", "ollama one_call", "ollama strict"};
  ModelCall plain;
  Edit(plain) = {
      {{"user", "Go."}, {"assistant", "", {{"1", "run", "{}"}}}, {"tool", "ok", {}, "1"}},
      {},
      {{{"run", "", ""}}}};
  options_.requirements = {.cache = CacheRule{CacheMarks::kBreakpoints}};
  for (const auto& [name, set] : fields) {
    ModelCall call = plain;
    set(Edit(call));
    for (const WireFormat* format : WireFormats()) {
      options_.format = format->name;
      const std::string pair = Concat(format->name, " ", name);
      EXPECT_EQ(BodyOf(call) == BodyOf(plain), not_sent.contains(pair)) << pair;
      EXPECT_EQ(ContainsAny(BodyOf(call).dump(), {"UE5H"}), name.ends_with("image")) << pair;
    }
    EXPECT_EQ(ExecRequest(call, true) == ExecRequest(plain, true), name == "cache_mark") << name;
    EXPECT_FALSE(ContainsAny(ExecRequest(call), {"UE5H"}));
  }
}

TEST_F(OpenAiTest, TheOperatorsFieldsCountForTheRequirements) {
  options_.provider = "known";
  options_.temperature = 0;
  options_.format = "responses";
  options_.requirements = {{Quirk::kNoSamplingWithEffort}};
  options_.extra_body = R"({"reasoning_effort":"low","max_completion_tokens":99})";
  ModelCall call = CallFor("?");
  EXPECT_EQ(BodyOf(call)["reasoning"]["effort"], "low");
  EXPECT_EQ(BodyOf(call)["max_output_tokens"], 99);
  EXPECT_FALSE(BodyOf(call).contains("temperature"));
  options_.format = "anthropic";
  options_.extra_body = R"({"thinking":{"type":"adaptive"}})";
  Edit(call).messages.push_back({"assistant", "Answer: "});
  EXPECT_FALSE(BodyOf(call).contains("temperature"));
  EXPECT_EQ(BodyOf(call)["messages"][1]["content"][0]["text"], "Answer:");
}

TEST_F(OpenAiTest, ResultsFollowTheOrderOfTheirCalls) {
  ModelCall call;
  Edit(call).messages = {
      {"user", "Go."},
      {"assistant", "", {{"z", "run", "{}"}, {"y", "run", "{}"}, {"x", "run", "{}"}}},
      {"tool", "third", {}, "x"},
      {"tool", "first", {}, "z"}};
  for (const WireFormat* format : WireFormats()) {
    options_.format = format->name;
    EXPECT_THAT(BodyOf(call).dump(), testing::ContainsRegex("first.*no result.*third"));
  }
  options_.format = "ollama";
  const ordered_json messages = BodyOf(call)["messages"];
  for (size_t i = 0; i < 3; ++i) {
    EXPECT_EQ(messages[1]["tool_calls"][i].at("id"), messages[2 + i].at("tool_call_id"));
  }
}

TEST_F(OpenAiTest, TheCostFollowsEachWayOfCounting) {
  options_.list_prices = {{.prompt = 1, .completion = 10, .cached = 0.1, .cache_write = 2}};
  options_.requirements = {{Quirk::kReportsCost}};
  const std::pair<const char*, uint64_t> bills[] = {
      {R"({"total_tokens":2100})", 20'100},
      {R"({"completion_tokens_details":{"reasoning_tokens":1980}})", 20'100},
      {R"({"total_tokens":120,"completion_tokens_details":{"reasoning_tokens":15}})", 300},
      {R"({"prompt_tokens_details":{"cached_tokens":90,"cache_write_tokens":5}})", 224},
      {R"({"prompt_cache_hit_tokens":90})", 219},
      {R"({"total_tokens":210,"cache_read_input_tokens":90})", 309},
      {R"({"cache_read_input_tokens":1000})", 400},
      {R"({"cost":0.5})", 500'000},
      {R"({"cost":0.5,"is_byok":true,"cost_details":{"upstream_inference_cost":2}})", 2'500'000},
      {R"({"cost":0.5,"is_byok":true})", 300}};
  for (const auto& [more, cost] : bills) {
    json body = json::parse(ReplyBody("x"));
    body["usage"] = {{"prompt_tokens", 100}, {"completion_tokens", 20}};
    body["usage"].update(json::parse(more));
    Serve([body](const auto&, int) { return HttpServer::Response{200, body.dump(), ""}; });
    EXPECT_EQ(std::get<Completion>(Complete()).usage.cost_micro_usd, cost) << more;
  }
}

TEST_F(OpenAiTest, ARequestAsksForOneAnswer) {
  options_.extra_body = R"({"n":2})";
  EXPECT_FALSE(BodyOf(CallFor("?")).contains("n"));
}

TEST_F(OpenAiTest, TheWholePromptSelectsThePrice) {
  const auto cost = [&](json prompt, const char* more = "{}") {
    json body = json::parse(ReplyBody("x"));
    body["usage"] = {{"prompt_tokens", prompt}, {"completion_tokens", 20}};
    body["usage"].update(json::parse(more));
    Serve([body](const auto&, int) { return HttpServer::Response{200, body.dump(), ""}; });
    return std::get<Completion>(Complete()).usage.cost_micro_usd;
  };
  options_.list_prices = {{1, 10, 0.1, 2}, {3, 30, 0.3, 6, /*above_tokens=*/100}};
  EXPECT_EQ(cost(100), 300u);
  EXPECT_EQ(cost(101), 903u);
  EXPECT_EQ(cost(101, R"({"prompt_tokens_details":{"cached_tokens":100}})"), 633u);
  EXPECT_EQ(cost(100, R"({"prompt_tokens_details":{"cached_tokens":3}})"), 297u);
  EXPECT_EQ(cost(100, R"({"prompt_tokens_details":{"cached_tokens":7}})"), 294u);
  // A prompt with fewer tokens than its cache was counted without the cache.
  EXPECT_EQ(cost(100, R"({"prompt_tokens_details":{"cached_tokens":500}})"), 1'050u);
  EXPECT_EQ(cost(100, R"({"prompt_tokens_details":{"cached_tokens":90,"cache_write_tokens":50}})"),
            1'227u);
  // Tokens that are both read and written count once.
  EXPECT_EQ(cost(100, R"({"cached_tokens":90,"cache_creation_input_tokens":90})"), 219u);
  EXPECT_EQ(
      cost(100, R"({"cached_tokens":90,"cache_creation_input_tokens":50,"total_tokens":120})"),
      229u);
  EXPECT_EQ(cost(nullptr), std::nullopt);
  EXPECT_EQ(cost(100, R"({"cost":0.5})"), 300u);  // the unit of an unknown server's cost is unknown

  options_.requirements = {{Quirk::kReportsCost}};
  EXPECT_EQ(cost(100, R"({"cost":1e9})"), std::nullopt);
  options_.prompt_price = 2;
  EXPECT_EQ(cost(100, R"({"cost":0.5})"), 400u);

  options_.prompt_price.reset();
  options_.list_prices = {Prices{}};
  EXPECT_EQ(cost(nullptr), 0u);
}

TEST_F(OpenAiTest, TheOperatorsPricesWinOverAReportedCost) {
  options_.requirements = {{Quirk::kReportsCost}};
  const auto cost = [&](const char* usage) {
    json body = json::parse(ReplyBody("x"));
    body["usage"] = json::parse(usage);
    Serve([body](const auto&, int) { return HttpServer::Response{200, body.dump(), ""}; });
    return std::get<Completion>(Complete()).usage.cost_micro_usd;
  };
  const char* counted = R"({"prompt_tokens":100,"completion_tokens":20,"cost":0.5})";
  options_.prompt_price = 1;
  EXPECT_EQ(cost(counted), 500'000u);  // one price does not suffice
  options_.completion_price = 10;
  EXPECT_EQ(cost(counted), 300u);
  EXPECT_EQ(cost(R"({"cost":0.5})"), 500'000u);  // no tokens to apply them to
  options_.prompt_price = options_.completion_price = 0;
  EXPECT_EQ(cost(counted), 0u);
}

TEST_F(OpenAiTest, TheBillOfResponsesHasTheTotalAndSurvivesAnEmptyReply) {
  options_.format = "responses";
  Serve([](const auto&, int number) {
    const char* billed = R"({"output":[{"type":"message","content":[{"text":"x"}]}],
        "usage":{"input_tokens":100,"output_tokens":20,"total_tokens":2100}})";
    return HttpServer::Response{200, number == 0 ? R"({"output":[]})" : billed, ""};
  });
  EXPECT_EQ(std::get<Completion>(Complete()).usage.completion_tokens, 2000u);
}

TEST_F(OpenAiTest, TheBillOfResponsesHasAtMostThePromptInTheCache) {
  options_.format = "responses";
  options_.list_prices = {{.prompt = 1, .completion = 10, .cached = 0.1, .cache_write = 2}};
  Serve([](const auto&, int) {
    const char* billed = R"({"output":[{"type":"message","content":[{"text":"x"}]}],
        "usage":{"input_tokens":100,"output_tokens":20,
                 "input_tokens_details":{"cached_tokens":500,"cache_write_tokens":50}}})";
    return HttpServer::Response{200, billed, ""};
  });
  EXPECT_EQ(std::get<Completion>(Complete()).usage.cost_micro_usd, 210u);
}

TEST_F(OpenAiTest, AnInterruptedCallKeepsItsTokensAndHasNoKnownCost) {
  options_.prompt_price = options_.completion_price = 1;
  Serve([](const auto&, int number) {
    return HttpServer::Response{200, ReplyBody(""), "", number > 0};
  });
  const auto backend = Make();
  CallPromise result;
  backend->Complete(1, CallFor("?"), result.Setter());
  server_->WaitForRequests(2);
  backend->Cancel(1);
  const Usage usage = std::get<CallFailure>(result.Wait()).usage;
  EXPECT_EQ(usage.completion_tokens, 500u);
  EXPECT_EQ(usage.cost_micro_usd, std::nullopt);
}

TEST_F(OpenAiTest, AnInterruptedCallIsNotFreeAfterAFreeAttempt) {
  Serve([](const auto&, int number) { return HttpServer::Response{503, "", "", number > 0}; });
  const auto backend = Make();
  CallPromise result;
  backend->Complete(1, CallFor("?"), result.Setter());
  server_->WaitForRequests(2);
  backend->Cancel(1);
  EXPECT_EQ(std::get<CallFailure>(result.Wait()).usage.cost_micro_usd, std::nullopt);
}

// Replaces some values by values of other types.
void Damage(json& value, std::mt19937& random) {
  static const json kOdd = json::parse(R"([null, -1, "x", [], {}, [[1]], true])");
  if (random() % 12 == 0) {
    value = kOdd[random() % kOdd.size()];
  } else if (value.is_structured()) {
    for (json& inner : value) Damage(inner, random);
  }
}

TEST(WireFormats, DamagedStreamsAreReadAlikeAfterCompaction) {
  const json streams = json::parse(R"({
    "openai": [{"choices":[]}, {"choices":[{"delta":{"content":"a"}}]},
      {"choices":[{"delta":{"tool_calls":[{"id":"1","function":{"name":"f","arguments":"{"}}]}}]},
      {"choices":[{"delta":{"tool_calls":[{"function":{"arguments":"\"x\":1}"}}]},
                   "finish_reason":"tool_calls"}]},
      {"usage":{"prompt_tokens":7,"completion_tokens":3}}],
    "responses": [{"type":"response.created","response":{"status":"in_progress","output":[]}},
      {"type":"response.output_text.delta","delta":"a"},
      {"type":"response.completed","response":{"status":"completed","output":[
        {"type":"reasoning","content":[{"text":"hm"}]},{"type":"message","content":[{"text":"a"}]},
        {"type":"function_call","name":"f","arguments":"{\"x\":1}"}],
        "usage":{"input_tokens":7,"output_tokens":3}}}],
    "anthropic": [{"type":"message_start","message":{"content":[],"usage":{"input_tokens":7}}},
      {"type":"content_block_start","index":0,"content_block":{"type":"text","text":""}},
      {"type":"content_block_delta","index":0,"delta":{"text":"a"}}, {"type":"ping"},
      {"type":"content_block_start","content_block":{"type":"tool_use","name":"f","input":{}}},
      {"type":"content_block_delta","index":1,"delta":{"partial_json":"{\"x\":1}"}},
      {"type":"message_delta","delta":{"stop_reason":"tool_use"},
       "usage":{"input_tokens":null,"output_tokens":3}}],
    "ollama": [{"message":{"content":"a"},"done":false},
      {"message":{"tool_calls":[{"function":{"name":"f","arguments":{"x":1}}}]},"done":false},
      {"message":{},"done":true,"prompt_eval_count":7,"eval_count":3}]})");
  std::mt19937 random(1);
  for (const WireFormat* format : WireFormats()) {
    const auto meaning = [&](const std::string& body) {
      json whole;
      ReadReplyBody(*format, body, whole).IgnoreError();
      const TokenCounts tokens = format->count(whole);
      const auto reply = format->read(whole);
      if (!reply || reply->ending == Ending::kBroken) return std::string("broken");
      std::string text =
          Concat(tokens.prompt.value_or(0), "+", tokens.completion.value_or(0), reply->text);
      for (const ToolCall& call : reply->calls) Append(text, " ", call.name, call.arguments);
      return text;
    };
    for (int run = 0; run < 200; ++run) {
      std::string body, compacted;
      for (json chunk : streams.at(std::string(format->name))) {
        if (run > 0) Damage(chunk, random);
        for (std::string* text : {&body, &compacted}) Append(*text, "data: ", chunk.dump(), "\n\n");
        CompactStream(*format, compacted);
      }
      ASSERT_EQ(meaning(compacted), meaning(body)) << body;
      if (run > 0) continue;
      EXPECT_EQ(meaning(body), "7+3a f{\"x\":1}") << format->name;
      EXPECT_EQ(meaning(body.substr(0, body.size() / 2)), "broken") << format->name;
    }
  }
}

constexpr char kRichSchema[] = R"({"$defs":{"id":{"type":"integer","exclusiveMinimum":0}},
  "additionalProperties":false,"properties":{"const":{"allOf":[{"$ref":"#/$defs/id"}]},
  "kind":{"oneOf":[{"const":"a"},{"type":["string","null"]}]}}})";

TEST(Schemas, APlainSchemaDescribesWhatItLoses) {
  ordered_json schema = ordered_json::parse(kRichSchema);
  MakePlainSchema(schema);
  EXPECT_EQ(json(schema), json::parse(R"({"properties":{
    "const":{"type":"integer","description":"{\"exclusiveMinimum\":0}"},
    "kind":{"anyOf":[{"enum":["a"]},{"type":"string","nullable":true}]}}})"));
}

TEST_F(OpenAiTest, DamagedAndRecursiveSchemasGiveShortRequests) {
  std::mt19937 random(1);
  for (int run = 0; run < 100; ++run) {
    json form = {{"type", "json_schema"}, {"json_schema", {{"schema", json::parse(kRichSchema)}}}};
    for (const char* name : {"a", "b", "c"})
      form["json_schema"]["schema"]["properties"][name]["$ref"] = "#";
    Damage(form, random);
    ModelCall call = CallFor("?");
    Edit(call).sampling.response_format = form.dump();
    if (run % 2 == 0)
      Edit(call).offer.tools = {{"run", "", ValueAt(form, {"json_schema", "schema"}).dump()}};
    for (const WireFormat* format : WireFormats()) {
      options_.format = format->name;
      EXPECT_LT(BodyOf(call).dump().size(), 10'000u) << form;
    }
  }
}

}  // namespace

}  // namespace decentd::llm
