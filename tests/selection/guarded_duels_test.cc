// The promises of the rule guarded_duels (SPEC.md, section 8).
#include <gtest/gtest.h>

#include <bit>

#include "node/core/certain_winner.h"
#include "tests/selection/council.h"

namespace decentd::selection {
namespace {

const std::vector<Answer> kDifferent = {Text("a"), Text("b"), Text("c"), Text("d")};
const Points kTiesAndAnAuthor = {
    {20, 20, 20, 20}, {20, 20, 20, 20}, {20, 20, 20, 20}, {0, 0, 0, 20}};

TEST(GuardedDuels, ASharedResultWinsTiesAndIsNotContested) {
  for (int round = 0; round < 20; ++round) {
    const AggregateResult result =
        Council(Members(4), {Text("1648"), Text("1648\n"), Text("1648"), Text("1658")},
                kTiesAndAnAuthor, round)
            .Run();
    EXPECT_EQ(result.ranking.back(), 3u);
    EXPECT_EQ(result.losses[3], Loss::kSupport);
    EXPECT_EQ(result.support[result.ranking.front()].size(), 3u);
    EXPECT_EQ(result.contested, false);
    EXPECT_EQ(result.tie, 0);
  }
}

TEST(GuardedDuels, JudgesCanPreferALoneText) {
  EXPECT_EQ(
      Council(Members(4), {Text("a"), Text("a"), Text("a"), Text("b")}, Points(4, {15, 15, 15, 16}))
          .Winner(),
      3u);
}

TEST(GuardedDuels, OtherWordsCountOnlyIfBothAuthorsMarkThem) {
  for (int round = 0; round < 20; ++round) {
    Council council(Members(4), kDifferent, kTiesAndAnAuthor, round);
    for (SheetEntry& entry : council.input.sheets[3].entries) entry.same_result = true;
    council.input.sheets[0].entries[1].same_result = true;
    council.input.sheets[1].entries[0].same_result = true;
    EXPECT_LT(council.Winner(), 2u);
    EXPECT_EQ(council.Run().support, (std::vector<std::vector<size_t>>{{0, 1}, {0, 1}, {2}, {3}}));
  }
}

TEST(GuardedDuels, TheLotIsFairAndDependsOnNeitherSheetsNorAnswers) {
  std::vector<int> wins(4);
  for (int round = 0; round < 400; ++round) {
    Council council(Members(4), kDifferent, kTiesAndAnAuthor, round);
    const AggregateResult result = council.Run();
    ++wins[result.ranking.front()];
    EXPECT_EQ(result.tie, 4);
    council.input.sheets.pop_back();
    council.input.sheets_digest = Sha256("another scorer");
    council.input.answers[3] = ToAggregate({3}, Sha256("another slot"), Text("e"), {});
    ASSERT_EQ(council.Run().ranking, result.ranking);
  }
  for (const int count : wins) EXPECT_NEAR(count, 100, 30);
}

TEST(GuardedDuels, FaultySheetsDoNotOrderAnswersThatHonestJudgesScoreEqually) {
  IntegerGenerator random(1);
  for (int trial = 0; trial < 300; ++trial) {
    const Roster roster = Members(4 + random.Below(7));
    Points points = RandomPoints(random, roster.n() - random.Below(roster.f() + 1), 4);
    for (auto& sheet : points) sheet[3] = sheet[0];
    const auto first_is_ahead = [&] {
      const std::vector<size_t> ranking = Council(roster, kDifferent, points, trial).Run().ranking;
      return std::ranges::find(ranking, 0) < std::ranges::find(ranking, 3);
    };
    const bool expected = first_is_ahead();
    for (int attack = 0; attack < 10; ++attack) {
      std::ranges::copy(RandomPoints(random, roster.f(), 4), points.begin());
      ASSERT_EQ(first_is_ahead(), expected) << trial;
    }
  }
}

// Judges with similar opinions about texts and calls. Some answers are equal or marked.
Council RandomCouncil(IntegerGenerator& random, int trial) {
  const Roster roster = Members(4 + random.Below(6));
  std::vector<Answer> answers(2 + random.Below(3));
  for (Answer& answer : answers) {
    const std::string letter(1, "abc"[random.Below(3)]);
    answer = trial % 2 == 0 && random.Below(4) > 0 ? Calls(letter) : Text(letter);
    if (random.Below(3) == 0) answer.text += " ";
  }
  Points points = RandomPoints(random, roster.n() - random.Below(2), answers.size());
  for (auto& sheet : points) {
    if (random.Below(3) > 0) sheet = points[0];
  }
  Council council(roster, answers, points, trial);
  for (AggregateSheet& sheet : council.input.sheets) {
    for (SheetEntry& entry : sheet.entries) {
      entry.same_result = random.Below(2) == 0;
      entry.partial = random.Below(8) == 0;
    }
  }
  return council;
}

TEST(GuardedDuels, IfNotContestedTheResultWinsWithoutAnyFaultySheets) {
  IntegerGenerator random(2);
  int proven = 0;
  for (int trial = 0; trial < 4000; ++trial) {
    const Council council = RandomCouncil(random, trial);
    if (council.Run().contested != false) continue;
    ++proven;
    const Digest result = council.input.answers[council.Winner()].result;
    for (unsigned faulty = 1; faulty < 1u << council.input.sheets.size(); ++faulty) {
      if (std::popcount(faulty) > council.roster.f()) continue;
      Council honest = council;
      std::erase_if(honest.input.sheets,
                    [&](const auto& sheet) { return faulty >> sheet.author.value & 1; });
      ASSERT_EQ(honest.input.answers[honest.Winner()].result, result) << trial << " " << faulty;
    }
  }
  EXPECT_GT(proven, 1000);
  EXPECT_LT(proven, 3000);
}

TEST(GuardedDuels, TheLastSheetChangesNeitherACertainWinnerNorItsDelivery) {
  IntegerGenerator random(3);
  int certain = 0;
  for (int trial = 0; trial < 4000; ++trial) {
    const Council all = RandomCouncil(random, trial);
    Council early = all;
    const NodeIndex missing{static_cast<uint16_t>(random.Below(all.input.sheets.size()))};
    early.input.sheets.erase(early.input.sheets.begin() + missing.value);
    if (std::ssize(early.input.sheets) < all.roster.gate(Phase::kSheet) ||
        !IsWinnerCertain(early.roster, early.input, {missing})) {
      continue;
    }
    ++certain;
    ASSERT_EQ(all.input.answers[all.Winner()].result, all.input.answers[early.Winner()].result)
        << trial;
    ASSERT_EQ(all.Of(all.Winner()).withheld, Withheld::kNo) << trial;
  }
  EXPECT_GT(certain, 500);
}

}  // namespace
}  // namespace decentd::selection
