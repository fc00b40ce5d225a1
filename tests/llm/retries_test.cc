// The bounds of failing calls, in virtual time.
#include "node/llm/backends/http/retries.h"

#include <gmock/gmock.h>

#include <array>
#include <functional>
#include <map>
#include <random>

#include "node/base/text/text.h"
#include "node/llm/answering.h"
#include "node/llm/backends/http/attempts.h"
#include "node/llm/compose/formats.h"
#include "tests/llm/testing.h"

namespace decentd::llm {
namespace {

using nlohmann::json;
using std::chrono::seconds;
using testing::HasSubstr;

HttpReply ErrorReply(long status, const std::string& words, const std::string& wait = "") {
  HttpReply reply{status, {}, json{{"error", {{"message", words}}}}.dump()};
  if (!wait.empty()) reply.headers["retry-after"] = wait;
  return reply;
}

HttpReply GoodReply() { return {200, {}, R"({"choices": [{"message": {"content": "4"}}]})"}; }

class RetriesTest : public testing::Test {
 protected:
  struct Played {
    std::optional<Abstain> abstain{};
    Clock::duration time{};
    int requests = 0, max_equal = 0;
    json last_body{};
  };
  using Server = std::function<HttpReply(const json& body, Clock::duration time)>;

  // Each call belongs to a new round, and has 15 minutes.
  Played Play(const Server& server, ModelCall call = CallFor("?")) {
    const Clock::time_point start = now_;
    call.deadline = start + seconds(900);
    call.round = TestRound(std::to_string(random_()));
    options_.model = "tiny";
    ModelMemory memory;
    Attempts attempts(call, options_, FindFormat, memory);
    Retries::Call state;
    std::map<std::string, int> bodies;
    Played played;
    std::optional<CallResult> result;
    while (!result) {
      auto next = attempts.Next();
      if (auto* failure = std::get_if<CallFailure>(&next)) {
        result = *failure;
        break;
      }
      const std::string& body = std::get<Attempts::Request>(next).body;
      ++played.requests;
      played.max_equal = std::max(played.max_equal, ++bodies[body]);
      played.last_body = json::parse(body);
      auto outcome = attempts.Read(server(played.last_body, now_ - start));
      if (auto* ended = std::get_if<CallResult>(&outcome)) result = *ended;
      if (auto* setback = std::get_if<Setback>(&outcome)) {
        const auto at = retries_->After(*setback, call, state, now_, random_());
        now_ = at.value_or(now_);
        if (!at) result = setback->failure;
      }
    }
    played.time = now_ - start;
    const auto finished = FinishAnswer(*result);
    if (const auto* abstain = std::get_if<Abstain>(&finished)) played.abstain = *abstain;
    return played;
  }
  Played Always(const HttpReply& reply, ModelCall call = CallFor("?")) {
    return Play([&](const json&, Clock::duration) { return reply; }, std::move(call));
  }
  Played FailsFor(seconds time, const HttpReply& reply) {
    return Play([&](const json&, Clock::duration at) { return at < time ? reply : GoodReply(); });
  }
  void Restart() { retries_.emplace(std::chrono::milliseconds(500), seconds(60)); }
  void SetUp() override { Restart(); }

  ModelCall AnyCall() {
    ModelCall call = CallFor("?");
    Conversation& asked = Edit(call);
    if (random_() % 2 != 0) asked.offer.tools.push_back({"step", "Does a step", "{}"});
    if (random_() % 2 != 0) asked.sampling.max_tokens = 1 + random_() % 64'000;
    if (random_() % 2 != 0) asked.sampling.stop = {"END"};
    if (random_() % 4 == 0) asked.sampling.reasoning_effort = "low";
    if (random_() % 4 == 0) asked.sampling.response_format = R"({"type":"json_object"})";
    return call;
  }

  // In the forms of servers and proxies, with the phrases and codes that the table knows.
  HttpReply AnyError(long status, std::string& words) {
    const auto& table = RejectionTable();
    const ErrorFacts& known = table[random_() % table.size()].example;
    words = Concat("mishap ", random_() % 100'000);
    for (uint64_t more = random_() % 3; more > 0; --more) {
      const std::string& phrase = table[random_() % table.size()].example.words;
      if (!phrase.empty()) Append(words, " ", phrase);
    }
    const json error = {{"message", words},
                        {"code", known.codes.empty() ? "" : known.codes[0]},
                        {"param", known.parameter}};
    const std::string bodies[] = {
        json{{"error", error}}.dump(),
        json{{"error", words}}.dump(),
        json{{"detail", words}}.dump(),
        words,
        Concat("<html><style>", std::string(500, 'x'), "</style><h1>", words, "</h1></html>"),
        Concat("event: error\ndata: ", error.dump(), "\n\n")};
    if (random_() % 8 == 0) return {status, {{"x-should-retry", "true"}}, bodies[0]};
    return {status, {}, bodies[random_() % std::size(bodies)]};
  }

  OpenAiBackend options_;
  Clock::time_point now_{};
  std::mt19937_64 random_{45};
  std::optional<Retries> retries_;
};

TEST_F(RetriesTest, AnyErrorEndsSoonWithItsWords) {
  for (long status = 400; status < 600; ++status) {
    const bool temporary =
        status == 408 || status == 429 || status == 529 || (status >= 502 && status <= 504);
    const bool usual = temporary || status == 400 || status == 413 || status == 500;
    for (int i = 0; i < (usual ? 24 : 4); ++i) {
      Restart();
      options_.format = std::array{"openai", "responses", "anthropic", "ollama"}[i % 4];
      std::string words;
      const HttpReply reply = AnyError(status, words);
      SCOPED_TRACE(Concat(options_.format, " ", status, " ", reply.body));
      const Played played = Always(reply, AnyCall());
      ASSERT_TRUE(played.abstain);
      EXPECT_THAT(played.abstain->detail, HasSubstr(words));
      EXPECT_LE(played.time, seconds(60));
      EXPECT_LE(played.max_equal, temporary ? 30 : 3);
      EXPECT_LE(played.requests, 64);
    }
  }
}

TEST_F(RetriesTest, ChangingErrorsEndSoonToo) {
  for (int i = 0; i < 100; ++i) {
    Restart();
    std::string words;
    const auto server = [&](const json&, Clock::duration) {
      return AnyError(std::array{400, 429, 500, 502, 503, 503, 504, 520}[random_() % 8], words);
    };
    const Played played = Play(server, AnyCall());
    EXPECT_LE(played.time, seconds(60));
    EXPECT_THAT(played.abstain.value().detail, HasSubstr(words));
  }
}

TEST_F(RetriesTest, AnUnknownErrorGetsThreeRequests) {
  const Played played = Always(ErrorReply(500, "XML syntax error on line 3: unexpected EOF"));
  EXPECT_EQ(played.requests, 3);
  EXPECT_THAT(played.abstain.value().detail, HasSubstr("XML syntax error"));
}

TEST_F(RetriesTest, AfterAMinuteEachCallGetsOneAttemptUntilASuccess) {
  for (const long status : {429, 502, 503, 529}) {
    const HttpReply reply = ErrorReply(status, "you have reached your weekly usage limit");
    EXPECT_EQ(Always(reply).time, seconds(60));
    now_ += std::chrono::hours(3);
    EXPECT_EQ(Always(reply).requests, 1);
    retries_->OnSuccess();
    EXPECT_FALSE(FailsFor(seconds(20), reply).abstain);
    retries_->OnSuccess();
  }
}

TEST_F(RetriesTest, CallsThatTheirRoundsEndAddUpToAnOutage) {
  const ModelCall call = CallFor("?");
  for (int hook = 0; hook < 3; ++hook) {
    EXPECT_FALSE(retries_->in_outage()) << hook;
    Retries::Call state;
    for (int second = 0; second <= 5; ++second) {
      Setback setback{Setback::Kind::kUnavailable, {}};
      retries_->After(setback, call, state, now_ + seconds(second), 0);
    }
    now_ += std::chrono::hours(1);
  }
  EXPECT_TRUE(retries_->in_outage());
}

TEST_F(RetriesTest, AClientsRequestStartsNoOutage) {
  for (const long status : {400, 413, 500, 520}) {
    for (int i = 0; i < 5; ++i, now_ += seconds(30)) Always(ErrorReply(status, "no"));
  }
  for (const HttpReply& reply : {ErrorReply(504, "too slow"), ErrorReply(429, "too many tokens")}) {
    Restart();
    EXPECT_EQ(Always(reply).time, seconds(60));
    EXPECT_FALSE(retries_->in_outage());
    EXPECT_FALSE(FailsFor(seconds(20), ErrorReply(503, "busy")).abstain);
    EXPECT_EQ(Always(reply).requests, 1) << "two rounds have failed so";
  }
}

TEST_F(RetriesTest, AServerHasTimeToLoadItsModel) {
  for (const long status : {400, 500, 503}) {
    Restart();
    const Played played = FailsFor(seconds(20), ErrorReply(status, "Loading model"));
    EXPECT_FALSE(played.abstain) << status;
    EXPECT_LE(played.time, seconds(30));
  }
}

TEST_F(RetriesTest, ANamedWaitCountsIfItFitsTheDeadline) {
  for (const HttpReply& reply : {ErrorReply(429, "busy", "120"), ErrorReply(503, "busy", "120"),
                                 ErrorReply(429, "Please try again in 2m0s.")}) {
    Restart();
    const Played played = FailsFor(seconds(400), reply);
    EXPECT_FALSE(played.abstain);
    EXPECT_EQ(played.requests, 5);
  }
  EXPECT_EQ(Always(ErrorReply(429, "busy", "86400")).requests, 1);
}

TEST_F(RetriesTest, AWaitInLargeOrUnknownUnitsProlongsNoCall) {
  for (const char* wait :
       {"2 hours", "3 days", "1 week", "1 month", "2 Stunden", "1 billing cycle"}) {
    Restart();
    EXPECT_LE(Always(ErrorReply(429, Concat("Try again in ", wait))).time, seconds(60)) << wait;
  }
}

TEST_F(RetriesTest, ALongWaitIsInterruptedAfterFiveMinutes) {
  EXPECT_LT(FailsFor(seconds(1), ErrorReply(429, "busy", "800")).time, seconds(301));
}

TEST_F(RetriesTest, TheOperatorSetsAnotherTime) {
  retries_.emplace(std::chrono::milliseconds(500), seconds(300));
  EXPECT_EQ(Always(ErrorReply(503, "busy")).time, seconds(300));
}

TEST_F(RetriesTest, AFullContextEndsTheCallImmediately) {
  for (const long status : {400, 413, 500, 502}) {
    const Played played = Always(ErrorReply(status, "the request exceeds the context size"));
    EXPECT_EQ(played.requests, 1);
    EXPECT_EQ(played.abstain.value().cause, AbstainCause::kContextLength);
  }
}

TEST_F(RetriesTest, ATokenLimitIsLoweredAndNeverDropped) {
  ModelCall call = CallFor("?");
  Edit(call).sampling.max_tokens = 32'000;
  for (const int form : {0, 1, 2, 3}) {
    const auto server = [&](const json& body, Clock::duration) {
      const int limit = body.value("max_tokens", 0);
      const HttpReply errors[] = {
          ErrorReply(413, Concat("Request too large on tokens per minute (TPM): Limit 8000, ",
                                 "Requested ", limit + 979)),
          ErrorReply(413, "tokens per minute: Limit 8000"),
          ErrorReply(400, "max_tokens above 7000 is not supported"),
          ErrorReply(400, "Bad request")};
      return limit + 979 > 8'000 ? errors[form] : GoodReply();
    };
    const Played played = Play(server, call);
    EXPECT_FALSE(played.abstain) << form;
    EXPECT_EQ(played.requests, 2) << form;
    EXPECT_GE(played.last_body.value("max_tokens", 0), 4'000) << form;
  }
  const HttpReply by_prompt = ErrorReply(413, "tokens per minute: Limit 8000, Requested 41000");
  EXPECT_EQ(Always(by_prompt, call).abstain.value().cause, AbstainCause::kContextLength);
}

TEST_F(RetriesTest, TheNodeEnforcesASettingThatTheServerRejectsInAnyWords) {
  ModelCall call = CallFor("?");
  Edit(call).sampling.stop = {"4"};
  const auto server = [](const json& body, Clock::duration) {
    return body.contains("stop")
               ? ErrorReply(400, "Ungültige Anfrage")
               : HttpReply{200, {}, R"({"choices":[{"message":{"content":"34"}}]})"};
  };
  EXPECT_FALSE(Play(server, call).abstain);
}

TEST_F(RetriesTest, ARejectedEffortOfTheOperatorDoesNotCostTheTools) {
  ModelCall call = CallFor("?");
  Edit(call).offer.tools.push_back({"step", "Does a step", "{}"});
  options_.provider = "openai";
  options_.requirements.quirks.insert(Quirk::kNoSamplingWithEffort);
  for (const char* extra : {R"({"reasoning_effort":"low"})", R"({"reasoning":{"effort":"low"}})"}) {
    for (const char* param : {"reasoning_effort", "reasoning.effort", ""}) {
      options_.extra_body = extra;
      const json error = {{"message", "this effort is not allowed with tools"}, {"param", param}};
      const auto server = [&](const json& body, Clock::duration) {
        const bool has_effort = body.contains("reasoning_effort") || body.contains("reasoning");
        return has_effort ? HttpReply{400, {}, json{{"error", error}}.dump()} : GoodReply();
      };
      const Played played = Play(server, call);
      EXPECT_FALSE(played.abstain) << extra << param;
      EXPECT_TRUE(played.last_body.contains("tools")) << extra << param;
    }
  }
}

}  // namespace
}  // namespace decentd::llm
