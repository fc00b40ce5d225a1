// Which arguments and answers are equal.
#include <gtest/gtest.h>

#include "nlohmann/json.hpp"
#include "node/core/canonical_arguments.h"
#include "tests/selection/council.h"

namespace decentd::selection {
namespace {

Digest OfValue(const std::string& value) { return CallDigest({"", "t", "{\"v\":" + value + "}"}); }

TEST(EqualCalls, SpellingsOfOneValueAreEqualAndAllOthersDiffer) {
  const std::vector<std::vector<std::string>> values = {
      {"100", "100.0", "1e2", " 0.1E+3 ", "1000e-1"},
      {"-100"},
      {"10"},
      {R"("100")"},
      {"0", "-0", "0.0e7"},
      {"0.1"},
      {"0.10000000000000001"},
      {"1e999", "10e998"},
      {"9007199254740992"},
      {"9007199254740993"},
      {"9007199254740993.0"},
      {"null"},
      {"false"},
      {"[]"},
      {"{}"},
      {"[1,2]"},
      {"[2,1]"},
      {"[[1],2]"},
      {R"("é/😀\n")", R"("\u00E9\/\ud83d\ude00\u000a")"},
      {R"("e\u0301/😀\n")"},
      {R"({"a":1,"b":2})", R"({"b":2, "\u0061":1})"},
      {R"({"a":0,"a":1,"b":2})"},
      {R"({"a":1,"a":0,"b":2})"},
      {R"("\ud83d")"},
      {R"("\ud83e")"},
      {R"("\ufffd")"}};
  for (const auto& left : values) {
    for (const auto& right : values) {
      for (const std::string& value : left) {
        EXPECT_EQ(OfValue(value) == OfValue(right[0]), &left == &right) << value << " " << right[0];
      }
    }
  }
}

TEST(EqualCalls, OnlyOutermostStringsAreProse) {
  const auto of = [](const char* json) { return CallDigest({"", "pay", json}, {"memo"}); };
  EXPECT_EQ(of(R"({"to":1,"memo":"a"})"), of(R"({"memo":"b","to":1})"));
  EXPECT_EQ(of(R"({"to":1,"memo":"a"})"), of(R"({"to":1})"));
  EXPECT_NE(of(R"({"to":1,"memo":"a"})"), of(R"({"to":2,"memo":"a"})"));
  EXPECT_NE(of(R"({"memo":"a"})"), of(R"({"memo":{"to":2}})"));
  EXPECT_NE(of(R"({"to":{"memo":"a"}})"), of(R"({"to":{"memo":"b"}})"));
}

TEST(EqualCalls, DeepArgumentsHaveNoCanonicalForm) {
  const auto nested = [](size_t lists) {
    return CanonicalArguments("{\"v\":" + std::string(lists, '[') + std::string(lists, ']') + "}",
                              {});
  };
  EXPECT_TRUE(nested(63));
  EXPECT_FALSE(nested(64));
  EXPECT_FALSE(nested(100'000));
}

TEST(EqualCalls, DamagedArgumentsAreReadAsALibraryReadsThem) {
  const std::string original =
      R"({"xx": [1.5, -2, true, null, {}], "yyy": {"z": "a\n\u00e9\ud83d\ude00"}})";
  const std::string_view characters = "{}[]\",:\\ \n0189.-+u";
  IntegerGenerator random(5);
  int valid = 0;
  for (int trial = 0; trial < 20'000; ++trial) {
    std::string text = original;
    for (int edit = 0; edit <= trial % 2; ++edit) {
      const size_t at = random.Below(text.size()), removed = random.Below(2),
                   added = random.Below(2);
      text.replace(at, removed, added, characters[random.Below(characters.size())]);
    }
    const auto value = nlohmann::json::parse(text, nullptr, false);
    const auto canonical = CanonicalArguments(text, {});
    ASSERT_EQ(canonical.has_value(), value.is_object()) << text;
    if (!canonical) continue;
    ++valid;
    ASSERT_EQ(canonical, CanonicalArguments(value.dump(1), {})) << text;
    ASSERT_EQ(canonical == CanonicalArguments(original, {}),
              value == nlohmann::json::parse(original))
        << text;
  }
  EXPECT_GT(valid, 2000);
}

TEST(EqualAnswers, TextsMayDifferInWhiteSpaceAtTheirEnds) {
  EXPECT_EQ(ResultOf("16 48", {}), ResultOf(" 16 48\r\n", {}));
  EXPECT_NE(ResultOf("16 48", {}), ResultOf("1648", {}));
  EXPECT_EQ(ResultOf(" ", {}), ResultOf("", {}));
}

}  // namespace
}  // namespace decentd::selection
