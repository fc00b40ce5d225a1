// No score overrules a result of more than two thirds of the asked members (SPEC.md, section 8).
#include <gtest/gtest.h>

#include <bit>
#include <string>
#include <string_view>
#include <vector>

#include "node/core/certain_winner.h"
#include "tests/selection/agreeing_round.h"

namespace decentd::selection {
namespace {

constexpr int kWithFinalResults = RowOf(Feature::kFinalResult).since;
constexpr int kAgreeingRounds = 400;

// One letter for each asked member: its result, or '-' without an answer. Capital letters are
// calls. All judges give 20 points to 'x', and none to other answers.
AgreeingRound Persuaded(const Roster& roster, std::string_view letters) {
  AgreeingRound round{roster};
  size_t position = 0;
  roster.panel(Phase::kAnswer).ForEach([&](NodeIndex author) {
    const std::string result(1, letters.at(position++));
    if (result == "-") return;
    const std::string text = result + std::to_string(author.value);
    const Answer answer = result[0] < 'a' ? Calls(result) : Text(text);
    round.input.answers.push_back(ToAggregate(author, Sha256(text), answer, {}));
    round.results.push_back(result);
  });
  roster.panel(Phase::kSheet).ForEach([&](NodeIndex judge) {
    AggregateSheet sheet{judge, {}};
    for (size_t i = 0; i < round.results.size(); ++i) {
      const uint32_t score = round.results[i] == "x" ? 20'000 : 0;
      sheet.entries.push_back({round.input.answers[i].author, {score}});
      sheet.entries.back().claim = round.results[i];
    }
    round.input.sheets.push_back(sheet);
  });
  return round;
}

std::string WinningResult(const AgreeingRound& round) {
  return round.results[round.Run().ranking.front()];
}

std::string WinnerAmong(std::string_view letters, int version = kWithFinalResults) {
  return WinningResult(Persuaded(RosterOfVersion(letters.size(), version, true), letters));
}

TEST(FinalResult, NeedsMoreThanTwoThirdsOfTheAskedMembers) {
  for (const char* letters : {"aaax", "aaaax", "aaaaax", "aaaaaxx", "aaaaa-x", "aaaaaaaxxx"}) {
    EXPECT_EQ(WinnerAmong(letters), "a") << letters;
    EXPECT_EQ(WinnerAmong(letters, kWithFinalResults - 1), "x") << letters;
  }
  for (const char* letters : {"aax", "aabx", "aa-x", "aaa-x", "aaaabx", "aaaabbx", "aaaa--x"}) {
    EXPECT_EQ(WinnerAmong(letters), "x") << letters;
  }
}

TEST(FinalResult, CountsTheMembersOfACommittee) {
  const auto winner = [](size_t n, std::string_view letters) {
    const Roster all = RosterOfVersion(n, kWithFinalResults, false);
    return WinningResult(Persuaded(all.Committee({}, letters.size()), letters));
  };
  EXPECT_EQ(winner(7, "aaax"), "a");
  EXPECT_EQ(winner(10, "aaax"), "x") << "three of ten members can be faulty";
}

TEST(FinalResult, IsNeverACall) { EXPECT_EQ(WinnerAmong("AAAx"), "x"); }

TEST(FinalResult, DoesNotBindASecondPass) {
  AgreeingRound round = Persuaded(RosterOfVersion(4, kWithFinalResults, true), "aaax");
  round.input.second_pass = true;
  EXPECT_EQ(WinningResult(round), "x");
}

TEST(FinalResult, IsContestedIfItsClaimsRestOnTheFaultyJudge) {
  AgreeingRound round = Persuaded(RosterOfVersion(4, kWithFinalResults, true), "aaax");
  for (const size_t confirming : {3, 2}) {
    round.input.sheets[confirming].entries[0].claim = "";
    EXPECT_EQ(WinningResult(round), "a");
    EXPECT_EQ(round.Run().contested, confirming == 2);
  }
}

TEST(FinalResultProofs, AConfirmedOneWinsWithAnyScores) {
  IntegerGenerator random(1);
  int final_rounds = 0, overruled_before = 0;
  for (int number = 0; number < kAgreeingRounds; ++number) {
    IntegerGenerator same = random;
    const AgreeingRound round = RandomAgreeingRound(random, kWithFinalResults);
    const auto members = std::ranges::count(round.results, kSharedResult);
    if (3 * members <= 2 * round.roster.panel_size(Phase::kAnswer) ||
        members <= round.roster.faulty_members()) {
      continue;
    }
    ++final_rounds;
    EXPECT_EQ(WinningResult(round), kSharedResult) << number;
    overruled_before +=
        WinningResult(RandomAgreeingRound(same, kWithFinalResults - 1)) != kSharedResult;
  }
  EXPECT_GT(final_rounds, kAgreeingRounds / 4);
  EXPECT_GT(overruled_before, final_rounds / 4);
}

// More judges than f_E confuse the results, so that claims are narrowly confirmed.
AgreeingRound RoundWithDoubtfulClaims(IntegerGenerator& random) {
  AgreeingRound round = RandomAgreeingRound(random, kWithFinalResults);
  for (AggregateSheet& sheet : round.input.sheets) {
    if (random.Below(6) == 0) ForgeClaims(random, sheet);
  }
  return round;
}

TEST(FinalResultProofs, AnUncontestedOneWinsWithoutAnyFaultyJudges) {
  IntegerGenerator random(2);
  int settled = 0;
  for (int number = 0; number < kAgreeingRounds; ++number) {
    const AgreeingRound round = RoundWithDoubtfulClaims(random);
    const AggregateResult result = round.Run();
    if (result.contested.value_or(true)) continue;
    ++settled;
    const size_t sheets = round.input.sheets.size();
    for (uint32_t removed = 1; removed < 1U << sheets; ++removed) {
      if (std::popcount(removed) > round.roster.panel_faulty(Phase::kSheet)) continue;
      AgreeingRound fewer = round;
      fewer.input.sheets.clear();
      for (size_t e = 0; e < sheets; ++e) {
        if ((removed >> e & 1) == 0) fewer.input.sheets.push_back(round.input.sheets[e]);
      }
      const std::vector<size_t>& support = result.support[result.ranking.front()];
      ASSERT_EQ(std::ranges::count(support, fewer.Run().ranking.front()), 1) << number;
    }
  }
  EXPECT_GT(settled, kAgreeingRounds / 20);
}

TEST(FinalResultProofs, ACertainWinnerWinsWithAnyMissingSheet) {
  IntegerGenerator random(3);
  int certain = 0;
  for (int number = 0; number < kAgreeingRounds; ++number) {
    AgreeingRound round = RoundWithDoubtfulClaims(random);
    const NodeIndex missing = round.input.sheets.back().author;
    round.input.sheets.pop_back();
    if (!IsWinnerCertain(round.roster, round.input, {missing})) continue;
    ++certain;
    const size_t winner = round.Run().ranking.front();
    for (int attempt = 0; attempt < 10; ++attempt) {
      AgreeingRound whole = round;
      whole.input.sheets.push_back(WildSheet(random, round, missing));
      if (attempt % 2 == 0) ForgeClaims(random, whole.input.sheets.back());
      ASSERT_EQ(whole.Run().ranking.front(), winner) << number;
    }
  }
  EXPECT_GT(certain, kAgreeingRounds / 20);
}

}  // namespace
}  // namespace decentd::selection
