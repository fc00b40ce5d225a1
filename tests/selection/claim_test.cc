#include "node/llm/judge/claim.h"

#include <gtest/gtest.h>

#include <optional>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "node/core/limits.h"

namespace decentd::llm {
namespace {

using Pairs = std::vector<std::pair<std::string, std::string>>;

TEST(PlainResult, DropsOnlyWordsThatCannotChangeTheResult) {
  for (const char* same :
       {"1648", "year 1648", "In the year 1648.", "Answer: **1648**", "1648.0"}) {
    EXPECT_EQ(PlainResult(same), "1648") << same;
  }
  for (const char* other : {"1648 BC", "not 1648", "before 1648", "-1648", "1648.000", "16.48"}) {
    EXPECT_NE(PlainResult(other), "1648") << other;
  }
  const Pairs plain = {{"x = 4", "x=4"},          {"Option (B)", "b"}, {"B", "b"},
                       {"New\nYork", "new york"}, {"PARIS", "paris"},  {"No.", "no"},
                       {"Zürich", "zürich"}};
  EXPECT_EQ(PlainResult("A dose of Vitamin C at 3 PM"), "a dose of vitamin c at 3 pm");
  for (const auto& [written, result] : plain) EXPECT_EQ(PlainResult(written), result);
}

TEST(PlainResult, KeepsUnitsAndSymbolsApartInAnyEnclosure) {
  const Pairs different = {{"5 mW", "5 MW"}, {"2 Mb", "2 MB"},   {"1 mHz", "1 MHz"}, {"3 m", "3 M"},
                           {"Co", "CO"},     {"getId", "getID"}, {"char*", "char"},  {"*p", "p"},
                           {"6'", "6\""},    {"f''", "f'"},      {"A*", "A"},        {"x`", "x"}};
  const Pairs enclosures = {{"", ""},  {"**", "**"}, {"\"", "\""}, {"`", "`"},
                            {"", "."}, {"\n", ""},   {"'", "'"}};
  std::mt19937 random(1);
  const auto enclosed = [&](std::string text) {
    for (int depth = 0; depth < 2; ++depth) {
      const auto& [before, after] = enclosures[random() % enclosures.size()];
      text = before + text + after;
    }
    return PlainResult(text);
  };
  for (int i = 0; i < 50; ++i) {
    for (const auto& [one, other] : different) {
      EXPECT_NE(enclosed(one), enclosed(other)) << one;
    }
    EXPECT_EQ(enclosed("5 mW"), "5 mW");
  }
}

TEST(PlainResult, NeverJoinsCodeThatTheJudgeKeptApart) {
  const std::string query = "SELECT " + std::string(200, 'x') + " FROM t LIMIT ";
  const Pairs different = {{"rm -rf .", "rm -rf"},
                           {"cd ..", "cd ."},
                           {"rm -r ../..", "rm -r ../."},
                           {"rm -r Build", "rm -r build"},
                           {"git checkout Main", "git checkout main"},
                           {"cat README", "cat readme"},
                           {"[ $a = $b ]", "[ $a=$b ]"},
                           {"tr ' = ' x", "tr '=' x"},
                           {"echo $PATH", "echo $path"},
                           {"name='Bob'", "name='bob'"},
                           {"cat Notes.txt", "cat notes.txt"},
                           {query + "1", query + "2"}};
  for (const auto& [one, other] : different) {
    EXPECT_NE(PlainResult(one), PlainResult(other)) << one;
    EXPECT_EQ(PlainResult(one), PlainResult(" `" + one + "`\n")) << one;
    EXPECT_LE(PlainResult(one).size(), limits::kMaxClaimBytes);
  }
}

TEST(ComparableClaim, TellsNoResultFromAnUnusableClaim) {
  const std::string answer = "**Answer:** the correct one is B, and none of the others.";
  for (const char* none : {"", "N/A", "no claim", "None", "-"}) {
    EXPECT_EQ(ComparableClaim(none, answer), "") << none;
  }
  for (const char* unusable : {"The answer", "correct", "<claim>", "The answer is correct."}) {
    EXPECT_EQ(ComparableClaim(unusable, answer), std::nullopt) << unusable;
  }
  for (const char* result : {"no solution", "empty string", "n", "<"}) {
    EXPECT_EQ(ComparableClaim(result, answer), result);
  }
}

TEST(ComparableClaim, TakesSignsAsTheResultOnlyIfTheAnswerHasThem) {
  for (const std::string result : {"[]", "{}", "&&", "%", "*", "//"}) {
    EXPECT_EQ(ComparableClaim(result, "Write " + result + " there."), result);
    EXPECT_EQ(ComparableClaim(result, "Hello."), "");
  }
}

TEST(ComparableClaim, TakesAStockWordAsTheResultOnlyIfTheAnswerHasIt) {
  for (const std::string result : {"right", "fail", "not good", "ok", "none", "unknown", "n/a"}) {
    EXPECT_EQ(ComparableClaim(result, "I think: **" + result + "**."), result);
    EXPECT_EQ(ComparableClaim(result, "The right one has failed, upright.").value_or(""), "");
  }
  EXPECT_EQ(ComparableClaim("OK", "All is Ok."), "ok");
}

TEST(ComparableClaim, AVerdictCountsIfTheAnswerStatesIt) {
  for (const char* answer : {"Incorrect, because x is 0.", "It is incorrect because x is 0.",
                             "**INCORRECT**: x is 0", "It isn't correct.", "Not correct\nSee x."}) {
    EXPECT_EQ(ComparableClaim("Incorrect", answer), "incorrect") << answer;
    EXPECT_EQ(ComparableClaim("Correct", answer), std::nullopt) << answer;
  }
  for (const std::string word : {"correct", "inaccurate", "null", "not applicable", "claim"}) {
    EXPECT_EQ(ComparableClaim(word, "It is " + word + ", I think."), word);
  }
}

}  // namespace
}  // namespace decentd::llm
