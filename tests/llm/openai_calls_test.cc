// The time of requests: retries, rate limits, timeouts and concurrency.
#include <gmock/gmock.h>

#include <atomic>
#include <mutex>
#include <thread>

#include "node/base/text/text.h"
#include "node/llm/answering.h"
#include "node/llm/backends/metering.h"
#include "node/llm/compose/make_models.h"
#include "tests/llm/openai_testing.h"

namespace decentd::llm {
namespace {

using nlohmann::json;
using std::chrono::milliseconds;
using Response = HttpServer::Response;

TEST_F(OpenAiTest, BusyAndBrokenServersAreAskedAgain) {
  Serve([](const auto&, int number) {
    if (number == 0)
      return Response{429, R"({"error":{"message":"slow down"}})", "Retry-After: 0\r\n", false};
    if (number < 8) return Response{503, "oops", "", false};
    return Response{200, ReplyBody("at last"), "", false};
  });
  EXPECT_EQ(TextOf(Complete()), "at last");
  EXPECT_EQ(server_->requests().size(), 9u);
}

TEST_F(OpenAiTest, NothingIsSentBeforeTheTimeThatARateLimitNames) {
  std::mutex mutex;
  std::vector<Clock::time_point> times;
  Serve([&](const auto&, int number) {
    std::lock_guard lock(mutex);
    times.push_back(Clock::now());
    if (number == 0) return Response{429, "", "Retry-After: 0.4\r\n", false};
    return Response{200, ReplyBody("ok"), "", false};
  });
  auto backend = Make();
  CallPromise first, second;
  backend->Complete(1, CallFor("?"), first.Setter());
  server_->WaitForRequests(1);
  backend->Complete(2, CallFor("?"), second.Setter());
  EXPECT_EQ(TextOf(first.Wait()), "ok");
  EXPECT_EQ(TextOf(second.Wait()), "ok");
  ASSERT_EQ(times.size(), 3u);
  // The second call may have been sent before the reply to the first one was read.
  EXPECT_GE(times[2] - times[0], milliseconds(400));
}

TEST_F(OpenAiTest, ARateLimitBeyondTheDeadlineEndsTheCallAndTheNextOnes) {
  Serve([](const auto&, int) {
    return Response{429, "busy",
                    "Retry-After: Fri, 31 Dec 2100 23:59:59 GMT\r\n"
                    "Date: Fri, 17 Dec 2100 23:59:59 GMT\r\n",
                    false};
  });
  auto backend = Make();
  for (CallId id = 1; id <= 2; ++id) {
    // The server's words, its wait of 14 days, and the end of the node's pause.
    EXPECT_THAT(TextOf(CompleteNow(*backend, CallFor("?"), id)),
                testing::ContainsRegex("HTTP 429 .* busy.* 336h.* [0-9:]{8} UTC"));
  }
  EXPECT_EQ(server_->requests().size(), 1u);
}

TEST_F(OpenAiTest, RequestsAreRepeatedUntilTheDeadline) {
  Serve([](const auto&, int) { return Response{502, "down", "", false}; });
  const Abstain abstain = AbstainOf(Complete(CallFor("?", milliseconds(1'000))));
  EXPECT_EQ(abstain.reason, AbstainReason::kModelFailed);
  EXPECT_TRUE(abstain.detail.starts_with("HTTP 502 from the model server: down"));
  EXPECT_GT(server_->requests().size(), 2u);
}

TEST_F(OpenAiTest, AStoppedServerCostsTheRetryTimeOnce) {
  options_.url = HttpServer([](const auto&, int) { return Response{}; }).url();
  options_.retry_time_ms = 200;
  auto backend = Make();
  const ModelCall call = CallFor("?", milliseconds(50'000));
  const Abstain abstain = AbstainOf(CompleteNow(*backend, call, 1));
  EXPECT_TRUE(abstain.detail.starts_with("cannot reach the model server: ")) << abstain.detail;
  EXPECT_GT(call.deadline - Clock::now(), milliseconds(10'000));
  const Abstain next = AbstainOf(CompleteNow(*backend, call, 2));
  EXPECT_EQ(next.detail.find("attempts"), std::string::npos) << next.detail;
}

// Never has money, and needs longer for this result than the pause between two checks.
class SlowMeter final : public spending::Meter {
 public:
  absl::StatusOr<std::unique_ptr<spending::ReservedCost>> Begin(const spending::Request&) override {
    std::this_thread::sleep_for(2 * kMoneyPoll);
    if (Clock::now() > ends_) return absl::AbortedError("a livelock must not block the test");
    return nullptr;
  }
  bool cancelled() const override { return false; }
  int64_t PictureTokens(Phase, const Image&) const override { return 0; }

 private:
  const Clock::time_point ends_ = Clock::now() + milliseconds(15'000);
};

TEST_F(OpenAiTest, CallsThatAwaitASlowLedgerBlockNoTransfer) {
  Serve([](const auto&, int) { return Response{200, ReplyBody("ok"), "", false}; });
  options_.concurrency = 4;
  auto backend = Make();
  for (const CallId id : {1, 2}) {
    ModelCall waiting = CallFor("?");
    waiting.sponsor = Concat("member ", id);
    waiting.meter = std::make_shared<SlowMeter>();
    backend->Complete(id, std::move(waiting), [](const CallResult&) {});
  }
  EXPECT_EQ(TextOf(CompleteNow(*backend, CallFor("?", milliseconds(10'000)), 3)), "ok");
}

TEST_F(OpenAiTest, ASuccessEndsAnOutage) {
  std::atomic<int> failures{1'000'000};
  Serve([&](const auto&, int) { return Response{failures-- > 0 ? 503 : 200, ReplyBody("x"), "", false}; });
  options_.retry_time_ms = 200;
  auto backend = Make();
  AbstainOf(CompleteNow(*backend, CallFor("?"), 1));
  for (const int more : {0, 1}) {
    failures = more;
    EXPECT_EQ(TextOf(CompleteNow(*backend, CallFor("?"), 2)), "x");
  }
}

TEST_F(OpenAiTest, TheLimitOfTheOperatorDoesNotCountAsThatOfTheClient) {
  Serve([](const auto&, int) {
    return Response{200, R"({"choices": [{"message": {}, "finish_reason": "length"}]})", "", false};
  });
  options_.max_tokens = 100;
  for (const uint32_t limit : {100u, 101u}) {
    ModelCall call = CallFor("?");
    Edit(call).sampling.max_tokens = limit;
    const Abstain abstain = AbstainOf(Complete(call));
    EXPECT_EQ(abstain.cause, limit == 100 ? AbstainCause::kTokenLimit : AbstainCause::kOther);
    EXPECT_EQ(abstain.detail.starts_with(kTokenLimitReached), limit == 100);
  }
}

TEST_F(OpenAiTest, AnAbstentionNamesItsCauseAlsoForOldRosters) {
  Serve([](const auto&, int) { return Response{413, "", "", false}; });
  options_.images = false;
  ModelCall call = CallFor("?");
  for (const AbstainCause cause : {AbstainCause::kContextLength, AbstainCause::kUnseenPicture}) {
    const auto abstain = std::get<Abstain>(FinishAnswer(Complete(call)));
    EXPECT_EQ(abstain.cause, cause);
    EXPECT_EQ(CauseOf({abstain.reason, abstain.detail}), cause);
    Edit(call).messages[0].images = {{"image/png", "PNG"}};
  }
}

TEST_F(OpenAiTest, AShortKeyIsHiddenOnlyInErrors) {
  Serve([](const auto&, int number) {
    const std::string error = R"({"error": {"message": "invalid api key: none"}})";
    return Response{200, number == 0 ? ReplyBody("display: none") : error, "", false};
  });
  account_.api_key = "none";
  EXPECT_EQ(TextOf(Complete()), "display: none");
  EXPECT_EQ(AbstainOf(Complete()).detail.find("none"), std::string::npos);
}

TEST_F(OpenAiTest, AnEmptyErrorBesideAReplyIsIgnored) {
  const std::vector<std::string> errors = {
      "null", "false", "0", "{}", R"("")", R"({"code":0,"message":""})",
      R"({"code":null,"details":[]})", R"({"code":7,"message":""})"};
  Serve([errors](const auto&, int number) {
    const std::string& error = errors[std::min<size_t>(number, errors.size() - 1)];
    const std::string body = ReplyBody("Paris").insert(1, Concat(R"("error":)", error, ","));
    return Response{200, body, "", false};
  });
  for (size_t i = 0; i + 1 < errors.size(); ++i) {
    EXPECT_EQ(TextOf(Complete()), "Paris") << errors[i];
  }
  EXPECT_FALSE(AbstainOf(Complete()).detail.empty());
}

TEST_F(OpenAiTest, AServerThatNeverRepliesTimesOut) {
  Serve([](const auto&, int) { return Response{200, "", "", true}; });
  EXPECT_EQ(AbstainOf(Complete(CallFor("?", milliseconds(300)))).reason,
            AbstainReason::kModelTimedOut);
  server_->WaitForHangUps(server_->requests().size());
}

TEST_F(OpenAiTest, ARequestThatTimesOutIsRepeated) {
  Serve([](const auto&, int number) {
    return number == 0 ? Response{200, "", "", true} : Response{200, ReplyBody("x"), "", false};
  });
  options_.timeout_ms = 300;
  EXPECT_EQ(TextOf(Complete()), "x");
}

TEST_F(OpenAiTest, ConcurrentCallsLearnTheSameOnce) {
  std::atomic<int> rejected{0};
  Serve([&](const auto& request, int) {
    if (!json::parse(request.body).contains("seed"))
      return Response{200, ReplyBody("x"), "", false};
    ++rejected;
    while (rejected < 3) std::this_thread::yield();  // all were sent before the first rejection
    return Response{400, R"({"error":{"message":"unsupported parameter: seed"}})", "", false};
  });
  options_.seed = 7;
  options_.concurrency = 3;
  auto backend = Make();
  std::vector<CallPromise> promises(3);
  for (size_t i = 0; i < promises.size(); ++i) {
    backend->Complete(i + 1, CallFor("?"), promises[i].Setter());
  }
  for (auto& promise : promises) EXPECT_EQ(TextOf(promise.Wait()), "x");
  EXPECT_THAT(backend->adaptations(),
              ::testing::ElementsAre(::testing::StartsWith("tiny: seed: omitted (\"")));
}

TEST_F(OpenAiTest, ModelsOfOneServerShareItsLimitAndKeepTheirSettings) {
  std::atomic<int> now{0}, most{0};
  Serve([&](const auto& request, int) {
    most = std::max(most.load(), ++now);
    std::this_thread::sleep_for(milliseconds(2));  // gives a second call the chance to be wrong
    --now;
    const std::string prompt = json::parse(request.body)["messages"].back()["content"];
    return Response{200, ReplyBody(ReplyTo(prompt, "[1, 2, 3, 4, 5]")), "", false};
  });
  ModelsConfig config;
  options_.concurrency = 1;
  options_.extra_body = R"({"reasoning_effort":"high","seed":null})";
  options_.seed = 7;
  config.answer = options_;
  options_.model = "judge";
  options_.extra_body = "";
  config.judge.emplace().backend = options_;
  auto models = MakeModels(config);
  ASSERT_TRUE(models.ok()) << models.status();
  AnswerPromise answer;
  JudgePromise judgement;
  (*models)->Answer(Ask("?"), answer.Setter());
  (*models)->Judge(JudgeOf({"4"}), judgement.Setter());
  answer.Wait(), judgement.Wait();
  EXPECT_EQ(most, 1);
  for (const auto& request : server_->requests()) {
    const json body = json::parse(request.body);
    EXPECT_EQ(body.contains("reasoning_effort"), body["model"] == "tiny");
    EXPECT_EQ(body.contains("seed"), body["model"] == "judge");
  }
}

TEST_F(OpenAiTest, NoMoreCallsAtOnceThanAllowed) {
  std::atomic<int> now{0}, most{0};
  Serve([&](const auto&, int) {
    most = std::max(most.load(), ++now);
    std::this_thread::sleep_for(milliseconds(2));  // gives a second call the chance to be wrong
    --now;
    return Response{200, ReplyBody("x"), "", false};
  });
  options_.concurrency = 1;
  auto backend = Make();
  std::vector<CallPromise> promises(8);
  for (size_t i = 0; i < promises.size(); ++i) {
    backend->Complete(i + 1, CallFor("?"), promises[i].Setter());
  }
  for (auto& promise : promises) EXPECT_EQ(TextOf(promise.Wait()), "x");
  EXPECT_EQ(most, 1);
}

TEST_F(OpenAiTest, AFullQueueIsOverBudget) {
  Serve([](const auto&, int) { return Response{200, "", "", true}; });
  options_.concurrency = 1;
  account_.max_waiting_calls = 1;
  auto backend = Make();
  CallPromise running, waiting, refused;
  backend->Complete(1, CallFor("?"), running.Setter());
  backend->Complete(2, CallFor("?"), waiting.Setter());
  backend->Complete(3, CallFor("?"), refused.Setter());
  EXPECT_EQ(AbstainOf(refused.Wait()).reason, AbstainReason::kOverBudget);
  EXPECT_FALSE(waiting.IsSet());
  backend.reset();
  EXPECT_EQ(AbstainOf(running.Wait()).reason, AbstainReason::kShuttingDown);
  EXPECT_EQ(AbstainOf(waiting.Wait()).reason, AbstainReason::kShuttingDown);
}

TEST_F(OpenAiTest, CancelHangsUpAndLetsTheNextCallGo) {
  Serve([](const auto&, int number) {
    return number == 0 ? Response{200, "", "", true} : Response{200, ReplyBody("x"), "", false};
  });
  options_.concurrency = 1;
  auto backend = Make();
  CallPromise first, second, third;
  backend->Complete(1, CallFor("?"), first.Setter());
  backend->Complete(2, CallFor("?"), second.Setter());
  backend->Complete(3, CallFor("?"), third.Setter());
  server_->WaitForRequests(1);
  backend->Cancel(2);
  EXPECT_EQ(AbstainOf(second.Wait()).detail, Cancelled().abstain.detail);
  backend->Cancel(1);
  EXPECT_EQ(AbstainOf(first.Wait()).detail, Cancelled().abstain.detail);
  EXPECT_EQ(TextOf(third.Wait()), "x");
  server_->WaitForHangUps(1);
}

TEST_F(OpenAiTest, WaitingCallsTimeOutInTheQueue) {
  Serve([](const auto&, int) { return Response{200, "", "", true}; });
  options_.concurrency = 1;
  auto backend = Make();
  CallPromise running, waiting;
  backend->Complete(1, CallFor("?"), running.Setter());
  backend->Complete(2, CallFor("?", milliseconds(20)), waiting.Setter());
  EXPECT_EQ(AbstainOf(waiting.Wait()).reason, AbstainReason::kQueueTimedOut);
  EXPECT_FALSE(running.IsSet());
}

}  // namespace
}  // namespace decentd::llm
