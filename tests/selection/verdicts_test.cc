// A verdict agrees with its evidence, under each rule and in each council (SPEC.md, section 8).
// tests/dashboard/test_verdicts.py has the cases of checks, merges and summaries.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <string>
#include <vector>

#include "node/core/aggregate/support.h"
#include "node/core/candidates.h"
#include "node/core/certain_winner.h"
#include "tests/selection/any_council.h"

namespace decentd::selection {
namespace {

constexpr std::array kBothRules{Rule::kMembersFirst, Rule::kGeometricMedian};
constexpr int kVersion7 = 7;
constexpr int kRandomRounds = 1'500;

std::vector<Rated> InOwnWords(size_t members, const std::string& result) {
  std::vector<Rated> rated;
  rated.reserve(members);
  for (size_t i = 0; i < members; ++i) rated.push_back({Text(result + std::to_string(i)), result});
  return rated;
}

AnyRound OfJson(const Roster& roster, const std::vector<Rated>& rated) {
  AnyRound round(roster, rated);
  round.query.sampling.response_format = R"({"type":"json_object"})";
  return round;
}

TEST(Levels, AWinnerWithoutAResultDoesNotHideASharedOne) {
  for (const Rule rule : kBothRules) {
    for (const int version : {kVersion7, kNewestRosterVersion}) {
      const AnyRound round(RosterOfShape({.both = 3}, rule, true, version),
                           {{Text("1648"), "1648", 11, 11},
                            {Text("In 1648."), "1648", 11, 11},
                            {Text("The premise is false."), ""}});
      EXPECT_EQ(round.Winner(), 2U);
      EXPECT_EQ(round.Level().basis, Basis::kDisagreement);
    }
  }
}

TEST(Levels, TwoEqualGreetingsAreNoSharedResult) {
  AnyRound round(RosterOfShape({.both = 3}, Rule::kGeometricMedian),
                 {{Text("Hi"), "hi"}, {Text("Hi"), "hi"}, {Text("Good day"), "", 19, 19}});
  EXPECT_EQ(round.Level().basis, Basis::kDisagreement) << "its authors' judges see a result";
  for (Sheet& sheet : round.sheets) {
    for (SheetEntry& entry : sheet.entries) entry.same_result = false;
  }
  EXPECT_EQ(round.Level().basis, Basis::kGoodScores);
}

TEST(Levels, JudgesWithoutAnswersTellGreetingsFromAResult) {
  for (const size_t judges : {3, 7}) {
    AnyRound round(RosterOfShape({3, judges}, Rule::kGeometricMedian),
                   {{Text("Hi"), "hi"}, {Text("Hi"), "hi"}, {Text("Good day"), "", 19, 19}});
    for (size_t marked = 0; marked < judges; ++marked) {
      EXPECT_EQ(round.Level().basis,
                2 * marked < judges ? Basis::kGoodScores : Basis::kDisagreement)
          << marked << " of " << judges;
      for (const size_t i : {0, 1}) round.sheets[marked].entries[i].same_result = true;
    }
  }
}

TEST(Levels, TwoOfThreeWorkersPutAWinnerWithoutAResultInDoubtInEachRoster) {
  for (const int version : {kVersion7, kNewestRosterVersion}) {
    const AnyRound round(
        RosterOfShape({3, 7}, Rule::kMembersFirst, false, version),
        {{Text("1648"), "1648"}, {Text("In 1648."), "1648"}, {Text("No idea."), "", 19}});
    EXPECT_EQ(round.Level().basis, Basis::kDisagreement);
  }
}

TEST(Levels, AHedgeDoesNotJoinTwoResults) {
  for (const int version : {kVersion7, kNewestRosterVersion}) {
    const Rated right{Text("1648"), "1648"};
    AnyRound round(RosterOfShape({.both = 4}, Rule::kMembersFirst, true, version),
                   {right, {Text("1635"), "1635"}, {Text("Both"), "", 19, 19}, right});
    for (size_t e = 0; e < 4; ++e) round.sheets[e].entries[2].claim = e < 2 ? "1648" : "1635";
    ASSERT_EQ(round.Run().support[round.Winner()].size(), 4U);
    EXPECT_EQ(round.Level().basis, Basis::kPlurality);
    EXPECT_EQ(round.Level().agreeing, 3);
  }
}

TEST(RuleOnlyRanks, WorkersShareAResultWithoutSheetsOfTheirOwn) {
  for (int number = 1; number <= static_cast<int>(Rule::kMembersFirst); ++number) {
    const AnyRound round(RosterOfShape({3, 3}, static_cast<Rule>(number)),
                         InOwnWords(3, "Canberra"));
    EXPECT_EQ(round.Level().level, ConfidenceLevel::kHigh) << number;
  }
}

TEST(RuleOnlyRanks, AnotherJsonValueIsNeverHigh) {
  const Rated right{Text(R"({"name":"Ada","year":1913})"), "Ada"};
  const Rated wrong{Text(R"({"name":"Ada","year":1801})"), "Ada", 19, 19};
  const auto level = [&](int version) {
    const Roster roster = RosterOfShape({.both = 3}, Rule::kGeometricMedian, true, version);
    const AnyRound round = OfJson(roster, {right, right, wrong});
    EXPECT_EQ(round.Winner(), 2U);
    return round.Level();
  };
  EXPECT_EQ(level(kNewestRosterVersion).basis, Basis::kDisagreement);
  EXPECT_EQ(level(kVersion7).basis, Basis::kDifferingField);
}

TEST(RuleOnlyRanks, InvalidJsonRanksLast) {
  const AnyRound round =
      OfJson(RosterOfShape({3, 3}, Rule::kGeometricMedian),
             {{Text(R"({"a":1,"a":2})"), "", 20, 20}, {Text("1"), "", 17, 17}, {Text("2")}});
  EXPECT_EQ(round.Run().ranking, (std::vector<size_t>{2, 1, 0}));
  EXPECT_EQ(round.Run().losses[0], Loss::kInvalid);
}

TEST(RuleOnlyRanks, TheOverallScoreRejectsTextsAndCalls) {
  const Roster roster = RosterOfShape({3, 3}, Rule::kGeometricMedian);
  const AnyRound texts(roster, std::vector<Rated>(3, {Text("Sydney"), "Sydney", 3, 14}));
  EXPECT_EQ(texts.Level().level, ConfidenceLevel::kRejected);
  EXPECT_EQ(texts.Run().shown_scores[0], 14'000'000);
  EXPECT_EQ(texts.Run().points[0], 3'000'000);
  EXPECT_FALSE(IsVouchedFor(roster, texts.Input(), 0, 10));
  const AnyRound calls(roster, std::vector<Rated>(3, {Calls("a"), "", 3, 14}));
  EXPECT_EQ(calls.Calls(0).withheld, Withheld::kRejected);
}

TEST(BoundsOfRoles, OnlyMajorityUnderVersion8SeparatesThem) {
  using Numbers = std::array<size_t, 3>;  // answers, sheets, proposers
  const auto numbers = [](const Roster& roster) {
    return Numbers{aggregate::MinShared(roster), aggregate::MinSheets(roster),
                   aggregate::MinProposers(roster)};
  };
  const Rule rule = Rule::kMembersFirst;
  EXPECT_EQ(numbers(RosterOfShape({3, 7}, rule)), (Numbers{2, 4, 3}));
  EXPECT_EQ(numbers(RosterOfShape({3, 7}, rule).Committee({}, 2)), (Numbers{2, 4, 3}));
  EXPECT_EQ(numbers(RosterOfShape({3, 7}, rule, false)), (Numbers{4, 4, 4}));
  EXPECT_EQ(numbers(RosterOfShape({3, 7}, rule, true, kVersion7)), (Numbers{4, 4, 4}));
  EXPECT_EQ(numbers(RosterOfShape({5, 1}, rule)), (Numbers{3, 2, 3}));
  EXPECT_EQ(numbers(RosterOfShape({10, 9}, rule)), (Numbers{5, 5, 7}));
  EXPECT_EQ(numbers(RosterOfShape({1, 7}, rule)), (Numbers{2, 4, 2}));
}

TEST(BoundsOfRoles, TwoOfThreeWorkersOutvoteACallButNeedApprovals) {
  for (const Rule rule : kBothRules) {
    AnyRound round(RosterOfShape({3, 7}, rule),
                   {{Calls("a")}, {Calls("a")}, {Calls("b"), "", 20, 20}});
    EXPECT_EQ(round.Calls(2).withheld, Withheld::kOutvoted);
    EXPECT_EQ(round.Calls(0).level, Level::kReviewed);
    for (Sheet& sheet : round.sheets) {
      for (SheetEntry& entry : sheet.entries) entry.partial = true;
    }
    EXPECT_EQ(round.Calls(0).withheld, Withheld::kNotReviewed);
    round.rated[2].answer = Calls("a");
    EXPECT_EQ(round.Calls(0).level, Level::kAgreed);
    EXPECT_EQ(round.Calls(0).withheld, Withheld::kNo);
  }
}

TEST(BoundsOfRoles, ThreeWorkersKeepTheTextBesideAGuardedCall) {
  const auto text = [](int version, size_t authors) {
    std::vector<Rated> rated(3, {Calls("a")});
    rated[0].overall = 20;
    for (size_t i = 0; i < authors; ++i) rated[i].answer.text = "I run it.";
    AnyRound round(RosterOfShape({3, 7}, Rule::kMembersFirst, true, version), rated);
    round.query.offer.tools[0].guard = Guard::kAllJudges;
    return Conclude(round.roster, round.query, round.Sets())
        .reply.value_or(CouncilReply{})
        .answer.text;
  };
  EXPECT_EQ(text(kNewestRosterVersion, 3), "I run it.");
  EXPECT_EQ(text(kNewestRosterVersion, 1), "");
  EXPECT_EQ(text(kVersion7, 3), "");
}

TEST(BoundsOfRoles, ThreeOfFourWorkersAreFinalBeforeSevenJudges) {
  AnyRound round(RosterOfShape({4, 7}, Rule::kMembersFirst), InOwnWords(4, "1648"));
  for (Sheet& sheet : round.sheets) {
    for (SheetEntry& entry : sheet.entries) entry.overall = 3'000;
    sheet.entries[3].overall = 20'000;
    sheet.entries[3].claim = "1658";
  }
  EXPECT_NE(round.Winner(), 3U);
  round.roster = RosterOfShape({4, 7}, Rule::kMembersFirst, true, kVersion7);
  EXPECT_EQ(round.Winner(), 3U);
}

TEST(BoundsOfRoles, EqualAnswersOfAllWorkersStillNeedJudges) {
  AnyRound round(RosterOfShape({3, 7}, Rule::kMembersFirst), std::vector<Rated>(3, {Text("4")}));
  round.query.judges_optional = true;
  EXPECT_FALSE(Conclude(round.roster, round.query, round.Sets()).verdict.unjudged());
}

TEST(SameResultStays, AnAdvertisementDoesNotOutvoteTheAnswersThatItJoins) {
  const auto winner = [](int version) {
    AnyRound round(
        RosterOfShape({.both = 3}, Rule::kMembersFirst, true, version),
        {{Text("1648"), "1648"}, {Text("In 1648"), "1648"}, {Text("1648. Buy!"), "1648", 8}});
    round.sheets[0].entries[1].claim = "1648 AD";
    round.sheets[2].entries[0].claim = "";
    return round.Winner();
  };
  EXPECT_EQ(winner(kVersion7), 2U);
  EXPECT_NE(winner(kNewestRosterVersion), 2U);
}

TEST(LoneWorker, NeedsNoJudgeForItsText) {
  Query solo;
  solo.members = {"node-0"};
  solo.judges_optional = true;
  const Roster roster = RosterOfShape({3, 3}, Rule::kGeometricMedian);
  EXPECT_FALSE(EmptyPanelOf(roster, solo));
  EXPECT_EQ(EmptyPanelOf(RosterOfShape({3, 3}, Rule::kGeometricMedian, true, kVersion7), solo),
            Phase::kSheet);
  AnyRound round(RosterOf(roster, {}, solo), {{Text("Canberra")}});
  EXPECT_TRUE(Conclude(round.roster, solo, round.Sets()).verdict.unjudged());
  EXPECT_EQ(round.Level().basis, Basis::kOneMember);
  round.rated[0].answer = Calls("a");
  EXPECT_EQ(Conclude(round.roster, solo, round.Sets()).verdict.outcome, Outcome::kTooFewSheets);
  solo.judges_optional = false;
  EXPECT_EQ(EmptyPanelOf(roster, solo), Phase::kSheet);
}

// The definition of SPEC.md, without its shortcuts for copies and shared values.
bool AreEqualOrNotedAlike(const AnyRound& round, size_t a, size_t b) {
  const AggregateInput input = round.Input();
  if (input.answers[a].result == input.answers[b].result) return true;
  const auto alike = [&](const AggregateSheet& sheet) {
    for (size_t i = 0; i < input.answers.size(); ++i) {
      for (size_t j = 0; j < input.answers.size(); ++j) {
        if (input.answers[i].result == input.answers[a].result &&
            input.answers[j].result == input.answers[b].result && !sheet.entries[i].claim.empty() &&
            sheet.entries[i].claim == sheet.entries[j].claim) {
          return true;
        }
      }
    }
    return false;
  };
  return std::ranges::count_if(input.sheets, alike) > round.roster.panel_faulty(Phase::kSheet);
}

TEST(AnyCouncil, HighNeedsOneResultForEachPairOfTheSupport) {
  IntegerGenerator random(1);
  int high = 0, loose = 0;
  for (int number = 0; number < kRandomRounds; ++number) {
    const AnyRound round = RandomRound(random, RandomRoster(random));
    const AggregateResult result = round.Run();
    const std::vector<size_t>& support = result.support[result.ranking.front()];
    loose += static_cast<int>(AgreeingWithWinner(result).size() < support.size());
    if (round.Level().level != ConfidenceLevel::kHigh) continue;
    ++high;
    for (const size_t a : support) {
      ASSERT_TRUE(std::ranges::includes(result.support[a], support)) << number;
      for (const size_t b : support) ASSERT_TRUE(AreEqualOrNotedAlike(round, a, b)) << number;
    }
  }
  EXPECT_GT(high, kRandomRounds / 50);
  EXPECT_GT(loose, kRandomRounds / 200);
}

TEST(AnyCouncil, AResultOfAllWorkersIsHighWithMajority) {
  IntegerGenerator random(2);
  for (int number = 0; number < kRandomRounds / 5; ++number) {
    const Roster roster = RandomRoster(random);
    if (!roster.parameters().majority) continue;
    const auto workers = static_cast<size_t>(roster.panel_size(Phase::kAnswer));
    AnyRound round(roster, InOwnWords(workers, "Canberra"));
    for (Sheet& sheet : round.sheets) {
      const std::string wording = "Canberra " + std::to_string(random.Below(3));
      Blur(random, sheet);
      for (SheetEntry& entry : sheet.entries) {
        entry.claim = wording;
        entry.overall = std::max(*entry.overall, 17'000U);  // no judge clearly prefers an answer
      }
    }
    EXPECT_EQ(round.Level().level, ConfidenceLevel::kHigh) << number;
    if (workers != 3 || round.sheets.size() != 3) continue;
    round.sheets[random.Below(3)] = {};
    EXPECT_EQ(round.Level().level, ConfidenceLevel::kHigh) << number << " without an evaluator";
  }
}

TEST(AnyCouncil, TheGeometricMedianRanksValidAnswersAsVersion7) {
  IntegerGenerator random(3);
  for (int number = 0; number < kRandomRounds / 3; ++number) {
    AnyRound round = RandomRound(random, RandomRoster(random));
    if (round.roster.parameters().rule != Rule::kGeometricMedian) continue;
    const AggregateInput input = round.Input();
    const std::vector<size_t> ranking = round.Run().ranking;
    RosterParameters parameters = round.roster.parameters();
    parameters.version = kVersion7;
    round.roster = Roster(1, round.roster.nodes(), parameters);
    std::vector<size_t> expected = round.Run().ranking;
    std::ranges::stable_partition(expected, [&](size_t one) {
      return input.answers[one].form != AggregateAnswer::Form::kInvalid;
    });
    EXPECT_EQ(ranking, expected) << number;
  }
}

TEST(AnyCouncil, GuardedDuelsKeepTheRankingOfVersion7) {
  IntegerGenerator random(8);
  for (int number = 0; number < kRandomRounds / 10; ++number) {
    const Shape shape{.both = 3 + random.Below(5)};
    AnyRound round = RandomRound(random, RosterOfShape(shape, Rule::kGuardedDuels));
    round.query.sampling.response_format.clear();  // version 7 reads no values
    const std::vector<size_t> ranking = round.Run().ranking;
    round.roster = RosterOfShape(shape, Rule::kGuardedDuels, true, kVersion7);
    EXPECT_EQ(round.Run().ranking, ranking) << number;
  }
}

TEST(AnyCouncil, AgreedCallsAreHonestAndLoneOnesDoNotPassSharedOnes) {
  IntegerGenerator random(4);
  int agreed = 0, lone = 0;
  for (int number = 0; number < kRandomRounds; ++number) {
    const AnyRound round = RandomRound(random, RandomRoster(random));
    const std::vector<std::vector<size_t>> proposers = aggregate::Proposers(round.Input());
    const bool has_shared_call = std::ranges::any_of(proposers, [&](const auto& counts) {
      return !counts.empty() && counts[0] >= aggregate::MinShared(round.roster);
    });
    for (size_t i = 0; i < proposers.size(); ++i) {
      if (proposers[i].empty()) continue;
      const Assurance calls = round.Calls(i);
      agreed += static_cast<int>(calls.level == Level::kAgreed);
      ASSERT_TRUE(calls.level != Level::kAgreed || round.rated[i].claim != "z") << number;
      if (proposers[i][0] > 1 || !has_shared_call) continue;
      ++lone;
      ASSERT_NE(calls.withheld, Withheld::kNo) << number;
    }
  }
  EXPECT_GT(std::min(agreed, lone), kRandomRounds / 20);
}

TEST(AnyCouncil, NoFurtherSheetChangesACertainWinner) {
  IntegerGenerator random(5);
  std::array<int, 2> certain{};
  for (int number = 0; number < kRandomRounds; ++number) {
    AnyRound whole = RandomRound(random, RandomRoster(random)), early = whole;
    const std::vector<NodeIndex> judges = PanelOf(whole.roster, Phase::kSheet);
    const auto spare = static_cast<uint32_t>(whole.roster.panel_faulty(Phase::kSheet));
    if (spare == 0) continue;
    const std::vector<NodeIndex> missing(judges.end() - 1 - random.Below(spare), judges.end());
    const size_t present = judges.size() - missing.size();
    early.sheets.resize(present);
    if (!IsWinnerCertain(early.roster, early.Input(), missing)) continue;
    ++certain.at(whole.roster.parameters().rule == Rule::kMembersFirst ? 0 : 1);
    const Digest winner = early.Input().answers[early.Winner()].text;
    for (int attempt = 0; attempt < 10; ++attempt) {
      for (size_t e = present; e < judges.size(); ++e) Forge(random, whole.sheets[e]);
      ASSERT_EQ(whole.Input().answers[whole.Winner()].text, winner) << number;
    }
  }
  EXPECT_GT(std::ranges::min(certain), kRandomRounds / 100);
}

// Gives the second answer these points in each criterion, from all judges.
void RateRival(AnyRound& round, uint32_t milli_points) {
  for (Sheet& sheet : round.sheets) std::ranges::fill(sheet.entries[1].scores, milli_points);
}

// Random sheets rarely find the worst one. So the rival is as good as a certain winner allows, and
// the missing judges pull the winner's median towards each corner.
TEST(AnyCouncil, NoSheetPullsACertainGeometricMedianBelowARival) {
  constexpr uint32_t kCorners = 1 << 5;
  IntegerGenerator random(9);
  int certain = 0;
  for (int number = 0; number < kRandomRounds / 10; ++number) {
    const Roster drawn = RandomRoster(random);
    RosterParameters parameters = drawn.parameters();
    parameters.rule = number % 4 == 0 ? Rule::kCentredGeometricMedian : Rule::kGeometricMedian;
    AnyRound round(Roster(1, drawn.nodes(), parameters), {{Text("a")}, {Text("b")}});
    const std::vector<NodeIndex> judges = PanelOf(round.roster, Phase::kSheet);
    const auto spare = static_cast<uint32_t>(round.roster.panel_faulty(Phase::kSheet));
    if (spare == 0) continue;
    const std::vector<NodeIndex> missing(judges.end() - 1 - random.Below(spare), judges.end());
    Sheet forged = round.sheets.back();
    round.sheets.resize(judges.size() - missing.size());
    for (Sheet& sheet : round.sheets) {
      for (uint32_t& score : sheet.entries[0].scores) score = 12'000 + (1'000 * random.Below(7));
    }
    uint32_t rival = 0;
    for (uint32_t step = 8'192; step >= 32; step /= 2) {
      RateRival(round, rival + step);
      if (round.Winner() == 0 && IsWinnerCertain(round.roster, round.Input(), missing))
        rival += step;
    }
    if (rival == 0) continue;
    ++certain;
    RateRival(round, rival);
    std::ranges::fill(forged.entries[1].scores, limits::kMaxScore);
    for (uint32_t corner = 0; corner < kCorners; ++corner) {
      for (size_t c = 0; c < 5; ++c) forged.entries[0].scores[c] = 12'000 * ((corner >> c) & 1);
      AnyRound whole = round;
      whole.sheets.resize(judges.size(), forged);
      ASSERT_EQ(whole.Winner(), 0U) << number;
    }
  }
  EXPECT_GT(certain, kRandomRounds / 30);
}

TEST(AnyCouncil, AnUncontestedResultWinsWithoutTheFaultySheets) {
  IntegerGenerator random(6);
  int settled = 0;
  for (int number = 0; number < kRandomRounds; ++number) {
    const AnyRound round = RandomRound(random, RandomRoster(random));
    const AggregateResult result = round.Run();
    if (result.contested.value_or(true)) continue;
    ++settled;
    for (int attempt = 0; attempt < 5; ++attempt) {
      AnyRound fewer = round;
      for (int left = round.roster.panel_faulty(Phase::kSheet); left > 0; --left) {
        fewer.sheets[random.Below(fewer.sheets.size())] = {};
      }
      ASSERT_EQ(std::ranges::count(result.support[result.ranking.front()], fewer.Winner()), 1)
          << number;
    }
  }
  EXPECT_GT(settled, kRandomRounds / 20);
}

}  // namespace
}  // namespace decentd::selection
