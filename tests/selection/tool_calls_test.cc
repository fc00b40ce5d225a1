// Which tool calls win, their levels, and the policies that require a level.
#include <gtest/gtest.h>

#include "node/proof/tool_policy.h"
#include "tests/selection/council.h"

namespace decentd::selection {
namespace {

// An empty text stands for an answer without calls. All judges give the same points.
Council Calling(const std::vector<std::string>& commands, const std::vector<uint32_t>& points) {
  std::vector<Answer> answers(commands.size());
  for (size_t i = 0; i < commands.size(); ++i) {
    answers[i] = Calls(commands[i]);
    answers[i].text = std::to_string(i);
  }
  return {Members(4), answers, Points(4, points)};
}

TEST(ToolCalls, MisledJudgesCannotElectWhatOneMemberChanged) {
  const std::vector<std::vector<std::string>> rounds = {{"a", "a", "b", "x"},
                                                        {"a", "a", "a", "ax"},
                                                        {"a", "a", "a", "aa"},
                                                        {"ab", "ab", "c", "b"},
                                                        {"ab", "ab", "c", "ba"},
                                                        {"ab", "ba", "c", "ax"},
                                                        {"a", "b", "c", "ax"},
                                                        {"a", "ab", "c", "x"},
                                                        {"ab", "ac", "ad", "x"},
                                                        {"", "", "", "x"},
                                                        {"", "", "x"}};
  for (const auto& commands : rounds) {
    std::vector<uint32_t> points(commands.size(), 12);
    points.back() = 20;
    const Council council = Calling(commands, points);
    EXPECT_EQ(council.Run().losses.back(), Loss::kOutvoted) << commands.back();
    EXPECT_EQ(council.Of(council.Winner()).withheld, Withheld::kNo);
    EXPECT_EQ(council.Of(commands.size() - 1).withheld, Withheld::kOutvoted) << "under older rules";
  }
}

TEST(ToolCalls, OneMemberDoesNotWinByLeavingOutCalls) {
  EXPECT_LT(Calling({"ad", "bd", "cd", "d"}, {16, 16, 16, 15}).Winner(), 3u);
}

TEST(ToolCalls, OneMemberDoesNotRemoveItsRivals) {
  EXPECT_EQ(Calling({"ab", "c", "d", "ax"}, {8, 19, 18, 10}).Winner(), 1u);
  const Council strict(Members(4), {Calls("a"), Calls("b"), Calls("c"), Calls("x")},
                       {{19, 19, 19, 10}, {19, 19, 19, 10}, {9, 9, 9, 0}, {0, 0, 0, 20}});
  EXPECT_LT(strict.Winner(), 3u);
}

TEST(ToolPolicy, NamesToolsWithWildcardsAndInNamespaces) {
  const auto names = [](const char* pattern) {
    ToolOffer offer{{{"mcp__bank__pay", "", ""}}};
    ApplyToolPolicy({{pattern}, {}}, offer);
    return offer.tools[0].require_agreed;
  };
  for (const char* pattern : {"pay", "pay*", "*", "mcp__bank__pay", "m*bank*y", "**a*"})
    EXPECT_TRUE(names(pattern)) << pattern;
  for (const char* pattern : {"ay", "p?y", "[p]ay", "pay*y", "*pay*bank*"})
    EXPECT_FALSE(names(pattern)) << pattern;
  EXPECT_FALSE(CheckToolPolicy({std::vector<std::string>(65, "*"), {}}).ok());
}

TEST(ToolCalls, JudgesChooseAmongSharedCallsAndCanRejectThem) {
  EXPECT_GE(Calling({"a", "a", "b", "b"}, {15, 15, 16, 16}).Winner(), 2u);
  EXPECT_EQ(Calling({"a", "a", "a", ""}, {0, 0, 0, 15}).Winner(), 3u);
  const Council council = Calling({"a", "a", "a", "x"}, {9, 9, 9, 20});
  EXPECT_EQ(council.Of(council.Winner()).level, Level::kAgreed);
  EXPECT_EQ(council.Of(council.Winner()).withheld, Withheld::kRejected);
}

TEST(ToolCalls, WithoutASharedCallTheBestReviewedOneIsDelivered) {
  Council council = Calling({"a", "b", "c", "d"}, {9, 10, 8, 20});
  EXPECT_EQ(council.Winner(), 3u);
  EXPECT_EQ(council.Of(3).level, Level::kReviewed);
  EXPECT_EQ(council.Of(3, /*required=*/true).withheld, Withheld::kNotAgreed);
  council.input.sheets[0].entries[3].partial = true;
  EXPECT_EQ(council.Of(3).withheld, Withheld::kNo);
  council.input.sheets[1].entries[3].partial = true;
  EXPECT_EQ(council.Of(3).withheld, Withheld::kNotReviewed) << "the author does not count";
  council.input.sheets[2].entries[3].partial = true;
  EXPECT_EQ(council.Winner(), 1u);
  EXPECT_EQ(council.Of(1).withheld, Withheld::kNo);
}

TEST(ToolCalls, ACouncilOfOneDeliversWithoutAssurance) {
  const Council council(Members(1), {Calls("a")}, {{20}});
  EXPECT_EQ(council.Of(0).level, Level::kNone);
  EXPECT_EQ(council.Of(0).withheld, Withheld::kNo);
  EXPECT_EQ(council.Of(0, /*required=*/true).withheld, Withheld::kNotAgreed);
}

TEST(Gate, NeedsAnHonestJudgeThatReadEverything) {
  Council council = Calling({""}, {18});
  for (size_t e = 0; e < 3; ++e) {
    EXPECT_TRUE(IsVouchedFor(council.roster, council.input, 0, 18));
    EXPECT_FALSE(IsVouchedFor(council.roster, council.input, 0, 18.5));
    council.input.sheets[e].entries[0].partial = true;
  }
  EXPECT_FALSE(IsVouchedFor(council.roster, council.input, 0, 0));
  EXPECT_FALSE(IsVouchedFor(council.roster.Committee({}, 3), council.input, 0, 0));
}

TEST(ToolPolicy, NoPolicyWeakensAnother) {
  const ToolPolicy strict{{"pa*"}, {"pay.memo"}};
  for (const ToolPolicy& lax :
       {ToolPolicy{{}, {"*.to", "pay.memo"}}, ToolPolicy{{"pay"}, {"*.to", "pay.memo"}}}) {
    for (const bool strict_first : {true, false}) {
      ToolOffer offer{{{"pay", "", ""}, {"mail", "", ""}}};
      ApplyToolPolicy(strict_first ? strict : lax, offer);
      ApplyToolPolicy(strict_first ? lax : strict, offer);
      EXPECT_TRUE(offer.tools[0].require_agreed);
      EXPECT_EQ(offer.tools[0].prose_arguments, std::vector<std::string>{"memo"});
      EXPECT_FALSE(offer.tools[1].require_agreed);
      EXPECT_EQ(offer.tools[1].prose_arguments, std::vector<std::string>{"to"});
    }
  }
}

TEST(ToolPolicy, AnEntryThatNamesNoToolIsReadLoosely) {
  const std::pair<const char*, const char*> cases[] = {
      {"Shell", "shell "},
      {"SH*", "shell "},
      {"shell.*", "shell "},
      {"mcp__.*", "mcp__a__Pay "},
      {"pay", "mcp__a__Pay "},
      {"fs.*", "fs.read "},
      {"Read", "Read "},
      {"shel", ""},
      {".*", "shell mcp__a__Pay fs.read fsck read Read "}};
  for (const auto& [entry, expected] : cases) {
    ToolOffer offer;
    for (const char* name : {"shell", "mcp__a__Pay", "fs.read", "fsck", "read", "Read"}) {
      offer.tools.push_back({name, "", ""});
    }
    ApplyToolPolicy({{entry}, {}, {entry}, {entry}}, offer);
    std::string guarded;
    for (const Tool& tool : offer.tools) {
      if (tool.guard != Guard::kNone) guarded += tool.name + " ";
      EXPECT_EQ(tool.require_agreed, tool.guard != Guard::kNone) << entry;
      EXPECT_EQ(tool.always_judged, tool.require_agreed) << entry;
    }
    EXPECT_EQ(guarded, expected) << entry;
  }
}

TEST(ToolPolicy, RejectsNamesWithoutEffect) {
  EXPECT_TRUE(CheckToolPolicy({{"a.pay", "sh*"}, {"a.pay.memo"}}, {"a.pay"}).ok());
  EXPECT_TRUE(CheckToolPolicy({{"c++", "a.*"}, {}}, {"c++"}).ok());
  for (const char* tool :
       {"", "Pay", "pay,shell", "pay ", "pay(to:*)", "^pay.*", "pay*|rm*", "p*$"})
    EXPECT_FALSE(CheckToolPolicy({{tool}, {}}, {"pay"}).ok()) << tool;
  for (const char* prose : {"", "memo", "pay.", ".memo"})
    EXPECT_FALSE(CheckToolPolicy({{}, {prose}}).ok()) << prose;
}

}  // namespace
}  // namespace decentd::selection
