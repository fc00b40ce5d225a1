#include "node/llm/backends/http/server_error.h"

#include <gtest/gtest.h>

#include "node/llm/backends/http/retry_delay.h"

namespace decentd::llm {
namespace {

using nlohmann::json;
using std::chrono::milliseconds;

TEST(ServerError, DelaysAreReadAsServersWriteThem) {
  const std::pair<const char*, int64_t> delays[] = {
      {"2", 2'000},         {"0.5", 500},      {"20ms", 20},
      {"7.66s.", 7'660},    {"6m0s", 360'000}, {"1m26.4s", 86'400},
      {"3 seconds", 3'000}, {"1h", 3'600'000}, {"34.074824224s", 34'075}};
  for (const auto& [text, ms] : delays) {
    EXPECT_EQ(ParseDelay(text), milliseconds(ms)) << text;
  }
  // Soju06/codex-lb, pull request 1052
  EXPECT_EQ(ParseDelay("1h2m3s"), milliseconds(3'723'000));
  EXPECT_EQ(ParseDelay("2 hours"), std::chrono::hours(2));
  EXPECT_EQ(ParseDelay("500 milliseconds"), milliseconds(500));
  EXPECT_EQ(ParseDelay("1 day, 2 hrs and 30 min. 5 requests"), std::chrono::minutes(1'590));
  EXPECT_EQ(ParseDelay("30."), milliseconds(30'000));
  for (const char* none :
       {"", "soon", "-1", "nan", "1e300", "inf", "3 business days", "12:30 utc", "5-10 minutes"}) {
    EXPECT_EQ(ParseDelay(none), std::nullopt) << none;
  }
}

TEST(ServerError, TheServersOwnClockDatesItsDelay) {
  HttpReply reply{
      429,
      {{"retry-after", "Fri, 17 Dec 2100 12:00:30 GMT"}, {"date", "Fri, 17 Dec 2100 12:00:00 GMT"}},
      ""};
  EXPECT_EQ(ReadServerError(reply, nullptr, {}).delay, milliseconds(30'000));
  reply.headers = {{"x-ratelimit-remaining-tokens", "0"},
                   {"x-ratelimit-reset-tokens", "6m0s"},
                   {"x-ratelimit-remaining-requests", "9"},
                   {"x-ratelimit-reset-requests", "1h"}};
  EXPECT_EQ(ReadServerError(reply, nullptr, {}).delay, milliseconds(360'000));
}

// openai/codex#10055, openai/codex#38366
TEST(ServerError, ARateLimitWithinAStreamIsReadLikeItsStatus) {
  const auto in_stream = [](const char* message) {
    const json body = {{"error", {{"message", message}, {"code", "rate_limit_exceeded"}}}};
    return ReadServerError({200, {}, body.dump()}, body, {});
  };
  EXPECT_EQ(in_stream("Rate limit reached. Please try again in 14s.").delay, milliseconds(14'000));
  EXPECT_EQ(in_stream("Request too large: Limit 8000, Requested 9010.").problem.kind,
            ProblemKind::kPromptTooLong);
  EXPECT_EQ(in_stream("Rate limit reached on requests per day.").problem.kind,
            ProblemKind::kPermanent);
}

TEST(ServerError, AnOrdinaryWordRejectsNoParameter) {
  const nlohmann::ordered_json request = {{"model", "m"}, {"provider", {{"sort", "price"}}}};
  const json body = {{"error", {{"message", "Provider returned error"}}}};
  EXPECT_EQ(ReadServerError({400, {}, body.dump()}, body, {request}).problem.kind,
            ProblemKind::kRefused);
}

TEST(ServerError, EachRowOfTheTableIsReachedByItsExample) {
  for (const RejectionRow& row : RejectionTable()) {
    const SentRequest sent{
        {{"max_tokens", 1'000}, {"stop", "x"}, {"parallel_tool_calls", false}, {"reasoning", 1}},
        {row.with},
        1'000};
    const Diagnosis found = Diagnose(row.example, sent);
    EXPECT_EQ(found.row, &row) << row.example.words << " / " << found.row->example.words;
    EXPECT_EQ(found.remedy.steps.empty(), row.kind != ProblemKind::kRejected) << row.example.words;
  }
}

TEST(ServerError, NoWordsOverruleACode) {
  for (const RejectionRow& row : RejectionTable()) {
    const auto kind = [&](long status, const char* code) {
      return Diagnose({status, row.example.words, {code}}, {}).row->kind;
    };
    EXPECT_EQ(kind(529, "overloaded_error"), ProblemKind::kRepeatable) << row.example.words;
    EXPECT_EQ(kind(400, "content_filter"), ProblemKind::kContentFilter) << row.example.words;
    EXPECT_EQ(kind(400, "context_length_exceeded"), ProblemKind::kPromptTooLong);
  }
}

TEST(ServerError, NoWordsOverruleAParameter) {
  const SentRequest sent{{{"temperature", 0.5}, {"max_tokens", 1'000}, {"stop", "x"}},
                         {Trait::kTools, Trait::kForm, Trait::kImages}};
  const std::vector<Requirements> omitted = {{.fields = {{"temperature", ""}}}};
  for (const RejectionRow& row : RejectionTable()) {
    const Remedy remedy = Diagnose({400, row.example.words, {}, "temperature"}, sent).remedy;
    EXPECT_TRUE(remedy.lasting && remedy.steps == omitted) << row.example.words;
  }
}

TEST(ServerError, ReportedErrorsHaveTheirCauses) {
  using enum AbstainCause;
  const auto says = [](const char* message, const char* code = "") {
    return json{{"error", {{"message", message}, {"code", code}}}}.dump();
  };
  const struct {
    long status;
    std::string body;
    AbstainCause cause;
    const char* proxy = "";
  } cases[] = {
      // home-assistant/core#120072, anthropics/claude-code#1613, google-gemini/gemini-cli#24641
      {403, says("Not supported", "unsupported_country_region_territory"), kRegion},
      {403, says("Country, region, or territory not supported"), kRegion},
      {403, R"({"error": {"type": "forbidden", "message": "Request not allowed"}})", kRegion},
      {400, says("User location is not supported for the API use."), kRegion},
      // aws-samples/generative-bi-using-rag#361, zed-industries/zed#30496, anomalyco/opencode#8796
      {400, says("Access to Anthropic models is not allowed from unsupported countries"), kRegion},
      {451, says("Access to Anthropic models is not available in your region (IM)"), kRegion},
      {403, says("This model is not available in your country."), kRegion},
      {403, says("Access denied. Please check your network settings."), kRegion},
      {403, "<html><title>Attention Required! | Cloudflare</title></html>", kRegion},
      {401, says("Not authorized", "ip_not_authorized"), kRegion},
      // ollama/ollama#7772, gensyn-ai/rl-swarm#515, stavsap/comfyui-ollama#37
      {500, "<html><h1>Unable to connect</h1></html>", kProxy, "10.0.0.1:8888"},
      {502, "", kProxy, "10.0.0.1:8888"},
      {503, "", kProxy, "10.0.0.1:8888"},
      {403, "<html>Access Denied.</html>", kProxy, "10.0.0.1:8888"},
      {407, "", kProxy},
      {404, says("model: claude-sonet-5"), kUnknownModel},
      {404, R"({"error": "model 'lama' not found"})", kUnknownModel},
      {400, says("Model Not Exist"), kUnknownModel},
      {400, says("opnai/gpt-6 is not a valid model ID"), kUnknownModel},
      // Wei-Shaw/sub2api#1548, etalab-ia/OpenGateLLM#653, theopenco/llmgateway#1242
      {404, "404 page not found", kWrongApi},
      {404, "", kWrongApi},
      {400, says("The Responses API is not supported. Use /v1/chat/completions."), kWrongApi},
      {401, says("Who are you?"), kRejectedKey},
      {402, says("Pay."), kNoCredit},
      // continuedev/continue#9570, ai-christianson/RA.Aid#182
      {429, R"([{"error": {"code": 429, "status": "RESOURCE_EXHAUSTED", "message":
            "generate_content_free_tier_requests, limit: 0, model: gemini-3-pro\nPlease retry in 3.6s.",
            "details": [{"violations": [{"quotaId": "GenerateRequestsPerDayPerProjectPerModel"}]},
                        {"retryDelay": "3s"}]}}])", kNoCredit},
      {429, says("Gemini 2.5 Pro Preview doesn't have a free quota tier. Retry in 33s."), kNoCredit},
      {429, says("Quota exceeded for requests, limit: 0. Retry in 2s."), kNoCredit},
      {429, says("Request too large on tokens per min (TPM): Limit 0, Requested 9."), kNoCredit},
      {429, says("This would exceed the rate limit of 0 input tokens per minute."), kNoCredit},
      {403, says("This key lacks the scope model.request"), kForbidden},
      // Similar errors with other causes:
      {502, "", kOther},
      {500, says("runner has terminated"), kOther, "10.0.0.1:8888"},
      {401, "", kRejectedKey, "10.0.0.1:8888"},
      {451, says("Blocked"), kOther},
      {400, says("Invalid schema: unsupported keyword in properties.country"), kOther},
      {429, says("Too many requests in your region"), kOther},
      {429, says("generate_content_free_tier_requests, limit: 20, model: gemini-3-flash"), kOther},
      {429, says("Requests per second, limit: 0.5"), kOther},
      {429, says("This would exceed the rate limit of 30,000 input tokens per minute."), kOther},
  };
  for (const auto& [status, text, cause, proxy] : cases) {
    const json body = json::accept(text) ? json::parse(text) : json();
    const ServerError error = ReadServerError({status, {}, text, "", proxy}, body, {});
    EXPECT_EQ(error.problem.cause, cause) << error.problem.detail;
  }
}

TEST(ServerError, AHeaderCanStateAQuotaOfZero) {
  const json body = {{"object", "error"}, {"message", "Rate limit exceeded"}, {"code", "1300"}};
  HttpReply reply{429, {}, body.dump()};
  reply.headers = {{"x-ratelimit-limit-req-minute", "0"}, {"retry-after", "1"}};
  EXPECT_EQ(ReadServerError(reply, body, {}).problem.cause, AbstainCause::kNoCredit);
  reply.headers = {{"x-ratelimit-limit-req-minute", "30"},
                   {"x-ratelimit-remaining-req-minute", "0"}};
  EXPECT_EQ(ReadServerError(reply, body, {}).problem.kind, ProblemKind::kRepeatable);
}

// None of these may crash, whatever it is taken for.
TEST(ServerError, AnyJsonIsRead) {
  const json odd[] = {nullptr,
                      3,
                      "text",
                      json::array(),
                      {1, 2},
                      {{"error", 3}},
                      {{"error", {{"code", {1}}, {"message", {{"a", 1}}}}}},
                      {{"detail", {{{"loc", 3}}}}},
                      {{"choices", {{{"error", nullptr}}}}},
                      {{"error", {{"metadata", {{"raw", "{"}}}, {"details", {3}}}}}};
  for (const json& body : odd) {
    for (const long status : {200, 400, 429, 500}) {
      EXPECT_FALSE(ReadServerError({status, {}, body.dump()}, body, {}).problem.detail.empty());
    }
  }
}

}  // namespace
}  // namespace decentd::llm
