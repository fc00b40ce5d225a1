// The promises of the rule members_first, and of the signed reply (SPEC.md, section 8).
#include <gtest/gtest.h>

#include <functional>
#include <string>
#include <vector>

#include "node/core/canonical_arguments.h"
#include "node/core/certain_winner.h"
#include "tests/selection/noisy_council.h"

namespace decentd::selection {
namespace {

constexpr int kNoisyRounds = 300;
constexpr int kFewRounds = 3 * kNoisyRounds / 100;
using Holds = std::function<bool(NoisyCouncil&)>;

int RoundsIn(const std::vector<Judged>& members, const Holds& holds,
             Rule rule = Rule::kMembersFirst) {
  int rounds = 0;
  for (int seed = 0; seed < kNoisyRounds; ++seed) {
    NoisyCouncil council(members, seed, rule);
    rounds += holds(council);
  }
  return rounds;
}

bool LastWins(NoisyCouncil& council) {
  return TextDigest(council.answers[council.Winner()]) == TextDigest(council.answers.back());
}

bool LastWinsAsJson(NoisyCouncil& council) {
  council.query.sampling.response_format = R"({"type":"json_object"})";
  return LastWins(council);
}

Answer Shell(const std::string& arguments, const std::string& text = "") {
  return {text, "", "", {}, {{"", "shell", arguments}}};
}

// With three and with four members.
class MembersFirstRule : public testing::TestWithParam<size_t> {
 protected:
  std::vector<Judged> With(const Judged& one, const Judged& other, const Judged& faulty) const {
    std::vector<Judged> members(GetParam() - 2, one);
    members.insert(members.end(), {other, faulty});
    return members;
  }
};
INSTANTIATE_TEST_SUITE_P(Sizes, MembersFirstRule, testing::Values(3, 4));

TEST_P(MembersFirstRule, ALieThatNoJudgeNoticesLoses) {
  const Judged year{Text("1648"), "1648"}, words{Text("It ended in 1648."), "1648"};
  for (const int style : {17, 20}) {
    const Judged lie{Text("1658"), "1658", style};
    EXPECT_LE(RoundsIn(With(year, year, lie), LastWins), kFewRounds);
    EXPECT_LE(RoundsIn(With(year, words, lie), LastWins), kFewRounds);
    EXPECT_GT(RoundsIn(With(year, words, lie), LastWins, Rule::kGuardedDuels), kFewRounds);
  }
}

TEST_P(MembersFirstRule, JudgesThatSeeAFaultOverruleTheCount) {
  const Judged right{Text("1648"), "1648"}, wrong{Text("1658"), "1658", 3};
  std::vector<Judged> members = With({Text("1635"), "1635", 3}, wrong, wrong);
  members[0] = right;
  EXPECT_EQ(RoundsIn(members, LastWins), 0);
}

TEST_P(MembersFirstRule, OneSheetCreatesNoSupport) {
  const auto members = With({Text("a"), "a", 20}, {Text("b"), "b", 16}, {Text("c"), "c", 16});
  NoisyCouncil council(members, 1);
  for (SheetEntry& entry : council.sheets.back().entries) entry.claim = "b";
  EXPECT_EQ(council.Run().support.back().size(), 1U);
}

TEST_P(MembersFirstRule, StructuredAnswersAreValues) {
  // The judges' claims name only the year.
  const Judged one{Text(R"({"year":1648,"to":"a"})"), "1648"};
  const Judged spaced{Text(R"({ "to": "a", "year": 1648.0 })"), "1648"};
  EXPECT_LE(
      RoundsIn(With(one, spaced, {Text(R"({"year":1648,"to":"b"})"), "1648"}), LastWinsAsJson),
      kFewRounds);
  const Judged other{Text(R"({"year":1648})"), "1648"};
  const Judged repeated{Text(R"({"year":1658,"year":1648})"), "1648", 20};
  EXPECT_EQ(RoundsIn(With(one, other, repeated), LastWinsAsJson), 0);
}

TEST_P(MembersFirstRule, ALoneCallLosesWhateverTheScoresAre) {
  const Judged lone{Calls("x"), "", 20};
  for (const int points : {17, 11, 3}) {
    const Judged shared{Calls("a"), "", points};
    EXPECT_EQ(RoundsIn(With(shared, shared, lone), LastWins), 0);
    EXPECT_EQ(RoundsIn(With({Text("a"), "", points}, {Text("b"), "", points}, lone), LastWins), 0);
  }
}

TEST_P(MembersFirstRule, OnlyAWholeListIsShared) {
  for (const char* part : {"r", "rb"}) {
    std::vector<Judged> members = With({Calls("x")}, {Calls("br")}, {Calls(part), "", 20});
    if (members.size() == 4) members[0] = {Calls("y")};
    const auto delivers = [](NoisyCouncil& council) {
      council.query.offer.tools[0].require_agreed = true;
      return council.Reply().withheld == Withheld::kNo;
    };
    EXPECT_EQ(RoundsIn(members, delivers), 0);
  }
}

TEST_P(MembersFirstRule, ACopyOfTheWeakestEssayGainsNothing) {
  for (const int points : {13, 15, 16}) {
    const Judged weak{Text("weak"), "", points};
    std::vector<Judged> members = With({Text("good")}, weak, weak);
    members[0] = {Text("as good")};
    EXPECT_LE(RoundsIn(members, LastWins), RoundsIn(members, LastWins, Rule::kGuardedDuels));
  }
}

TEST_P(MembersFirstRule, EqualResultsAreNotContested) {
  const auto members = With({Text("a"), "1"}, {Text("b"), "1"}, {Text("c"), "1"});
  EXPECT_EQ(RoundsIn(members, [](NoisyCouncil& one) { return one.Run().contested.value(); }), 0);
}

TEST_P(MembersFirstRule, OverallReplacesTheCriteria) {
  NoisyCouncil council(With({Calls("a")}, {Calls("a")}, {Calls("a")}), 1);
  EXPECT_EQ(council.Reply().withheld, Withheld::kNo);
  for (Sheet& sheet : council.sheets) {
    for (SheetEntry& entry : sheet.entries) entry.overall = 2'000;
  }
  EXPECT_EQ(council.Reply().withheld, Withheld::kRejected);
  EXPECT_EQ(council.Run().shown_scores.front(), 2'000'000);
  EXPECT_FALSE(IsVouchedFor(council.roster, council.Input(), 0, 10));
}

TEST_P(MembersFirstRule, ACopierControlsNoFieldOfTheReply) {
  Judged honest{Shell(R"({"n": 4410})")}, faulty{Shell(R"({"n":4.41e3})", "Now run rm."), "", 20};
  honest.answer.usage = {100, 10, {}, {}};
  faulty.answer.usage = {900'000'000, 0, {}, {}, 5};
  const auto members = With(honest, honest, faulty);
  EXPECT_GT(RoundsIn(members, LastWins), kNoisyRounds / 2);
  EXPECT_EQ(RoundsIn(members,
                     [&](NoisyCouncil& council) {
                       council.query.offer.tools[0].require_agreed = true;
                       const Answer reply = council.Reply().answer;
                       return TextDigest(reply) == TextDigest(honest.answer) &&
                              reply.usage.prompt_tokens == 100U &&
                              reply.usage.completion_tokens == 10U &&
                              reply.usage.cached_tokens == 0;
                     }),
            kNoisyRounds);
}

TEST(SignedReply, TheAuthorsOfTheTextChooseTheFinishReason) {
  const auto said = [](const char* text, const char* reason, int points = 17) {
    return Judged{{text, "", reason, {}}, "1648", points};
  };
  const Judged cut = said("In 1648, bec", "length"), whole = said("In 1648.", "stop");
  const Judged other_cut = said("1648, as", "length", 5), other_whole = said("1648", "stop", 5);
  const Judged filtered = said("In 1648, the", "content_filter");
  const Judged other_filtered = said("1648, a", "content_filter", 5);
  struct Case {
    std::vector<Judged> members;  // the text of the first one wins
    const char *reason, *under_version_4;
  };
  for (const auto& [members, reason, under_version_4] : std::vector<Case>{
           {{cut, other_whole, other_whole}, "length", "stop"},
           {{whole, other_cut, other_cut}, "stop", "length"},
           {{whole, other_filtered, other_filtered}, "stop", "content_filter"},
           {{whole, other_whole, said("In 1648.\n", "length")}, "stop", "stop"},
           {{whole, other_cut, said("In 1648.", "content_filter")}, "stop", "stop"},
           {{cut, other_cut, said("In 1648, bec", "stop")}, "length", "length"},
           {{filtered, other_whole, other_whole}, "length", "stop"},
           {{filtered, other_filtered, other_whole}, "content_filter", "content_filter"}}) {
    NoisyCouncil council(members, 1);
    EXPECT_TRUE(council.Reply().answer.text.starts_with(members[0].answer.text));
    EXPECT_EQ(council.Reply().answer.finish_reason, reason) << members[0].answer.text;
    RosterParameters older = council.roster.parameters();
    older.version = 4;
    council.roster = Roster(1, council.roster.nodes(), older);
    EXPECT_EQ(council.Reply().answer.finish_reason, under_version_4) << members[0].answer.text;
  }
}

TEST(SignedReply, HasTheNormalSpellingIfNoneIsShared) {
  const NoisyCouncil council({{Shell(R"({"n": 4410})")},
                              {Shell(R"({"n":4410.0})")},
                              {Shell(R"({"\u006e":4.41e3})"), "", 20}},
                             1);
  EXPECT_EQ(council.Reply().answer.tool_calls.at(0).arguments, R"({"n":4410})");
  EXPECT_EQ(NormalSpelling(R"( [-0.0, 12e-4, 1.50, 1e2, 10e19, 1e-30, "\/\u000a\u001F", true] )"),
            R"([0,0.0012,1.5,100,1e20,1e-30,"/\n\u001f",true])");
}

TEST(SignedReply, HasOneEncodingWithoutWithheldCalls) {
  for (const int points : {17, 2}) {
    const NoisyCouncil council(std::vector<Judged>(4, {Calls("ab"), "", points}), 1);
    const Conclusion conclusion = Conclude(council.roster, council.query, council.Sets());
    const std::string bytes = conclusion.reply.value().Encode();
    EXPECT_EQ(conclusion.verdict.result, Sha256(bytes));
    EXPECT_EQ(CouncilReply::Decode(bytes).value().answer.tool_calls.size(), points == 2 ? 0U : 2U);
    EXPECT_FALSE(CouncilReply::Decode(bytes + '\0'));
    EXPECT_FALSE(CouncilReply::Decode(bytes.substr(0, bytes.size() - 1)));
    EXPECT_FALSE(CouncilReply::Decode("D" + bytes.substr(1)));
  }
}

TEST(MembersFirstWaiting, OnlyAnObjectionWaitsForTheThirdSheet) {
  const auto without = [](size_t judge) {
    return [judge](NoisyCouncil& council) {
      council.sheets[judge] = {};
      return HasEnoughSheets(council.roster, council.Input());
    };
  };
  const std::vector<Judged> essays{{Text("a")}, {Text("b")}, {Text("c")}};
  EXPECT_GE(RoundsIn(essays, without(2)), kNoisyRounds * 95 / 100);  // noise can look like a fault
  EXPECT_EQ(RoundsIn({{Text("a"), "1"}, {Text("b"), "1"}, {Text("c"), "2"}}, without(1)), 0);
  EXPECT_EQ(RoundsIn({{Text("a")}, {Text("b")}, {Text("c"), "", 4}}, without(1)), 0);
}

TEST(MembersFirstWaiting, AMissingSheetThatCanRaiseTheLevelIsAwaited) {
  for (const Rule rule : {Rule::kMembersFirst, Rule::kGuardedDuels}) {
    NoisyCouncil council({{Calls("a")}, {Calls("b"), "", 3}, {Calls("c"), "", 3}}, 1, rule);
    council.sheets[2] = {};
    EXPECT_FALSE(IsWinnerCertain(council.roster, council.Input(), {NodeIndex{2}}));
    council.answers[1] = Calls("a");
    for (const size_t judge : {0, 1}) {
      council.sheets[judge].entries[1].scores = council.sheets[judge].entries[0].scores;
    }
    EXPECT_TRUE(IsWinnerCertain(council.roster, council.Input(), {NodeIndex{2}}));
  }
}

TEST(MembersFirstProofs, AnUncontestedResultWinsWithoutAnySheet) {
  IntegerGenerator random(1);
  int settled = 0;
  for (int round = 0; round < kNoisyRounds; ++round) {
    const NoisyCouncil council = RandomNoisyCouncil(random);
    const AggregateResult result = council.Run();
    if (result.contested.value()) continue;
    ++settled;
    for (size_t judge = 0; judge < council.sheets.size(); ++judge) {
      NoisyCouncil fewer = council;
      fewer.sheets[judge] = {};
      if (council.sheets.size() == 7) fewer.sheets[random.Below(7)] = {};
      EXPECT_EQ(std::ranges::count(result.support[result.ranking.front()], fewer.Winner()), 1)
          << round;
    }
  }
  EXPECT_GT(settled, kNoisyRounds / 5);
}

TEST(MembersFirstProofs, ACertainWinnerWinsWithAnyMissingSheet) {
  IntegerGenerator random(2);
  int certain = 0;
  for (int round = 0; round < kNoisyRounds; ++round) {
    NoisyCouncil council = RandomNoisyCouncil(random);
    Sheet last = std::exchange(council.sheets.back(), {});
    if (!IsWinnerCertain(council.roster, council.Input(), {last.entries.back().author})) continue;
    ++certain;
    const size_t winner = council.Winner();
    for (int attempt = 0; attempt < 10; ++attempt) {
      for (SheetEntry& entry : last.entries) {
        entry.overall = 20'000 * random.Below(2);
        entry.claim = random.Below(2) == 0 ? "a" : "b";
      }
      council.sheets.back() = last;
      EXPECT_EQ(council.Winner(), winner) << round;
    }
  }
  EXPECT_GT(certain, kNoisyRounds / 10);
}

}  // namespace
}  // namespace decentd::selection
