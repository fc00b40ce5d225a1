// The words of an error reach the abstention from any place, and keys do not. The forms of the
// errors follow the named public reports.
#include <gmock/gmock.h>

#include "node/base/text/text.h"
#include "node/llm/backends/exec/exec.h"
#include "node/llm/backends/http/reply_body.h"
#include "node/llm/backends/http/retry_delay.h"
#include "node/llm/compose/formats.h"
#include "node/llm/compose/make_models.h"
#include "node/llm/output/without_keys.h"
#include "tests/llm/openai_testing.h"

namespace decentd::llm {
namespace {

using testing::HasSubstr;
using testing::Not;

constexpr char kUpstreamKey[] = "Zq7xW2vB9nM4kL1pR8tY";

TEST_F(OpenAiTest, ReportedErrorsEndWithTheirWords) {
  const struct {
    const char* format;
    int status;
    std::string body;
    const char* words;
    bool breaks = false;
  } cases[] = {
      // crmne/ruby_llm#606
      {"responses", 520,
       "<!DOCTYPE html><!--[if lt IE 7]> <html class=\"ie6\"> <![endif]--><head><style>" +
           std::string(9'000, 'x') + "</style>\n<title>host | 520: Web server is\nfailing</title>",
       "server: host | 520: Web server is failing"},
      // HKUDS/nanobot#536: a gateway quotes such a page.
      {"openai", 502,
       R"({"error": {"message": "BadGatewayError: <html><div class=\"w\">Host error</div>"}})",
       "BadGatewayError: Host error"},
      // coddy-project/coddy-agent#106, about llama.cpp
      {"openai", 200,
       "error: {\"code\":400,\"message\":\"exceeds the context size\"}\n\ndata: [DONE]\n\n",
       "HTTP 400 from the model server: exceeds the context size"},
      // use-agent-os/agent-os#2271: the connection closes after the event.
      {"anthropic", 200,
       "event: error\ndata: {\"type\":\"error\",\"error\":{\"type\":\"overloaded_error\","
       "\"message\":\"Overloaded\"}}\n\n",
       "Overloaded", true},
      // apache/rocketmq-dashboard#2178
      {"openai", 200, "data: {\"error\":{\"message\":\"quota exceeded\"}}\n\ndata: [DONE]\n\n",
       "quota exceeded (3 attempts)"},
      // ollama/ollama#9782
      {"ollama", 500, R"({"error": "llama runner process has terminated: CUDA error"})",
       "CUDA error (3 attempts)"},
      // BerriAI/litellm#24902
      {"openai", 404, Concat("Not Found for url 'https://host/m?key=", kUpstreamKey, "'"),
       "?key=[secret]'"},
      {"openai", 401, R"({"error": "invalid_token", "error_description": "It has expired"})",
       "invalid_token: It has expired"},
      {"openai", 400,
       R"([{"error": {"message": "Invalid.", "details": [{"fields": [{"why": "Not here"}]}]}}])",
       "Invalid.: Not here"},
      {"openai", 405, R"({"message": "Invalid", "errors": {"region": ["is closed"]}})",
       "Invalid: is closed"},
      {"openai", 500, R"({"detail": [{"msg": "No way", "input": "the user's words"}]})",
       "No way (3 attempts)"},
      {"responses", 200, "event: error\ndata: upstream closed\n\n", "upstream closed"},
      {"ollama", 200, "{\"message\":{\"content\":\"a\"}}\n{\"error\":\"runner stopped\"}\n",
       "runner stopped"},
      {"anthropic", 200, "<html><body><h1>Sign in to the guest network</h1></body></html>",
       ": Sign in to the guest network"},
  };
  for (const auto& one : cases) {
    Serve([&](const auto&, int) {
      return HttpServer::Response{one.status, one.body,
                                  one.breaks ? "Content-Length: 99999\r\n" : "", false};
    });
    options_.format = one.format;
    options_.retry_time_ms = one.breaks || one.status == 502 ? 50 : 60'000;
    EXPECT_THAT(AbstainOf(Complete()).detail, HasSubstr(one.words));
  }
}

TEST_F(OpenAiTest, AnErrorWithoutAWrapperEndsAStream) {
  const auto result_with = [&](const char* event) {
    Serve([&](const auto&, int) {
      return HttpServer::Response{
          200,
          Concat(R"(data: {"choices":[{"delta":{"content":"Take 5"}}]})", "\n\ndata: ", event,
                 "\n\n", R"(data: {"choices":[{"delta":{},"finish_reason":"stop"}]})", "\n\n"),
          ""};
    });
    return Complete();
  };
  for (const char* error :
       {R"({"object":"error","message":"it died"})", R"({"code":500,"message":"it died"})",
        R"({"detail":"it died"})", R"({"type":"server_error","message":"it died"})",
        R"({"status":"error","message":"it died"})", R"({"detail":[{"msg":"it died"}]})",
        R"({"message":"it died"})", R"({"error_msg":"it died"})", R"({"code":"it died"})",
        R"({"errors":[{"message":"it died"}]})"}) {
    EXPECT_THAT(AbstainOf(result_with(error)).detail, HasSubstr("it died")) << error;
  }
  for (const char* harmless :
       {R"({"code":0,"message":"waiting","errors":[]})", R"({"errors":false})", R"({"errors":0})",
        R"({"content":[],"errors":["a tool was skipped"]})",
        R"({"type":"status","detail":"queued"})"}) {
    EXPECT_EQ(TextOf(result_with(harmless)), "Take 5") << harmless;
  }
}

TEST_F(OpenAiTest, AStreamThatStaysOpenEndsWithItsLastEvent) {
  const std::string start = "data: {\"choices\":[{\"delta\":{\"content\":\"Can\"}}]}\n\n";
  const auto result_with = [&](const char* rest, const char* ping = "") {
    Serve([&](const auto&, int) {
      return HttpServer::Response{
          200,   start + rest, "x-should-retry: false\r\nContent-Type: text/event-stream\r\n",
          false, true,         ping};
    });
    return Complete(CallFor("?", std::chrono::seconds(*rest == '\0' ? 2 : 30)));
  };
  EXPECT_EQ(TextOf(result_with("data: {\"choices\":[{\"delta\":{\"content\":\"berra\"},"
                               "\"finish_reason\":\"stop\"}]}\n\ndata: [DONE]\n\n")),
            "Canberra");
  EXPECT_THAT(
      AbstainOf(result_with("data: {\"error\":{\"message\":\"worker crashed\"}}\n\n")).detail,
      HasSubstr("worker crashed"));
  EXPECT_EQ(
      TextOf(result_with("data: {\"choices\":[{\"finish_reason\":\"stop\"}]}\n\ndata: [DONE]\n\n",
                         "data: {\"choices\":[]}\n\n")),
      "Can");
  EXPECT_THAT(AbstainOf(result_with("data: {\"error\":{\"message\":\"lost\"}}\n\n",
                                    "event: ping\ndata: {}\n\n"))
                  .detail,
              HasSubstr("lost"));
  // The model can still be thinking.
  EXPECT_EQ(AbstainOf(result_with("")).reason, AbstainReason::kModelTimedOut);
}

TEST_F(OpenAiTest, ALineInsideOfJsonEndsNoReply) {
  Serve([](const auto&, int) {
    return HttpServer::Response{200,
                                "{\"tried\": [\n{\"error\": \"lost\"}\n",
                                "Content-Type: application/json\r\n",
                                false,
                                true,
                                "{\"error\": \"lost\"}\n"};
  });
  EXPECT_EQ(AbstainOf(Complete(CallFor("?", std::chrono::seconds(2)))).reason,
            AbstainReason::kModelTimedOut);
}

TEST(ReplyBody, EachFormatHasALastEvent) {
  const WireFormat& format = *FindFormat("openai");
  for (const char* last : {R"(data: {"type":"message_stop"})", R"({"done":true})",
                           R"(data:{"type":"response.completed"})", "event: error\ndata: busy"}) {
    for (const char* ping : {"", ": ping\r\n\r\n", "event: ping\ndata: {\"type\": \"ping\"}\n\n"}) {
      EXPECT_TRUE(HasLastEvent(format, Concat("data: {}\n\n", last, "\n\n", ping, ping))) << last;
    }
  }
  for (const char* other : {R"({"done":false})", R"(data: {"error":null,"text":"data: [DONE]"})",
                            R"(data: {"text":"data: [DONE])", ": keep-alive", ""}) {
    EXPECT_FALSE(HasLastEvent(format, other)) << other;
  }
}

TEST_F(OpenAiTest, ALongErrorKeepsItsStartAndItsEnd) {
  std::string traceback = "Traceback:";
  for (int i = 0; i < 100; ++i) traceback += "\n  in größe";
  traceback += "\nRuntimeError: CUDA out of memory";
  Serve([&](const auto&, int) { return HttpServer::Response{500, traceback, "", false}; });
  EXPECT_THAT(AbstainOf(Complete()).detail,
              testing::AllOf(HasSubstr("Traceback"), HasSubstr("CUDA out of memory")));
}

TEST_F(OpenAiTest, ACauseInAHeaderIsShownWithoutTheKey) {
  account_.api_key = "short-key";
  for (const char* body : {"", R"({"error": "denied"})"}) {
    for (const char* header :
         {"WWW-Authenticate: Bearer error_description=\"short-key expired\"",  // RFC 6750
          "Proxy-Status: gateway; details=\"short-key expired\"",              // RFC 9209
          "X-Error-Message: short-key expired", "x-amzn-ErrorType: short-key expired"}) {
      Serve([&](const auto&, int) {
        return HttpServer::Response{401, body, Concat(header, "\r\nX-Message-Id: 4711\r\n"), false};
      });
      EXPECT_THAT(AbstainOf(Complete()).detail,
                  testing::AllOf(HasSubstr("[secret] expired"), Not(HasSubstr("4711"))));
    }
  }
}

TEST_F(OpenAiTest, AnEscapedKeyIsHiddenToo) {
  account_.api_key = "p@ss/w+d";
  for (const char* echo : {"p%40ss%2Fw%2Bd", "p%2540ss/w%2bd", R"(p@ss\\\/w\\u002bd)",
                           R"(p@ss\/w\u002Bd)", "p&#64;ss&#x2F;w+d"}) {
    Serve([&](const auto&, int) {
      return HttpServer::Response{401, Concat(R"({"error": "no )", echo, R"( here"})"), "", false};
    });
    EXPECT_THAT(AbstainOf(Complete()).detail, HasSubstr("no [secret] here")) << echo;
  }
}

TEST_F(OpenAiTest, ARejectedKeyNamesItsVariableAndTheCause) {
  Serve([](const auto&, int) { return HttpServer::Response{401, "no", "", false}; });
  options_.api_key_env = "MY_KEY";
  EXPECT_THAT(AbstainOf(Complete()).detail,
              testing::AllOf(HasSubstr("MY_KEY"), Not(HasSubstr("quotation"))));
  account_.api_key = Concat("\"", kKey, "\"");
  EXPECT_THAT(AbstainOf(Complete()).detail,
              testing::AllOf(HasSubstr("MY_KEY"), HasSubstr("quotation marks")));
  account_.api_key = Concat(kKey, "\r");
  EXPECT_THAT(MessageOf(MakeHttpBackend(options_, options_, account_, FindFormat).status()),
              HasSubstr("MY_KEY"));
}

TEST_F(OpenAiTest, ARejectedKeyCostsOneRequestAndNamesItsProvider) {
  Serve([](const auto&, int) { return HttpServer::Response{401, "no", "", false}; });
  options_.provider = "groq";
  options_.api_key_env = "GROQ_API_KEY";
  ModelCall call = CallFor("?");
  call.on_text = [](const auto&) {};
  EXPECT_THAT(AbstainOf(Complete(call)).detail, HasSubstr("keys set groq"));
  EXPECT_EQ(server_->requests().size(), 1u);
}

TEST_F(OpenAiTest, AHeaderReplacesThatOfTheNodeAndItsSecretIsHidden) {
  Serve([](const auto&, int) { return HttpServer::Response{401, "no hunter2", "", false}; });
  options_.headers = {{"authorization", "Basic hunter2", "LOGIN"}};
  EXPECT_THAT(AbstainOf(Complete()).detail, HasSubstr("no [secret]"));
  EXPECT_THAT(server_->requests().at(0).head,
              testing::AllOf(HasSubstr("authorization: Basic hunter2\r\n"), Not(HasSubstr(kKey))));
}

TEST(ErrorWords, ZeroNamesNoWait) {
  HttpReply reply{429,
                  {{"retry-after-ms", "0"},
                   {"retry-after", "Wed, 21 Oct 2015 07:28:00 GMT"},
                   {"x-ratelimit-remaining", "0"},
                   {"x-ratelimit-reset", "0s"}},
                  ""};
  EXPECT_FALSE(RetryDelay(reply, {}, "retry after 0 seconds"));
  reply.headers["retry-after"] = "3";
  EXPECT_EQ(RetryDelay(reply, {}, ""), std::chrono::seconds(3));
}

TEST_F(OpenAiTest, AReplyInAnotherFormatNamesThatFormatAndIsPaidOnce) {
  const std::pair<std::string, std::string> replies[] = {
      {"openai", ReplyBody("4")},
      {"openai", R"(data: {"choices": [{"delta": {"content": "4"}, "finish_reason": "stop"}]})"},
      {"responses", R"({"status": "completed", "output": []})"},
      {"anthropic", R"({"content": [{"type": "text", "text": "4"}], "stop_reason": "end_turn"})"},
      {"ollama", R"({"message": {"content": "4"}, "done": true})"}};
  for (const WireFormat* expected : WireFormats()) {
    for (const auto& reply : replies) {
      if (reply.first == expected->name) continue;
      Serve([&](const auto&, int) { return HttpServer::Response{200, reply.second, "", false}; });
      options_.format = expected->name;
      const Abstain abstain = AbstainOf(Complete());
      EXPECT_EQ(abstain.cause, AbstainCause::kWrongApi) << expected->name << ": " << abstain.detail;
      EXPECT_THAT(abstain.detail, HasSubstr("backend: " + reply.first));
      EXPECT_EQ(server_->requests().size(), 1U);
    }
  }
}

TEST_F(OpenAiTest, AModelHasAnErrorFromItsFirstFailureToItsNextSuccess) {
  account_.api_key = "abcdefgh/ijklmnop/qrstuvwx";
  std::unique_ptr<Models> models;
  std::vector<std::string> logged;
  ModelErrors during;
  Serve([&](const auto&, int number) {
    if (number == 2) during = models->errors();
    const char* escaped = R"({"error": "no abcdefgh\/ijklmnop\/qrstuvwx"})";
    return HttpServer::Response{number < 2 ? 503 : 200, number < 2 ? escaped : ReplyBody("4"), "",
                                false};
  });
  models =
      ComposeModels(Make(), nullptr, "", {}, BuiltInPrompts(), {},
                    [&](const std::string&, const Abstain& why) { logged.push_back(why.detail); });
  AnswerNow(*models, Ask("?"));
  EXPECT_THAT(logged, testing::ElementsAre("HTTP 503 from the model server: no [secret]"));
  EXPECT_THAT(during.answer, HasSubstr("HTTP 503"));
  EXPECT_EQ(during.judge, "");
  EXPECT_EQ(models->errors(), ModelErrors{});
}

TEST(ErrorWords, AProgramsErrorHasItsWordsAndNoKey) {
  ::setenv("SOME_API_KEY", "abcdefghijklmnopqrst", 1);
  const std::pair<std::string, const char*> cases[] = {
      {R"(echo '{"error": {"message": "no credit"}}')", "no credit"},
      {"echo 'usage limit reached'; exit 1", "usage limit reached"},
      {"echo \"rejected $SOME_API_KEY.\" >&2; exit 1", "rejected [secret]."},
      // HolmesGPT/holmesgpt#2010
      {Concat("echo 'HTTPStatusError: https://host/m?key=", kUpstreamKey, "' >&2; exit 1"),
       "?key=[secret]"}};
  for (const auto& [script, words] : cases) {
    ExecBackend options;
    options.command = {"/bin/sh", "-c", script};
    EXPECT_THAT(AbstainOf(CompleteNow(**MakeExec(options, 1), CallFor("?"))).detail,
                HasSubstr(words));
  }
}

TEST(ErrorWords, OnlyKeysAreHidden) {
  for (const std::string kept : {"set api_key: OPENROUTER_API_KEY", "Bearer authentication failed",
                                 "model task-specific-distillation-v2 not found"}) {
    EXPECT_EQ(WithoutLikelyKeys(kept), kept);
  }
  for (const char* before : {"Bearer ", "x-api-key: ", "\"api_key\": \"", "&token=", "sk-"}) {
    EXPECT_THAT(WithoutLikelyKeys(Concat(before, kUpstreamKey)), Not(HasSubstr("M4kL1p")));
  }
}

}  // namespace
}  // namespace decentd::llm
