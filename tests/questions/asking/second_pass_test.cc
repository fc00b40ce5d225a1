// The rule of a second pass, from the agreed sets to the signed reply.
#include "node/core/second_pass.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <random>
#include <string>
#include <vector>

#include "node/core/conclusion.h"
#include "tests/codec/test_cluster.h"

namespace decentd {
namespace {

class SecondPassTest : public ::testing::Test {
 protected:
  // The milli-points of one judge: for the first winner, and then for each answer.
  using Scores = std::vector<uint32_t>;

  SheetEntry Entry(size_t author, uint32_t score, const std::string& claim) const {
    SheetEntry entry{NodeIndex{static_cast<uint16_t>(author)},
                     std::vector<uint32_t>(roster_.parameters().criteria.size())};
    entry.overall = score;
    entry.claim = claim;
    return entry;
  }

  // The delivered text. The claim of an answer is its first letter.
  std::string Reply(const std::vector<Scores>& judges) const {
    std::vector<Sheet> sheets(judges.size());
    AgreedSets sets;
    for (size_t i = 0; i < answers_.size(); ++i) {
      sets.answers.push_back({Entry(i, 0, "").author, Sha256(std::to_string(i)), &answers_[i]});
    }
    for (size_t e = 0; e < judges.size(); ++e) {
      sheets[e].parent_winner = Entry(0, judges[e][0], "f");
      sheets[e].parent_winner->partial = first_is_unread_;
      for (size_t i = 0; i < answers_.size(); ++i) {
        sheets[e].entries.push_back(Entry(i, judges[e][i + 1], answers_[i].text.substr(0, 1)));
      }
      sets.sheets.push_back({Entry(e, 0, "").author, {}, &sheets[e]});
    }
    Query query;
    query.parent = Parent{{}, "first", shared_};
    const Conclusion conclusion = Conclude(roster_, query, sets);
    return KeepsFirstWinner(conclusion.reply) ? "first" : conclusion.reply->answer.text;
  }

  static Answer Text(const char* text) { return {text, "", "stop", {}}; }
  static Scores For(uint32_t first, uint32_t best) { return {first, best, 0, 0, 0}; }

  const testing::TestCluster cluster_{4};
  const Roster roster_{1, cluster_.roster().nodes(), NewRosterParameters(Rule::kMembersFirst)};
  std::vector<Answer> answers_{Text("a"), Text("b"), Text("c"), Text("d")};
  bool shared_ = false, first_is_unread_ = false;
  const Scores equal_ = For(16'000, 16'000), clear_ = For(16'000, 19'001);
};

TEST_F(SecondPassTest, TwoJudgesMustClearlyPreferTheSameAnswer) {
  EXPECT_EQ(Reply({clear_, clear_, equal_, equal_}), "a");
  EXPECT_EQ(Reply({clear_, For(16'000, 19'000), equal_, equal_}), "first");
  EXPECT_EQ(Reply({clear_, {16'000, 16'000, 20'000, 0, 0}, equal_, equal_}), "first");
  EXPECT_EQ(Reply({clear_, clear_, For(20'000, 16'000), For(20'000, 16'000)}), "first");
}

TEST_F(SecondPassTest, AJudgeThatHasNotReadTheFirstWinnerDoesNotCount) {
  first_is_unread_ = true;
  EXPECT_EQ(Reply({clear_, clear_, clear_, clear_}), "first");
}

TEST_F(SecondPassTest, ASharedResultYieldsOnlyToAFaultOrToItself) {
  shared_ = true;
  const Scores faultless = For(15'000, 20'000), faulty = For(14'999, 20'000);
  EXPECT_EQ(Reply({faulty, faultless, faultless, faultless}), "first");
  EXPECT_EQ(Reply({faulty, faulty, faultless, faultless}), "a");
  answers_[0].text = "first, with a reason";
  EXPECT_EQ(Reply({faultless, faultless, faultless, faultless}), answers_[0].text);
}

TEST_F(SecondPassTest, EqualNewAnswersOutvoteNoBetterOne) {
  answers_ = {Text("a"), Text("b"), Text("b"), Text("b")};
  const Scores judge{10'000, 18'000, 17'000, 17'000, 17'000};
  EXPECT_EQ(Reply({judge, judge, judge, judge}), "a");
}

TEST_F(SecondPassTest, ACallNeverReplacesTheFirstWinner) {
  for (Answer& answer : answers_) answer.tool_calls = {{"", "pay", "{}"}};
  const Scores judge{0, 20'000, 20'000, 20'000, 20'000};
  EXPECT_EQ(Reply({judge, judge, judge, judge}), "first");
}

TEST_F(SecondPassTest, AFaultyJudgeAndNoiseWithinTheMarginReplaceNothing) {
  std::mt19937 random(39);
  for (int round = 0; round < 300; ++round) {
    std::vector<Scores> judges(4, Scores(5));
    for (Scores& scores : judges) {
      for (uint32_t& score : scores) score = 12'000 + static_cast<uint32_t>(random() % 3'001);
    }
    judges[3] = {0, 0, 0, 0, 20'000};
    ASSERT_EQ(Reply(judges), "first") << round;
  }
}

}  // namespace
}  // namespace decentd
