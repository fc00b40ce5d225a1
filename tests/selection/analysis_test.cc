#include "tools/decentctl/tables/grading/analysis.h"

#include <gtest/gtest.h>

#include "tests/selection/council.h"

namespace decentd::evaluation {
namespace {

// One letter for each member's result. 'r' is right.
Trial Graded(const std::string& results, const selection::Points& points) {
  Trial trial;
  std::vector<Answer> answers;
  for (const char result : results) {
    answers.push_back(selection::Text(std::to_string(answers.size())));
    trial.grades.push_back({result == 'r', {result}});
  }
  trial.input = selection::Council(selection::Members(4), answers, points).input;
  return trial;
}

TEST(Statistics, IntervalsCoverTheTruthInAbout95Percent) {
  selection::IntegerGenerator random(1);
  int shares = 0, differences = 0;
  for (int trial = 0; trial < 2000; ++trial) {
    Sample a, b;
    for (int i = 0; i < 100; ++i) {
      const auto lot = random.Below(100);
      a.push_back(lot < 70);
      b.push_back(lot >= 15 && lot < 80);
    }
    shares += !Share(a).Above(0.7) && !Share(a).Below(0.7);
    differences += !Difference(a, b).Above(0.05) && !Difference(a, b).Below(0.05);
  }
  EXPECT_NEAR(shares, 1900, 45);
  EXPECT_NEAR(differences, 1900, 45);
}

TEST(Statistics, FewQuestionsShowNoDifference) {
  for (size_t n = 0; n < 9; ++n) EXPECT_EQ(Difference(Sample(n, 1), Sample(n, 0)).Above(0), n > 5);
  EXPECT_GT(Difference(Sample(20, 1), Sample(20, 1)).high, 0.1);
}

TEST(Analysis, LeadersDeliverTheRanksThatThePaperAssumes) {
  // Of four answers, these are the second and the third one.
  for (const std::string results : {"rxyz", "xryz", "xyrz", "xyzr"}) {
    const Analysis out =
        Analyse(selection::Members(4), {Graded(results, selection::Points(4, {18, 14, 10, 6}))});
    ASSERT_EQ(out.leaders.size(), 2u);
    EXPECT_EQ(out.leaders[0].accuracy.value, results[1] == 'r');
    EXPECT_EQ(out.leaders[1].accuracy.value, results[2] == 'r');
    EXPECT_EQ(out.leaders[1].difference.value, (results[2] == 'r') - (results[0] == 'r'));
  }
}

TEST(Analysis, SeparatesTheCouncilFromItsAlternatives) {
  const Analysis out =
      Analyse(selection::Members(4), {Graded("rxxy", selection::Points(4, {18, 15, 15, 9}))});
  EXPECT_EQ(out.council.value, 1);
  EXPECT_EQ(out.plurality.difference.value, -1);
  for (size_t i = 0; i < 4; ++i) {
    EXPECT_EQ(out.members[i].accuracy.value, i == 0);
    EXPECT_EQ(out.without[i].accuracy.value, i != 0);
    EXPECT_EQ(out.faulty[i].accuracy.value, i != 0);
  }
  EXPECT_EQ(out.strongest, "");
}

TEST(Analysis, AFaultyMemberBeatsTheMeanAndPlurality) {
  const Trial trial =
      TurnedFaulty(Graded("rrrx", selection::Points(4, {18, 18, 18, 15})), {NodeIndex{0}});
  EXPECT_EQ(PluralityIsRight(trial), 0.5);
  EXPECT_FALSE(CouncilIsRight(selection::Members(4), Rule::kUnsafeMean, trial));
  EXPECT_TRUE(CouncilIsRight(selection::Members(4), Rule::kGuardedDuels, trial));
}

TEST(Analysis, TheOnlyGoodJudgeIsNotPartial) {
  selection::Points points(4, {10, 10, 10, 10});
  points[0][0] = 20;
  const Analysis out = Analyse(selection::Members(4), std::vector(20, Graded("rxyz", points)));
  EXPECT_EQ(out.judges[0].accuracy.value, 1);
  EXPECT_FALSE(out.judges[0].self_preference.Above(0));
  EXPECT_EQ(out.judges[1].accuracy.value, 0.5);
  EXPECT_EQ(out.judges[1].ties.value, 1);
}

TEST(Analysis, AJudgeThatTiesOftenCanBeatChance) {
  std::vector trials(50, Graded("rxyz", selection::Points(4, {10, 10, 10, 10})));
  EXPECT_FALSE(Analyse(selection::Members(4), trials).judges[0].accuracy.Above(0.5));
  trials.resize(60, Graded("rxyz", selection::Points(4, {20, 10, 10, 10})));
  EXPECT_TRUE(Analyse(selection::Members(4), trials).judges[0].accuracy.Above(0.5));
}

}  // namespace
}  // namespace decentd::evaluation
