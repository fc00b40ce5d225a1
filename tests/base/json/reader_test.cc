#include "node/base/json/reader.h"

#include <gtest/gtest.h>

#include <random>
#include <string>

namespace decentd {
namespace {

using nlohmann::json;

TEST(JsonReader, EachLimitIsExact) {
  const std::string text = R"({"a": [{"a": 1}], "b": 2})";
  const JsonLimits exact{3, 2, 3, 5, true};
  EXPECT_TRUE(CheckJson(text, exact).ok());
  for (const auto limit : {&JsonLimits::max_depth, &JsonLimits::max_members, &JsonLimits::max_names,
                           &JsonLimits::max_values}) {
    JsonLimits lower = exact;
    --(lower.*limit);
    EXPECT_TRUE(absl::IsOutOfRange(CheckJson(text, lower)));
  }
  EXPECT_TRUE(absl::IsInvalidArgument(CheckJson(R"({"a": 1, "\u0061": 2})", exact)));
  EXPECT_TRUE(
      ParseJson<json>(std::string(100'000, '[') + std::string(100'000, ']')).is_discarded());
}

TEST(JsonReader, AnErrorHasItsPositionButNotTheText) {
  EXPECT_TRUE(std::string(CheckJson("[1,\n 2,]").message()).starts_with("line 2, column 4:"));
  EXPECT_EQ(CheckJson(R"(["secret\x"])").message().find("secret"), std::string::npos);
  EXPECT_FALSE(CheckJson(std::string("{}\0rest", 7)).ok());
}

TEST(JsonReader, HalfAPairBecomesTheReplacementCharacter) {
  EXPECT_EQ(ParseJson<json>(R"("\ud83d\ud83d\ude00\ude00\\ud83d")"), "\uFFFD😀\uFFFD\\ud83d");
}

TEST(JsonReader, ReadsDamagedTextsAsTheLibraryDoes) {
  std::mt19937 random(7);
  for (int trial = 0; trial < 20'000; ++trial) {
    std::string text = R"({"a": [1.5e3, -2, true, null, {}], "b": "é\\\n\u0041"})";
    const size_t at = random() % text.size();
    text[at] = static_cast<char>(1 + random() % 255);
    if (trial % 8 == 0) text.resize(at);
    ASSERT_EQ(ParseJson<json>(text).dump(), json::parse(text, nullptr, false).dump()) << text;
  }
}

TEST(JsonReader, BuildsTheSameValueAsTheLibrary) {
  for (const char* text :
       {"-1", "[]", "{}", "[[]]", R"([["a", 1], ["b", 2]])",
        R"({"z": [1.5, null, {"b": true, "a": ""}], "a": {}, "z": [{"y": 0}]})"}) {
    EXPECT_EQ(ParseJson<nlohmann::ordered_json>(text), nlohmann::ordered_json::parse(text));
    EXPECT_EQ(ParseJson<nlohmann::json>(text), nlohmann::json::parse(text));
  }
}

}  // namespace
}  // namespace decentd
