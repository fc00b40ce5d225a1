// The information about a result that people see: was it a tie, and could faulty judges decide it?
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/aggregate/panel.h"

namespace decentd::aggregate {
namespace {

using ::testing::Optional;

TEST(Tie, CountsTheAnswersThatShareTheBestScore) {
  for (Rule rule : AllRules()) {
    EXPECT_EQ(MakePanel({{9, 9, 3, 9}, {9, 9, 3, 9}, {9, 9, 3, 9}}).Run(rule).tie, 3)
        << RuleName(rule);
    EXPECT_EQ(MakePanel({{9, 8, 8}, {9, 8, 8}, {9, 8, 8}}).Run(rule).tie, 0) << RuleName(rule);
    EXPECT_EQ(MakePanel({{9}, {9}, {9}}).Run(rule).tie, 0) << RuleName(rule);
  }
}

TEST(Tie, CountsEqualTextsOnce) {
  for (Rule rule : AllRules()) {
    Panel panel = MakePanel({{9, 9, 9}, {9, 9, 9}, {9, 9, 9}});
    panel.input.answers[2].text = panel.input.answers[0].text;
    EXPECT_EQ(panel.Run(rule).tie, 2) << RuleName(rule);
    panel.input.answers[1].text = panel.input.answers[0].text;
    EXPECT_EQ(panel.Run(rule).tie, 0) << RuleName(rule);
  }
}

TEST(Contested, UnlessTheWinnerLeadsEachRivalByMoreThanTheFaulty) {
  const auto contested = [](const std::vector<std::vector<uint32_t>>& points) {
    return MakePanel(points).Run(Rule::kDuels).contested;
  };
  EXPECT_THAT(contested({{15, 10}, {15, 10}, {15, 10}, {0, 20}}), Optional(false));  // by 2 of 4
  EXPECT_THAT(contested({{15, 10}, {15, 10}, {10, 10}, {0, 20}}), Optional(true));   // by 1
  EXPECT_THAT(contested({{9, 9}, {9, 9}, {9, 9}, {9, 9}}), Optional(true));
  // The closest rival decides, whatever its rank is.
  EXPECT_THAT(contested({{15, 14, 0}, {15, 14, 0}, {15, 14, 16}, {15, 14, 0}, {15, 14, 16}}),
              Optional(true));
  EXPECT_THAT(contested({{9}, {9}, {9}, {9}}), Optional(false)) << "no rival";
}

TEST(Contested, IsNotDecidedByAnAnswerWithTheWinnersText) {
  Panel panel = MakePanel({{15, 15, 10}, {15, 15, 10}, {15, 15, 10}, {15, 15, 10}});
  EXPECT_THAT(panel.Run(Rule::kDuels).contested, Optional(true));
  panel.input.answers[1].text = panel.input.answers[0].text;
  EXPECT_THAT(panel.Run(Rule::kDuels).contested, Optional(false));
}

TEST(Contested, IsNotKnownOfOtherRulesAndWhereNoFaultIsTolerated) {
  for (Rule rule : AllRules()) {
    const auto contested = MakePanel({{9, 1}, {9, 1}, {9, 1}, {9, 1}}).Run(rule).contested;
    EXPECT_EQ(contested.has_value(), rule == Rule::kDuels) << RuleName(rule);
  }
  EXPECT_EQ(MakePanel({{9, 1}}).Run(Rule::kDuels).contested, std::nullopt);
}

constexpr size_t kAnswers = 3;
constexpr uint32_t kSheets = 27;  // each of three answers with 0, 10 or 20 points

void WriteSheet(uint32_t number, AggregateSheet* sheet) {
  for (SheetEntry& entry : sheet->entries) {
    entry.scores[0] = number % 3 * 10'000;
    number /= 3;
  }
}

// Judges with similar opinions. Some wrote answers or have the owner of an author. Some sent no
// sheet. Two answers can have the same text, and then have the same score.
Panel DrawPanel(IntegerGenerator& random) {
  const size_t judges = 4 + random.Below(5);
  const Roles roles = random.Below(3) == 0 ? Roles::kApart : Roles::kBoth;
  std::vector<RosterNode> nodes = PanelNodes(judges, kAnswers, roles);
  for (RosterNode& node : nodes) {
    if (random.Below(3) == 0) node.owner = "owner " + std::to_string(random.Below(3));
  }
  RosterParameters parameters = PanelParameters(1);
  parameters.drop_same_owner = random.Below(2) == 0;
  Marks marks = RandomMarks(random, judges, kAnswers, 1, 10'000);
  const bool equal_texts = random.Below(3) == 0;
  for (auto& sheet : marks) {
    if (random.Below(5) < 3) sheet = marks[0];
    if (equal_texts) sheet[2] = sheet[0];
  }
  Panel panel{Roster(1, std::move(nodes), std::move(parameters)), PanelInput(marks, roles)};
  if (equal_texts) panel.input.answers[2].text = panel.input.answers[0].text;
  if (judges > 4 && random.Below(3) == 0) {
    panel.input.sheets.erase(panel.input.sheets.begin() + random.Below(4));
  }
  return panel;
}

// Section 8 of SPEC.md has the proof. In this test, the faulty judges try all combinations of
// sheets.
TEST(Contested, IfNotTheHonestJudgesAloneChooseTheSameText) {
  IntegerGenerator random(31);
  int proven = 0, stolen = 0;
  for (int trial = 0; trial < 100; ++trial) {
    Panel panel = DrawPanel(random);
    const auto faulty = static_cast<size_t>(panel.roster.panel_faulty(Phase::kSheet));
    ASSERT_TRUE(faulty == 1 || faulty == 2);
    std::vector<AggregateSheet>& sheets = panel.input.sheets;
    const size_t first = random.Below(static_cast<uint32_t>(sheets.size()));
    const size_t second = (first + 1 + random.Below(static_cast<uint32_t>(sheets.size()) - 1)) %
                          sheets.size();
    Panel honest = panel;
    honest.input.sheets.clear();
    for (size_t e = 0; e < sheets.size(); ++e) {
      if (e != first && (faulty == 1 || e != second)) honest.input.sheets.push_back(sheets[e]);
    }
    const AggregateResult alone = honest.Run(Rule::kDuels);
    for (uint32_t a = 0; a < kSheets; ++a) {
      WriteSheet(a, &sheets[first]);
      for (uint32_t b = 0; b < (faulty == 1 ? 1 : kSheets); ++b) {
        if (faulty == 2) WriteSheet(b, &sheets[second]);
        const AggregateResult result = panel.Run(Rule::kDuels);
        const auto& answers = panel.input.answers;
        const bool same = answers[result.ranking.front()].text ==
                              answers[alone.ranking.front()].text &&
                          alone.tie == 0;
        stolen += !same;
        if (*result.contested) continue;
        ++proven;
        ASSERT_TRUE(same) << "trial " << trial << ", sheets " << a << " and " << b;
        ASSERT_EQ(result.tie, 0);
      }
    }
  }
  EXPECT_GE(proven, 100);
  EXPECT_GE(stolen, 100);
}

}  // namespace
}  // namespace decentd::aggregate
