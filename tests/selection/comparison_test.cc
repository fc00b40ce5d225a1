// Which members of one round agree, and which are outvoted.
#include "node/proof/comparison.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "node/core/aggregate/support.h"
#include "tests/selection/any_council.h"

namespace decentd::selection {
namespace {

Roster Peers(size_t members) { return RosterOfShape({.both = members}, Rule::kMembersFirst); }

// Each answer has its own words. `sheets`: by judge, a letter for each answer's claim, or a dot for
// none. An empty sheet is missing.
AnyRound NotedRound(const Roster& roster, const std::vector<std::string>& sheets) {
  std::vector<Rated> rated;
  while (rated.size() < std::ranges::max(sheets, {}, &std::string::size).size()) {
    rated.push_back({Text(std::to_string(rated.size()))});
  }
  AnyRound round(roster, rated);
  for (size_t judge = 0; judge < round.sheets.size(); ++judge) {
    const std::string claims = judge < sheets.size() ? sheets[judge] : "";
    std::vector<SheetEntry>& entries = round.sheets[judge].entries;
    entries.resize(claims.size());
    for (size_t i = 0; i < claims.size(); ++i) {
      if (claims[i] != '.') entries[i].claim = claims[i];
    }
  }
  return round;
}

// For each answer: "+" if its member agrees, "x" if it is outvoted, and otherwise ".".
std::string Standings(const Roster& roster, const AggregateInput& input) {
  const members::Comparison comparison = members::CompareResults(roster, input);
  std::string marks;
  for (const AggregateAnswer& answer : input.answers) {
    const bool agrees = comparison.agreeing.Has(answer.author);
    const bool is_outvoted = comparison.outvoted.Has(answer.author);
    EXPECT_FALSE(agrees && is_outvoted);
    marks += agrees ? '+' : (is_outvoted ? 'x' : '.');
  }
  EXPECT_TRUE(comparison.outvoted.Empty() || !comparison.agreeing.Empty());
  return marks;
}

std::string Standings(const AnyRound& round) { return Standings(round.roster, round.Input()); }

std::string Noted(const Roster& roster, const std::vector<std::string>& sheets) {
  return Standings(NotedRound(roster, sheets));
}

std::string NotedByAll(const Roster& roster, const std::string& claims) {
  return Noted(roster, std::vector(PanelOf(roster, Phase::kSheet).size(), claims));
}

std::string WithValues(const std::vector<std::string>& values,
                       const std::vector<std::string>& sheets) {
  AnyRound round = NotedRound(Peers(3), sheets);
  round.query.sampling.response_format = R"({"type":"json_object"})";
  for (size_t i = 0; i < values.size(); ++i) round.rated[i].answer = Text(values[i]);
  return Standings(round);
}

TEST(Comparison, NeedsMostOfTheAskedWorkers) {
  EXPECT_EQ(NotedByAll(Peers(3), "aaa"), "+++");
  EXPECT_EQ(NotedByAll(Peers(3), "baa"), "x++");
  EXPECT_EQ(NotedByAll(Peers(3), "abc"), "...");
  EXPECT_EQ(NotedByAll(Peers(4), "abaa"), "+x++");
  EXPECT_EQ(NotedByAll(Peers(4), "aabc"), "....");
  EXPECT_EQ(NotedByAll(Peers(5), "bcaaa"), "xx+++");
  // A missing answer still counts as asked, but a member that was not chosen does not.
  EXPECT_EQ(NotedByAll(Peers(3), "aa"), "++");
  EXPECT_EQ(NotedByAll(Peers(4), "aab"), "...");
  EXPECT_EQ(NotedByAll(Peers(4).Chosen({"node-0", "node-1", "node-2"}), "aab"), "++x");
}

TEST(Comparison, NeedsWAnswersOfTheWholeRoster) {
  const Roster roster = RosterOfShape({.workers = 5, .evaluators = 3}, Rule::kMembersFirst)
                            .Chosen({"node-0", "node-1", "node-2", "node-5", "node-6", "node-7"});
  ASSERT_EQ(aggregate::MinShared(roster), 3U);
  EXPECT_EQ(NotedByAll(roster, "aab"), "...");
  EXPECT_EQ(NotedByAll(roster, "aaa"), "+++");
  EXPECT_EQ(NotedByAll(Peers(4).Chosen({"node-0"}), "a"), ".");
}

TEST(Comparison, NeedsESheetsThatNoteADifference) {
  struct Case {
    Shape shape;
    bool majority;
    size_t e;
  };
  for (const auto& [shape, majority, e] :
       {Case{{.both = 3}, true, 2}, Case{{.both = 5}, true, 3}, Case{{.both = 5}, false, 2},
        Case{{.workers = 3, .evaluators = 7}, true, 4},
        Case{{.workers = 5, .evaluators = 3}, true, 2}}) {
    const Roster roster = RosterOfShape(shape, Rule::kMembersFirst, majority);
    const size_t others = shape.workers + shape.both - 1;
    std::vector sheets(shape.evaluators + shape.both, std::string(others, 'a') + '.');
    for (size_t noting = 1; noting <= sheets.size(); ++noting) {
      sheets[noting - 1].back() = 'b';
      EXPECT_EQ(Noted(roster, sheets), std::string(others, '+') + (noting >= e ? 'x' : '.'))
          << noting << " of " << sheets.size() << " sheets, majority " << majority;
    }
  }
}

TEST(Comparison, AnAnswerWithoutAResultDoesNotCount) {
  EXPECT_EQ(NotedByAll(Peers(3), "..."), "...");
  EXPECT_EQ(Noted(Peers(3), {"...", "..."}), "...");
  EXPECT_EQ(NotedByAll(Peers(3), "aa."), "++.");
  // The last sheet notes no result from which the answer could differ.
  EXPECT_EQ(Noted(Peers(3), {"aab", "aa.", "..b"}), "++.");
}

TEST(Comparison, IgnoresTheWinner) {
  AnyRound round = NotedRound(Peers(3), {"aab", "aab", "aab"});
  for (Sheet& sheet : round.sheets) sheet.entries[0].overall = sheet.entries[1].overall = 2'000;
  ASSERT_EQ(round.Winner(), 2U);
  EXPECT_EQ(Standings(round), "++x");
}

TEST(Comparison, AMemberCannotHideBehindItsOwnSheet) {
  for (const char* own : {"aaa", "abb", "...", ""}) {
    EXPECT_EQ(Noted(Peers(3), {"aab", "aab", own}), "++x") << own;
  }
  EXPECT_EQ(Noted(Peers(5), {"aaabb", "aaabb", "aaabb", "aaaaa", "aaaaa"}), "+++xx");
  // An honest judge's mistake joins it to only one of the others.
  EXPECT_EQ(Noted(Peers(3), {"bab", "aab", "aaa"}), "++.");
}

TEST(Comparison, OneFaultyJudgeBesideALateOneOutvotesNobody) {
  const Roster roster = Peers(3);
  for (int code = 0; code < 64; ++code) {
    const std::string forged{".abc"[code % 4], ".abc"[code / 4 % 4], ".abc"[code / 16]};
    EXPECT_EQ(Noted(roster, {"aaa", "", forged}), "+++") << forged;
    EXPECT_EQ(Noted(roster, {"", "aa.", forged}).find('x'), std::string::npos) << forged;
  }
}

// Otherwise, only the rounds in which the victim differs would count for it.
TEST(Comparison, AFaultyMemberCannotHideThatOthersAgree) {
  EXPECT_EQ(Noted(Peers(3), {"aa", "aa", "ab"}), "++");
  EXPECT_EQ(Noted(Peers(3), {"aa", "", "ab"}), "++");
  EXPECT_EQ(Noted(Peers(3), {"", "aa", ".."}), "++");
  const std::string rival = R"({"year":1648,"why":"peace"})", victim = R"({"year":1648,"why":""})";
  EXPECT_EQ(WithValues({rival, victim, rival}, {"aaa", "aaa", "aba"}), "+++");
}

TEST(Comparison, OneSheetConfirmsNothingIfNoneIsMissing) {
  EXPECT_EQ(Noted(Peers(3), {"abc", "abc", "aaa"}), "...");
}

TEST(Comparison, AVagueAnswerJoinsNoTwoResults) {
  // Two judges read the first result into the second answer, and two the third result.
  EXPECT_EQ(Noted(Peers(4), {"aabc", "aabc", "abbc", "abbc"}), ".+..");
  // The last answer shares a result with a member of the majority.
  EXPECT_EQ(Noted(Peers(4), {"aaab", "aaab", "aabb", "aabb"}), "+++.");
}

TEST(Comparison, CopiesNeedAClaimOrMoreThanWAuthors) {
  const auto with_copies = [](size_t copies, const std::string& claims) {
    AnyRound round = NotedRound(Peers(3), {claims, claims, claims});
    for (size_t i = 0; i < copies; ++i) round.rated[i].answer = Text("the same words");
    return Standings(round);
  };
  EXPECT_EQ(with_copies(2, "..b"), "...");
  EXPECT_EQ(with_copies(2, "aab"), "++x");
  EXPECT_EQ(with_copies(3, "..."), "+++");
  EXPECT_EQ(with_copies(3, "aab"), "+++");
}

TEST(Comparison, EqualValuesAgreeWithoutClaims) {
  const std::vector<std::string> values{R"({"a":1,"b":2})", R"({"b":2.0, "a":1})", R"({"a":3})"};
  EXPECT_EQ(WithValues(values, {"...", "...", "..."}), "++.");
  EXPECT_EQ(WithValues(values, {"aab", "aab", "..."}), "++x");
  EXPECT_EQ(WithValues(values, {"aab", "...", "..."}), "++.");
}

TEST(Comparison, SkipsCallsSecondPassesAndCandidates) {
  AnyRound round = NotedRound(Peers(3), {"aab", "aab", "aab"});
  AggregateInput second = round.Input(), given = round.Input();
  second.second_pass = true;
  EXPECT_EQ(Standings(round.roster, second), "...");
  for (AggregateAnswer& answer : given.answers) answer.author.value += limits::kMaxNodes;
  EXPECT_TRUE(members::CompareResults(round.roster, given).agreeing.Empty());
  round.rated[2].answer = Calls("x");
  EXPECT_EQ(Standings(round), "...");
}

// Up to f_E judges forge their sheets, and other sheets are missing down to the minimum.
TEST(Comparison, FaultyJudgesCannotChangeWhoSharesTheResultOfMost) {
  IntegerGenerator random(1);
  int outvoted = 0;
  for (int trial = 0; trial < 500; ++trial) {
    const Roster roster = RandomRoster(random);
    std::string results;
    while (std::ssize(results) < roster.panel_size(Phase::kAnswer))
      results += "aaab"[random.Below(4)];
    const auto judges = static_cast<uint32_t>(roster.panel_size(Phase::kSheet));
    const auto faulty = static_cast<uint32_t>(roster.panel_faulty(Phase::kSheet));
    const uint32_t missing = random.Below(judges - roster.gate(Phase::kSheet) + 1);
    AnyRound round = NotedRound(roster, std::vector(judges - missing, results));
    for (size_t judge = 0; judge < faulty; ++judge) Forge(random, round.sheets[judge]);
    const std::string marks = Standings(round);
    for (size_t i = 0; i < results.size(); ++i) {
      const auto sharing = static_cast<size_t>(std::ranges::count(results, results[i]));
      const bool is_of_most = 2 * sharing > results.size();
      EXPECT_FALSE(is_of_most && marks[i] == 'x') << "trial " << trial;
      if (is_of_most && sharing >= aggregate::MinShared(roster)) {
        EXPECT_EQ(marks[i], '+') << "trial " << trial;
      }
      outvoted += marks[i] == 'x';
    }
  }
  EXPECT_GT(outvoted, 100);
}

}  // namespace
}  // namespace decentd::selection
