#include "node/config/units.h"

#include <random>

#include "absl/time/time.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"
#include "node/base/text/nearest_word.h"
#include "node/base/text/text.h"

namespace decentd {
namespace {

using ::testing::HasSubstr;

TEST(Duration, HasAUnit) {
  EXPECT_EQ(*ParseDuration("500ms"), 500u);
  EXPECT_EQ(*ParseDuration("30s"), 30'000u);
  EXPECT_EQ(*ParseDuration("2m"), 120'000u);
  EXPECT_EQ(*ParseDuration("1h"), 3'600'000u);
  EXPECT_EQ(*ParseDuration("7d"), 604'800'000u);
  for (const char* text : {"", "30", "1h30", "3w", "s", "-1s", "1,5s", "1.500s", "3M", "0.1ms", "0x1s", "inf",
                           "99999999999999999999s", "9999999999999999d"}) {
    EXPECT_THAT(MessageOf(ParseDuration(text).status()), HasSubstr("500ms, 30s, 2m")) << text;
  }
}

TEST(Duration, AnOptionHasEachFormOfSettingsAndOfAbseil) {
  std::mt19937 random(1);
  const auto any = [&](std::initializer_list<const char*> parts) {
    return parts.begin()[random() % parts.size()];
  };
  for (int i = 0; i < 3'000; ++i) {
    std::string text = any({"", "", "+"});
    for (size_t left = 1 + random() % 2; left > 0; --left) {
      Append(text, any({"2", "007", "1.5", ".5", "5.", "1.500", "0.001", "90000"}),
             any({"ns", "us", "ms", "s", "m", "h", "d", "min", " s"}));
    }
    const std::optional<double> read = ParseMilliseconds(text);
    ASSERT_TRUE(read.has_value()) << text;
    if (absl::Duration other; absl::ParseDuration(text, &other)) {
      EXPECT_NEAR(read.value_or(0), absl::ToDoubleMilliseconds(other), 1e-3) << text;
    }
    if (const auto setting = ParseDuration(text); setting.ok()) {
      EXPECT_NEAR(read.value_or(0), static_cast<double>(*setting), 0.5) << text;
    }
  }
}

TEST(Duration, ParsesWhatItFormats) {
  for (uint64_t ms : {0u, 1u, 999u, 1'000u, 1'500u, 60'000u, 61'000u, 3'600'000u, 86'400'000u}) {
    EXPECT_EQ(*ParseDuration(FormatDuration(ms)), ms);
  }
  EXPECT_EQ(FormatDuration(120'000), "2m");
  EXPECT_EQ(FormatDuration(1'500), "1500ms");
}

TEST(Size, HasAUnit) {
  EXPECT_EQ(*ParseSize("64KiB"), 65'536u);
  EXPECT_EQ(*ParseSize("1MiB"), 1'048'576u);
  EXPECT_EQ(FormatSize(65'536), "64KiB");
  for (const char* text : {"", "64", "64k", "-1B"}) {
    EXPECT_THAT(MessageOf(ParseSize(text).status()), HasSubstr("64KiB")) << text;
  }
}

TEST(NearestWordTest, FindsAMistypedWord) {
  EXPECT_EQ(NearestWord("lsiten", {"listen", "insecure"}), "listen");
  EXPECT_EQ(NearestWord("adress", {"addresses", "name"}), "addresses");
  EXPECT_EQ(NearestWord("colour", {"listen", "name"}), "");
}

}  // namespace
}  // namespace decentd
