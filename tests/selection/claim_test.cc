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

using Claims = std::vector<std::optional<std::string>>;

Claims ClaimsOf(const std::vector<JudgedText>& sheet) { return ComparableClaims(sheet); }

TEST(ComparableClaims, TrustWordsThatNoAnswerHas) {
  for (const char* claim :
       {"是",   "да",   "예",      "ใช่", "ναι", "כן", "evet", "có",  "correct", "fail",
        "none", "null", "unknown", "[]", "&&",  "**", "<",    "?.x", "-1",      "na"}) {
    EXPECT_EQ(ClaimsOf({{"Go ahead.", "why", claim, 20}, {"Sure.", "why", claim, 6}}),
              (Claims{claim, claim}));
  }
}

TEST(ComparableClaims, ABlankIsEmptyAndAMissingClaimHasNoValue) {
  for (const char* blank : {"", " ", "N/A", "n/a.", "**N/A**", "Ｎ／Ａ", "-", "——", "- -", "...",
                            "…", "。", "?", "？", "؟"}) {
    EXPECT_EQ(ClaimsOf({{blank, "why", blank, 18}, {"Hi.", "why", std::nullopt, 18}}),
              (Claims{"", std::nullopt}))
        << blank;
  }
}

TEST(ComparableClaims, PointsAreAResultOnlyIfTheSheetHasThisNumber) {
  const auto claim = [](const char* other_answer, const char* other_reason, double points = 20) {
    return ClaimsOf({{"Twenty.", "", "20.", points}, {other_answer, other_reason, "x", 9}})[0];
  };
  for (const char* text : {"20", "It is 20kg.", "共20个", "٢٠", "२०", "２０"}) {
    EXPECT_EQ(claim(text, ""), "20") << text;
    EXPECT_EQ(claim("", text), "20") << text;
  }
  EXPECT_EQ(claim("In 2020.", "Says 120."), "");
  EXPECT_EQ(claim("2", "0"), "");
  EXPECT_EQ(claim("", "", 19), "20");
  EXPECT_EQ(ClaimsOf({{"二十。", "", "20", 20}, {"等于二十。", "", "20", 18}}),
            (Claims{"20", "20"}));
  EXPECT_EQ(ClaimsOf({{"Paris", "", "١٧", 17}, {"Rome", "", "17.5", 17.5}}), (Claims{"", ""}));
}

TEST(ComparableClaims, OnlyARejectedAnswerLosesTheClaimOfAPraisedOne) {
  const std::vector<std::vector<const char*>> spellings = {
      {"429", "**429**", "Answer: 429"}, {"нет", "Нет.", "«нет»"}, {"无", "无。", "「无」"}};
  std::mt19937 random(117);
  for (int run = 0; run < 300; ++run) {
    std::vector<JudgedText> sheet;
    std::vector<size_t> results;
    for (int i = 0; i < 4; ++i) {
      const char* claim = spellings[results.emplace_back(random() % 3)][random() % 3];
      sheet.push_back({random() % 2 == 0 ? claim : "other words", "why", claim,
                       static_cast<double>(random() % 21)});
    }
    const Claims claims = ClaimsOf(sheet);
    for (size_t i = 0; i < sheet.size(); ++i) {
      bool is_praised = false;
      for (size_t j = 0; j < sheet.size(); ++j) {
        is_praised |= results[j] == results[i] && sheet[j].points >= 15;
      }
      ASSERT_EQ(claims[i], is_praised && sheet[i].points <= 5 ? "" : spellings[results[i]][0]);
    }
  }
}

}  // namespace
}  // namespace decentd::llm
