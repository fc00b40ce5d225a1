// The logic above the backends: checks of answers, the second attempt, preparation, cancellation.
#include <algorithm>

#include "node/core/limits.h"
#include "node/llm/compose/make_models.h"
#include "tests/llm/testing.h"

namespace decentd::llm {
namespace {

const std::vector<uint32_t> kMilliPoints = {17000, 16000, 15000, 14000, 13500};

std::string ScoresFor(const ModelCall& call, std::string_view scores = "[17,16,15,14,13.5]") {
  return ReplyTo(call.conversation->messages[1].content, scores);
}

class ModelsTest : public testing::Test {
 protected:
  void Make(JudgeMethod method, std::string system_prompt = "") {
    JudgeConfig judging;
    judging.method = method;
    backend_ = std::make_shared<HeldBackend>();
    models_ = ComposeModels(backend_, backend_, std::move(system_prompt), judging,
                            BuiltInPrompts(), Sha256("secret"));
  }
  void SetUp() override { Make(JudgeMethod::kAllAtOnce); }
  void TearDown() override {
    backend_.reset();
    models_.reset();
  }
  // Replies to the next call with scores for each of its answers.
  void ReplyWithScores(const Usage& usage = {}) {
    auto held = backend_->Take();
    const std::string scores = ScoresFor(held.call);
    HeldBackend::Reply(std::move(held), Completion{scores, "held", "stop", usage});
  }
  // Ends the next call with this failure, and returns the call.
  ModelCall Fail(FailureKind kind, const std::string& detail = "no") {
    auto held = backend_->Take();
    ModelCall call = held.call;
    HeldBackend::Reply(std::move(held), CallFailure{{AbstainReason::kModelFailed, detail}, kind});
    return call;
  }
  Abstain AbstainAfter(const std::string& answer) {
    AnswerPromise promise;
    models_->Answer(Ask("?"), promise.Setter());
    backend_->ReplyNext(answer);
    const auto result = promise.Wait();
    EXPECT_TRUE(std::holds_alternative<Abstain>(result));
    return std::get<Abstain>(result);
  }

  std::shared_ptr<HeldBackend> backend_;
  std::unique_ptr<Models> models_;
};

TEST_F(ModelsTest, AnswerCarriesTextModelReasonAndUsage) {
  AnswerPromise promise;
  models_->Answer(Ask("What is 2+2?"), promise.Setter());
  auto held = backend_->Take();
  EXPECT_EQ(held.call.asked->messages[0].content, "What is 2+2?");
  HeldBackend::Reply(std::move(held), Completion{"4", "tiny", "length", {7, 1, 30, {}}});
  const auto answer = std::get<Answer>(promise.Wait());
  EXPECT_EQ(answer.text, "4");
  EXPECT_EQ(answer.model, "tiny");
  EXPECT_EQ(answer.finish_reason, "length");
  EXPECT_EQ(answer.usage.prompt_tokens, 7u);
  EXPECT_EQ(answer.usage.cost_micro_usd, 30u);
  EXPECT_TRUE(answer.usage.elapsed_ms.has_value());
}

TEST_F(ModelsTest, UnusableAnswersAbstain) {
  EXPECT_EQ(AbstainAfter(" \n").reason, AbstainReason::kReplyUnusable);
  EXPECT_EQ(AbstainAfter("caf\xE9").detail, "the model's answer is not valid UTF-8");
  EXPECT_EQ(AbstainAfter(std::string(limits::kMaxPayloadBytes, 'x')).reason,
            AbstainReason::kReplyUnusable);
}

TEST_F(ModelsTest, AbstainDetailIsOneShortLine) {
  AnswerPromise promise;
  models_->Answer(Ask("?"), promise.Setter());
  HeldBackend::Reply(backend_->Take(), Failure(AbstainReason::kModelFailed,
                                               "line\r\n\x1B[31m" + std::string(5000, 'x')));
  const auto abstain = std::get<Abstain>(promise.Wait());
  EXPECT_LE(abstain.detail.size(), limits::kMaxAbstainDetailBytes);
  EXPECT_TRUE(std::none_of(abstain.detail.begin(), abstain.detail.end(),
                           [](unsigned char c) { return c < 0x20; }));
}

TEST_F(ModelsTest, SystemPromptIsPutBeforeConversationsWithoutOne) {
  Make(JudgeMethod::kAllAtOnce, "Be brief.");
  AnswerPromise one, two;
  models_->Answer(Ask("?"), one.Setter());
  auto held = backend_->Take();
  EXPECT_EQ(held.call.system_prompt, "Be brief.");
  HeldBackend::Reply(std::move(held), Completion{"x", "m", "stop", {}});
  models_->Answer({TestRound(), Talk({{"system", "Rhyme."}, {"user", "?"}})}, two.Setter());
  held = backend_->Take();
  EXPECT_EQ(held.call.system_prompt, "");
  HeldBackend::Reply(std::move(held), Completion{"x", "m", "stop", {}});
  one.Wait(), two.Wait();
}

TEST_F(ModelsTest, ScoresComeBackInTheOrderOfTheRequest) {
  JudgePromise promise;
  models_->Judge(JudgeOf({"a", "b", "c"}), promise.Setter());
  auto held = backend_->Take();
  ASSERT_TRUE(held.call.judge.has_value());
  // Scores that show which answer they belong to, in whatever place it was shown.
  std::string reply = "{";
  for (const ShownAnswer& shown : held.call.judge->answers) {
    const std::string score = std::to_string(2 + shown.text[0] - 'a');
    reply += (reply.size() > 1 ? "," : "") + ("\"" + shown.id + "\":[" + score) + "," + score +
             "," + score + "," + score + "," + score + "]";
  }
  HeldBackend::Reply(std::move(held), Completion{reply + "}", "tiny", "stop", {}});
  const auto judgement = std::get<Judgement>(promise.Wait());
  ASSERT_EQ(judgement.entries.size(), 3u);
  for (uint16_t i = 0; i < 3; ++i) {
    EXPECT_EQ(judgement.entries[i].author, NodeIndex{i});
    EXPECT_EQ(judgement.entries[i].scores, std::vector<uint32_t>(5, 1000 * (i + 2)));
    EXPECT_FALSE(judgement.entries[i].declined);
  }
  EXPECT_EQ(judgement.scorer, "tiny " + BuiltInPrompts().version + ".all_at_once");
}

TEST_F(ModelsTest, AfterAnUnusableReplyTheNextRequestHasNewLabelsAndTheProblem) {
  JudgePromise promise;
  models_->Judge(JudgeOf({"4"}), promise.Setter());
  auto first = backend_->Take();
  const ModelCall call = first.call;
  HeldBackend::Reply(std::move(first), Completion{"It is good.", "tiny", "stop", {10, 5, {}, {}}});
  auto second = backend_->Take();
  EXPECT_NE(second.call.judge->answers[0].id, call.judge->answers[0].id);
  EXPECT_NE(second.call.conversation->messages[1].content.find("it has no JSON object with scores"),
            std::string::npos);
  const std::string scores = ScoresFor(second.call);
  HeldBackend::Reply(std::move(second), Completion{scores, "tiny", "stop", {20, 6, {}, {}}});
  const auto judgement = std::get<Judgement>(promise.Wait());
  EXPECT_EQ(judgement.entries[0].scores, kMilliPoints);
  EXPECT_EQ(judgement.usage.prompt_tokens, 30u);
  EXPECT_GT(judgement.usage.discarded_prompt_tokens, 0u);
  EXPECT_EQ(judgement.usage.completion_tokens, 11u);
  EXPECT_EQ(judgement.usage.cost_micro_usd, std::nullopt);
}

TEST_F(ModelsTest, AModelThatCannotJudgeAbstainsAfterFourReplies) {
  JudgePromise promise;
  models_->Judge(JudgeOf({"4", "5"}), promise.Setter());
  backend_->ReplyNext("\xFF");
  for (int i = 0; i < 3; ++i) backend_->ReplyNext("I like both.");
  const auto abstain = std::get<Abstain>(promise.Wait());
  EXPECT_EQ(abstain.reason, AbstainReason::kReplyUnusable);
  EXPECT_NE(abstain.detail.find("it has no JSON object with scores"), std::string::npos);
  EXPECT_EQ(backend_->started(), 4);
}

TEST_F(ModelsTest, ACutReplyRaisesTheTokenLimit) {
  JudgePromise promise;
  models_->Judge(JudgeOf({"4"}), promise.Setter());
  auto first = backend_->Take();
  const uint32_t limit = *first.call.conversation->sampling.max_tokens;
  EXPECT_GE(limit, 4000u) << "thoughts need room";
  // Complete scores do not count either: the model had not finished.
  const std::string scores = ScoresFor(first.call);
  HeldBackend::Reply(std::move(first), Completion{scores + " But", "tiny", "length", {}});
  const ModelCall second = Fail(FailureKind::kTokenLimit);
  EXPECT_EQ(second.conversation->sampling.max_tokens, 16 * limit);
  EXPECT_NE(second.conversation->messages[1].content.find(std::to_string(limit) + " tokens"),
            std::string::npos);
  auto third = backend_->Take();
  EXPECT_EQ(third.call.conversation->sampling.max_tokens, 100'000u);
  HeldBackend::Reply(std::move(third), Completion{"{", "tiny", "length", {}});
  backend_->ReplyNext("{");
  const auto abstain = std::get<Abstain>(promise.Wait());
  EXPECT_NE(abstain.detail.find("models.judge.extra_tokens"), std::string::npos);
}

TEST_F(ModelsTest, ScoresOfZeroAndOneNeedAConfirmation) {
  JudgePromise promise;
  models_->Judge(JudgeOf({"4", "5"}), promise.Setter());
  for (int i = 0; i < 2; ++i) {
    auto held = backend_->Take();
    const std::string scores = ScoresFor(held.call, "[1,0,1,1,1]");
    HeldBackend::Reply(std::move(held), Completion{scores, "tiny", "stop", {}});
  }
  EXPECT_EQ(std::get<Judgement>(promise.Wait()).entries[1].scores,
            (std::vector<uint32_t>{1000, 0, 1000, 1000, 1000}));
  EXPECT_EQ(backend_->started(), 2);
}

TEST_F(ModelsTest, AShortPromptThatIsTooLongIsRepeatedWithASmallerLimit) {
  JudgePromise promise;
  models_->Judge(JudgeOf({"4"}), promise.Setter());
  Fail(FailureKind::kPromptTooLong);
  EXPECT_LT(Fail(FailureKind::kPromptTooLong, "still too long").conversation->sampling.max_tokens,
            500u);
  EXPECT_EQ(std::get<Abstain>(promise.Wait()).detail, "still too long");
}

class DeclinedTest : public ModelsTest {
 protected:
  // A judge whose server refuses each prompt that contains one of these texts.
  std::variant<Judgement, Abstain> Judge(const std::vector<std::string>& answers,
                                         const std::vector<std::string>& refused) {
    JudgePromise promise;
    models_->Judge(JudgeOf(answers), promise.Setter());
    while (!promise.IsSet()) {
      auto held = backend_->Take();
      const std::string& prompt = held.call.conversation->messages[1].content;
      if (std::any_of(refused.begin(), refused.end(), [&](const std::string& text) {
            return prompt.find(text) != std::string::npos;
          })) {
        HeldBackend::Reply(std::move(held), CallFailure{{AbstainReason::kDeclined, "harmful"},
                                                        FailureKind::kRefused});
      } else {
        const bool placeholder = prompt.find("!") == std::string::npos;
        const std::string scores =
            placeholder ? ScoresFor(held.call, "[0,0,1,1,0]") : ScoresFor(held.call);
        HeldBackend::Reply(std::move(held), Completion{scores, "held", "stop", {}});
      }
    }
    return promise.Wait();
  }
};

TEST_F(DeclinedTest, OneRefusedAnswerIsMarkedAndTheOthersAreScored) {
  for (JudgeMethod method : {JudgeMethod::kAllAtOnce, JudgeMethod::kPerAnswer}) {
    Make(method);
    const auto judgement = std::get<Judgement>(Judge({"a!", "b!", "c!", "d!"}, {"c!"}));
    for (size_t i = 0; i < 4; ++i) {
      EXPECT_EQ(judgement.entries[i].declined, i == 2);
      EXPECT_EQ(judgement.entries[i].scores, i == 2 ? std::vector<uint32_t>(5) : kMilliPoints);
    }
    EXPECT_LE(backend_->started(), 6);
  }
}

TEST_F(DeclinedTest, AJudgeThatCanScoreNoAnswerAbstains) {
  for (JudgeMethod method : {JudgeMethod::kAllAtOnce, JudgeMethod::kPerAnswer}) {
    for (const std::vector<std::string>& refused :
         {std::vector<std::string>{"a!", "b!"}, {"What is 2+2?"}}) {
      Make(method);
      const auto abstain = std::get<Abstain>(Judge({"a!", "b!"}, refused));
      EXPECT_EQ(abstain.reason, AbstainReason::kDeclined);
      EXPECT_EQ(abstain.detail, "harmful");
    }
  }
}

TEST_F(ModelsTest, PreparedJudgementsAreUsed) {
  Make(JudgeMethod::kPerAnswer);
  const JudgeRequest all = JudgeOf({"a", "b"});
  JudgeRequest one = all;
  one.answers.pop_back();
  models_->PrepareJudge(one);
  models_->PrepareJudge(one);
  ReplyWithScores();
  JudgePromise promise;
  models_->Judge(all, promise.Setter());
  auto held = backend_->Take();
  EXPECT_EQ(held.call.judge->answers[0].text, "b");
  EXPECT_FALSE(promise.IsSet());
  const std::string scores = ScoresFor(held.call);
  HeldBackend::Reply(std::move(held), Completion{scores, "held", "stop", {}});
  const auto judgement = std::get<Judgement>(promise.Wait());
  EXPECT_EQ(judgement.entries.size(), 2u);
  EXPECT_EQ(judgement.entries[0].scores, kMilliPoints);
  EXPECT_EQ(backend_->started(), 2);
}

TEST_F(ModelsTest, EqualTextsAreJudgedOnce) {
  for (const JudgeMethod method : {JudgeMethod::kPerAnswer, JudgeMethod::kAllAtOnce}) {
    Make(method);
    JudgePromise promise;
    models_->Judge(JudgeOf({"same", "same"}), promise.Setter());
    ReplyWithScores({3, 4, {}, {}});
    const auto judgement = std::get<Judgement>(promise.Wait());
    ASSERT_EQ(judgement.entries.size(), 2u);
    EXPECT_EQ(judgement.entries[1].author, NodeIndex{1});
    EXPECT_EQ(judgement.entries[1].scores, judgement.entries[0].scores);
    EXPECT_EQ(judgement.usage.prompt_tokens, 3u);
    EXPECT_EQ(backend_->started(), 1);
  }
}

TEST_F(ModelsTest, SingleAnswersAreJudgedWithTheFormatAndTheLongestLast) {
  Make(JudgeMethod::kPerAnswer);
  JudgeRequest request = JudgeOf({std::string(250'000, 'x'), "fine"});
  Edit(request).sampling.response_format = R"({"type":"json_object"})";
  request.max_faulty_answers = 1;
  models_->PrepareJudge(JudgeOf({request.answers[0].text}));
  JudgePromise promise;
  models_->Judge(request, promise.Setter());
  const auto first = backend_->Take(), second = backend_->Take();
  EXPECT_EQ(first.call.judge->answers[0].text, "fine");
  EXPECT_NE(first.call.judge->question.find(request.conversation->sampling.response_format),
            std::string::npos);
  EXPECT_LT(second.call.judge->answers[0].text.size(), 4'500U);
  HeldBackend::Reply(first, Completion{ScoresFor(first.call), "held", "stop", {}});
  HeldBackend::Reply(second, Failure(AbstainReason::kQueueTimedOut, "late"));
  const auto judgement = std::get<Judgement>(promise.Wait());
  EXPECT_TRUE(judgement.entries[0].declined);
  EXPECT_EQ(judgement.entries[1].scores, kMilliPoints);
}

TEST_F(ModelsTest, AnswersWithForbiddenCallsAreDeclinedWithoutTheModel) {
  Make(JudgeMethod::kAllAtOnce);
  JudgeRequest request = JudgeOf({"", "fine"});
  Edit(request).offer.tools = {{"run", "", ""}};
  request.answers[0].tool_calls = {{"", "other", "{}"}};
  JudgePromise promise;
  models_->Judge(request, promise.Setter());
  ReplyWithScores();
  const auto judgement = std::get<Judgement>(promise.Wait());
  ASSERT_EQ(judgement.entries.size(), 2u);
  EXPECT_TRUE(judgement.entries[0].declined);
  EXPECT_EQ(judgement.entries[0].scores, std::vector<uint32_t>(kCriteria.size()));
  EXPECT_FALSE(judgement.entries[1].declined);

  request.answers.pop_back();
  JudgePromise none;
  models_->Judge(request, none.Setter());
  EXPECT_EQ(std::get<Abstain>(none.Wait()).reason, AbstainReason::kDeclined);
}

TEST_F(ModelsTest, APreparationThatFailedInPassingIsTriedAgain) {
  Make(JudgeMethod::kPerAnswer);
  models_->PrepareJudge(JudgeOf({"a"}));
  HeldBackend::Reply(backend_->Take(), Failure(AbstainReason::kOverBudget, "busy"));
  JudgePromise promise;
  models_->Judge(JudgeOf({"a"}), promise.Setter());
  ReplyWithScores();
  EXPECT_TRUE(std::holds_alternative<Judgement>(promise.Wait()));
}

TEST_F(ModelsTest, CancelStopsTheRoundsCallsAndForgetsWhatWasPrepared) {
  Make(JudgeMethod::kPerAnswer);
  AnswerPromise answer;
  models_->Answer(Ask("?"), answer.Setter());
  models_->PrepareJudge(JudgeOf({"a"}));
  models_->PrepareJudge(JudgeOf({"a"}, TestRound("another")));
  auto first = backend_->Take();
  auto second = backend_->Take();
  auto third = backend_->Take();
  models_->Cancel(TestRound());
  EXPECT_EQ(backend_->cancelled(), (std::vector<CallId>{first.id, second.id}));
  HeldBackend::Reply(std::move(first), Cancelled());
  EXPECT_EQ(std::get<Abstain>(answer.Wait()).reason, AbstainReason::kCancelled);
  HeldBackend::Reply(std::move(second), Cancelled());
  const std::string scores = ScoresFor(third.call);
  HeldBackend::Reply(std::move(third), Completion{scores, "held", "stop", {}});
  JudgePromise again;
  models_->Judge(JudgeOf({"a"}), again.Setter());
  ReplyWithScores();
  EXPECT_TRUE(std::holds_alternative<Judgement>(again.Wait()));
  EXPECT_EQ(backend_->started(), 4);
}

TEST_F(ModelsTest, ACancelledJudgementIsNotRepaired) {
  JudgePromise promise;
  models_->Judge(JudgeOf({"a"}), promise.Setter());
  auto held = backend_->Take();
  models_->Cancel(TestRound());
  HeldBackend::Reply(std::move(held), Completion{"no marks", "held", "stop", {}});
  EXPECT_EQ(std::get<Abstain>(promise.Wait()).detail, Cancelled().abstain.detail);
  EXPECT_EQ(backend_->started(), 1);
}

TEST_F(ModelsTest, ShutdownEndsEveryCall) {
  Make(JudgeMethod::kPerAnswer);
  AnswerPromise answer;
  JudgePromise judge;
  models_->Answer(Ask("?"), answer.Setter());
  models_->Judge(JudgeOf({"a", "b"}), judge.Setter());
  backend_.reset();
  models_.reset();
  EXPECT_EQ(std::get<Abstain>(answer.Wait()).reason, AbstainReason::kShuttingDown);
  EXPECT_EQ(std::get<Abstain>(judge.Wait()).reason, AbstainReason::kShuttingDown);
}

TEST(Models, WithoutBackendsAbstain) {
  auto models = MakeModels({});
  ASSERT_TRUE(models.ok());
  EXPECT_EQ(std::get<Abstain>(AnswerNow(**models, Ask("?"))).reason, AbstainReason::kNotConfigured);
  EXPECT_EQ(std::get<Abstain>(JudgeNow(**models, JudgeOf({"a"}))).reason,
            AbstainReason::kNotConfigured);
}

}  // namespace
}  // namespace decentd::llm
