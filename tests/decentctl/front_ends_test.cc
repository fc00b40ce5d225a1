// The front ends against a Client without nodes, and the text of the chat's line editor.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>
#include <sstream>
#include <string>

#include "node/questions/asking/proof_file.h"
#include "tests/api/proven_round.h"
#include "tests/decentctl/online_fixture.h"
#include "tools/decentctl/ask/mcp_tools.h"
#include "tools/decentctl/asking/checking.h"
#include "tools/decentctl/asking/open_conversation.h"
#include "tools/decentctl/asking/question_input.h"
#include "tools/decentctl/chat/typed_text.h"
#include "tools/decentctl/hook/review.h"
#include "tools/decentctl/review/review.h"

namespace decentd::front_ends_test {
namespace {

using ::testing::HasSubstr;

// Returns one prepared end, after a warning of a node.
class FakeClient : public Client {
 public:
  OrFailure<Answered> Ask(InquiryRequest request, Observer& observer) override {
    requests.push_back(std::move(request));
    observer.OnWarning("a node's warning");
    meanwhile();
    return end;
  }
  OrFailure<Answered> Fetch(const RoundId& /*round*/, const OnWarning& /*warn*/) override {
    return end;
  }
  OrFailure<Step> FirstStep(InquiryRequest request) override { return Step{std::move(request)}; }
  OrFailure<CostEstimates> Estimate(const Query& /*query*/,
                                    std::span<const size_t> /*further*/) override {
    return CostEstimates(1);
  }

  OrFailure<Answered> end = Failure{Failure::Kind::kUnreachable, "the cause"};
  std::function<void()> meanwhile = [] {};
  std::vector<InquiryRequest> requests;
};

class FrontEnds : public OnlineTest {
 protected:
  void SetUp() override {
    OnlineTest::SetUp();
    ClientConfig config;
    config.nodes = {"127.0.0.1:1"};  // no test reaches it
    config.key = Path("client.key");
    config.roster = Path("roster.yaml");
    options.config = Path("client.yaml");
    std::ofstream(options.config) << RenderClientConfig(config);
    setup = SetUpOnline(options, Invocation()).value();
  }

  Answered AnswerWithScore(size_t milli_points) const {
    testing::BundleOptions round;
    round.equal_scores = true;
    round.lowest_score = milli_points;
    return {ResultOfOneRound(ProvenRound(cluster, round))};
  }

  Json CallTool(size_t tool, Json arguments) {
    return CallMcpTool(options, Invocation(), {McpTools()[tool], std::move(arguments)}, &client);
  }

  Asking OnTerminal() {
    return {context, {}, setup, client, LastConversation(options, setup), absl::InfiniteFuture()};
  }

  static PlannedTurn Question(const std::string& text, History history = History::kStored) {
    PlannedTurn turn{.history = history};
    turn.request.SetText(TextOfQuestion("", {"user", text}));
    return turn;
  }

  McpOptions options;
  OnlineSetup setup;
  FakeClient client;
  std::stringstream screen;
  const Context context{screen, screen, screen, Invocation()};
};

TEST_F(FrontEnds, McpBuildsTheRequestAndRepliesWithFailuresAndWarnings) {
  const Json arguments = {{"question", "Why?"}, {"members", {"node-1"}}, {"min_confidence", "low"}};
  const Json failed = CallTool(0, arguments);
  EXPECT_EQ(failed["isError"], true);
  EXPECT_THAT(Dump(failed),
              ::testing::AllOf(HasSubstr("the cause"), HasSubstr("a node's warning")));
  ASSERT_EQ(client.requests.size(), 1u);
  EXPECT_EQ(client.requests[0].asked(), std::vector<std::string>{"node-1"});
  EXPECT_EQ(client.requests[0].min_confidence, ConfidenceLevel::kLow);

  client.end = AnswerWithScore(15'000);
  const Json answered = CallTool(0, {{"question", "Why?"}});
  EXPECT_EQ(answered["isError"], false);
  EXPECT_THAT(Dump(answered["structuredContent"]["warnings"]), HasSubstr("a node's warning"));
  EXPECT_EQ(CallTool(1, {{"question", "Why?"}, {"answers", {"So."}}, {"min_score", 19}})["isError"],
            true);
  EXPECT_EQ(client.requests.back().candidates.size(), 1u);
}

TEST_F(FrontEnds, TheHookHoldsACallAfterEachKindOfFailure) {
  const MemberList judges = AudienceOf(cluster.roster(), {}).members;
  const auto rule = [&] {
    return hook::Review(context, {})
        .AskJudges(client, judges, {{{"user", "Tidy up."}}, "ls"}, absl::InfiniteFuture());
  };
  for (int kind = 0; kind <= static_cast<int>(Failure::Kind::kError); ++kind) {
    client.end = Failure{
        .kind = static_cast<Failure::Kind>(kind), .message = "the cause", .state = RoundSummary()};
    const hook::Ruling ruling = rule();
    EXPECT_EQ(ruling.kind, hook::Ruling::Kind::kAsk) << kind;
    EXPECT_THAT(ruling.reason, HasSubstr("the cause"));
    EXPECT_NE(ExplainFailure(std::get<Failure>(client.end), Invocation()).code, ExitCode::kOk);
  }
  client.end = AnswerWithScore(15'000);
  EXPECT_EQ(rule().kind, hook::Ruling::Kind::kPass);
  EXPECT_TRUE(client.requests.back().judge_harm);
  EXPECT_EQ(client.requests.back().receivers().value().members, judges);
}

TEST_F(FrontEnds, AReviewAsksItsClientWithoutATerminal) {
  review::Options asked;
  asked.config = options.config;
  asked.members = {"node-1", "node-2"};
  asked.selection = {.range = "-",
                     .folder = Path(""),
                     .input = "--- a/sum.py\n+++ b/sum.py\n@@ -1 +1 @@\n-a + b\n+a - b\n"};
  Remarks remarks;
  const auto run = [&] { return review::Run(Reporter(remarks, Invocation()), asked, &client); };
  client.end = Failure{Failure::Kind::kInvalidProof, "the cause"};
  EXPECT_EQ(std::get<ExitCode>(run()), ExitCode::kProofInvalid);
  EXPECT_THAT(remarks.errors, ::testing::ElementsAre("the cause"));
  EXPECT_THAT(remarks.warnings, ::testing::Contains("a node's warning"));
  ASSERT_EQ(client.requests.size(), 1u);
  EXPECT_EQ(client.requests[0].asked(), asked.members);
  EXPECT_THAT(client.requests[0].text().back().content, HasSubstr("a - b"));

  client.end = AnswerWithScore(15'000);
  const auto result = std::get<review::Result>(run());
  EXPECT_EQ(result.failure, ExitCode::kOk);
  EXPECT_THAT(result.rounds, ::testing::ElementsAre(std::get<Answered>(client.end).proof));
  EXPECT_THAT(result.read, ::testing::ElementsAre("sum.py"));
}

TEST_F(FrontEnds, AnAnswerIsStoredOnlyWhileItsQuestionIsTheLast) {
  Asking asking = OnTerminal();
  client.end = AnswerWithScore(15'000);
  ASSERT_TRUE(AskTurn(asking, Question("First?")).turns);
  EXPECT_TRUE(asking.last.Load().ok());

  client.meanwhile = [&] { ASSERT_TRUE(OnTerminal().last.Begin({}).ok()); };
  ASSERT_TRUE(AskTurn(asking, Question("Late?")).turns);
  EXPECT_TRUE(absl::IsNotFound(asking.last.Load().status()));
}

TEST_F(FrontEnds, AFailedFollowUpKeepsItsConversationAndAFailedQuestionDoesNot) {
  Asking asking = OnTerminal();
  client.end = AnswerWithScore(15'000);
  const StoredTurns first = AskTurn(asking, Question("First?")).turns.value();
  client.end = Failure{Failure::Kind::kRefused, "no"};
  PlannedTurn more = Question("More?");
  ASSERT_EQ(Follow(asking, asking.last.Load().value(), Naming::kLast, {}, more), ExitCode::kOk);
  AskTurn(asking, std::move(more));
  EXPECT_EQ(client.requests.back().text().size(), asking.last.Load().value().messages().size() + 1);
  EXPECT_EQ(asking.last.Load().value().turns.answered, first.answered);
  AskTurn(asking, Question("Another?"));
  EXPECT_EQ(std::get<ExitCode>(OpenLastConversation(asking)), ExitCode::kNotFound);
}

TEST_F(FrontEnds, AClearedFileHasNoTextAndTakesNoRunningAnswer) {
  Asking asking = OnTerminal();
  client.end = AnswerWithScore(15'000);
  AskTurn(asking, Question("First?"));
  PlannedTurn more = Question("More?");
  ASSERT_EQ(Follow(asking, asking.last.Load().value(), Naming::kLast, {}, more), ExitCode::kOk);
  const auto files = ListConversationFiles(FolderOfConversations(setup));
  ASSERT_EQ(files.size(), 2u);
  client.meanwhile = [&] {
    for (const auto& file : files) ASSERT_TRUE(ClearConversationFile(file).ok());
  };
  AskTurn(asking, std::move(more));
  for (const auto& file : files) EXPECT_EQ(std::filesystem::file_size(file), 0u);
}

TEST(TypedText, AnyMixOfTypingAndPastesIsSentWholeAndOnlyTypingIsACommand) {
  const Screen screen{.terminal = true, .width = 20, .height = 8};
  const std::vector<std::string> pieces = {"/",  "exit", " ",  "\n",
                                           "中", "[",    "\t", std::string(200, 'x')};
  for (unsigned seed = 0; seed < 300; ++seed) {
    std::mt19937 random(seed);
    chat::TypedText typed;
    std::string expected;
    bool is_command = false;
    for (int step = 0; step < 6; ++step) {
      std::string text;
      const bool pastes = random() % 2 == 0;
      for (size_t left = 1 + random() % (pastes ? 20 : 1); left > 0; --left)
        text += pieces[random() % pieces.size()];
      if (step == 0) is_command = !pastes && text == "/";
      const std::string shown = pastes ? typed.Paste(text, step == 0, screen) : text;
      if (shown == text && pastes) {
        EXPECT_LT(chat::RowsOnScreen(text, screen.width), screen.height) << seed;
      }
      typed.SetShown(typed.shown() + shown);
      expected += text;
    }
    EXPECT_EQ(typed.Whole(), expected) << seed;
    EXPECT_EQ(typed.IsCommand(), is_command) << seed;
  }
}

TEST(TypedText, OnlyEnterDividesKeysIntoLines) {
  const std::vector<std::string> keys = {"a", "中", "\x1b\r", "\x1b[A", "\x1b[200~x\ry\n\x1b[201~"};
  for (unsigned seed = 0; seed < 300; ++seed) {
    std::mt19937 random(seed);
    std::vector<std::string> lines(random() % 4);
    std::string typed;
    for (std::string& line : lines) {
      for (size_t left = 1 + random() % 4; left > 0; --left) line += keys[random() % keys.size()];
      typed += std::string(1 + random() % 2, random() % 2 == 0 ? '\r' : '\n') + line;
    }
    EXPECT_EQ(chat::LinesOfKeys(typed), lines) << seed;
  }
}

}  // namespace
}  // namespace decentd::front_ends_test
