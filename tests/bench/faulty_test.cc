#include "tools/bench/faulty.h"

#include "gtest/gtest.h"

namespace decentd::bench {
namespace {

constexpr UsualTimes kUsual{.call_ms = 1'000, .timeout_ms = 30'000};

std::optional<int64_t> AnswerMs(const char* behaviour, int question) {
  return CallMs(*ParseFaulty(behaviour), question, kUsual);
}

TEST(Faulty, DefinesTheDurationOfCalls) {
  EXPECT_EQ(AnswerMs("silent", 0), std::nullopt);
  EXPECT_EQ(AnswerMs("slow:2.5", 0), 2'500);
  EXPECT_EQ(AnswerMs("flapping", 0), 1'000);
  EXPECT_EQ(AnswerMs("flapping", 1), std::nullopt);
}

TEST(Faulty, ALateMemberRepliesBeforeTheTimeout) {
  EXPECT_GT(AnswerMs("late", 0), kUsual.timeout_ms / 2);
  EXPECT_LT(AnswerMs("late", 0), kUsual.timeout_ms);
}

TEST(Faulty, ErrorsHaveAValidExample) {
  for (const char* text : {"", "slow", "slow:", "slow:0.5", "slow:fast", "slow:nan", "lazy"}) {
    const auto faulty = ParseFaulty(text);
    ASSERT_FALSE(faulty.ok()) << text;
    EXPECT_NE(faulty.status().message().find("slow:9"), std::string::npos) << text;
  }
}

}  // namespace
}  // namespace decentd::bench
