// Whole councils with models that think, in virtual time and with the parameters of a new roster.
#include <gtest/gtest.h>

#include <array>

#include "tests/runtime/world.h"

namespace decentd::testing {
namespace {

class ThinkingTest : public ::testing::Test {
 protected:
  static constexpr int64_t kNever = 24 * 3'600'000;
  using Times = std::array<int64_t, 4>;  // of each member's calls
  struct Result {
    int64_t ms;
    size_t answers, sheets;
  };

  ThinkingTest() {
    world_.answer = [this, answer = world_.answer](int node, const AnswerRequest& request) {
      world_.model_ms = times_[static_cast<size_t>(node)];
      return answer(node, request);
    };
    world_.judge = [this, judge = world_.judge](int node, const JudgeRequest& request) {
      world_.model_ms = times_[static_cast<size_t>(node)];
      auto sheet = judge(node, request);
      if (judges_agree_) return sheet;
      for (SheetEntry& entry : std::get<Sheet>(*sheet).entries) {
        const int author = entry.author.value;
        const int points = author == 3 ? 1 : 11 + 4 * ((author + node) % 3);
        entry.scores.assign(entry.scores.size(), static_cast<uint32_t>(1'000 * points));
      }
      return sheet;
    };
    world_.Run(100);
  }

  Result Ask(const Times& times, bool wait_for_all = false) {
    times_ = times;
    const int64_t begin = world_.now().monotonic_ms;
    const RoundId round = world_.Submit(0, "Why?", 600'000, wait_for_all);
    EXPECT_TRUE(world_.RunUntil([&] { return world_.AllHaveRecord(round); }, 1'800'000));
    const CheckedBundle proof = world_.Proof(0, round).value();
    EXPECT_EQ(proof.verdict.outcome, Outcome::kDecided);
    return {world_.now().monotonic_ms - begin, proof.answers.size(), proof.sheets.size()};
  }

  static constexpr Times kEasy{1'000, 1'000, 1'000, 1'000};
  static constexpr Times kHard{3'000, 3'000, 3'000, 15'000};
  static constexpr Times kSilent{3'000, 3'000, 3'000, kNever};

  World world_{{.n = 4}};
  Times times_{};
  bool judges_agree_ = false;  // otherwise, the last sheet can change the winner
};

TEST_F(ThinkingTest, AMemberThatThinksOnlyAboutHardQuestionsIsIncluded) {
  for (int question = 1; question <= 15; ++question) {
    const Result result = Ask(question % 5 == 0 ? kHard : kEasy);
    EXPECT_EQ(result.answers, 4u) << question;
    EXPECT_EQ(result.sheets, 4u) << question;
  }
}

TEST_F(ThinkingTest, AModelCanThinkForFiveMinutesInEachPhase) {
  const Result result = Ask({200'000, 250'000, 280'000, 300'000});
  EXPECT_EQ(result.answers, 4u);
  EXPECT_EQ(result.sheets, 4u);
}

TEST_F(ThinkingTest, AMemberThatFallsSilentCostsAtMostAFifthAfterTwoQuestions) {
  int64_t honest_ms = 0, silent_ms = 0;
  for (int i = 0; i < 5; ++i) honest_ms += Ask({3'000, 3'000, 3'000, 3'000}).ms;
  for (int i = 0; i < 2; ++i) EXPECT_LE(Ask(kSilent).ms, 37'000);
  for (int i = 0; i < 30; ++i) silent_ms += Ask(kSilent).ms;
  RecordProperty("percent", static_cast<int>(100 * silent_ms / 6 / honest_ms));
  EXPECT_LE(silent_ms / 30, honest_ms / 5 * 12 / 10);
}

TEST_F(ThinkingTest, WaitForAllIncludesAMemberWithoutCredit) {
  judges_agree_ = true;
  constexpr Times kSlow{1'000, 1'000, 1'000, 45'000};
  for (int i = 0; i < 3; ++i) EXPECT_EQ(Ask(kSlow).answers, 3u);
  const Result result = Ask(kSlow, /*wait_for_all=*/true);
  EXPECT_EQ(result.answers, 4u);
  EXPECT_EQ(result.sheets, 4u);
}

TEST_F(ThinkingTest, WaitForAllEndsAtTheSoftDeadlines) {
  const RosterParameters& p = world_.roster().parameters();
  EXPECT_EQ(Ask(kSilent, /*wait_for_all=*/true).ms / 10'000,
            (p.answer.soft_ms + p.sheet.soft_ms) / 10'000);
  EXPECT_EQ(Ask(kHard).answers, 4u);
}

TEST_F(ThinkingTest, WaitForAllEarnsNoCredit) {
  for (int i = 0; i < 2; ++i) Ask(kSilent);
  for (int i = 0; i < 5; ++i) Ask(kEasy, /*wait_for_all=*/true);
  EXPECT_LT(Ask(kSilent).ms, 7'000);
}

TEST_F(ThinkingTest, WaitForAllDoesNotWaitForANodeThatIsDown) {
  world_.Crash(3);
  EXPECT_LT(Ask(kEasy, /*wait_for_all=*/true).ms, 10'000);
}

}  // namespace
}  // namespace decentd::testing
