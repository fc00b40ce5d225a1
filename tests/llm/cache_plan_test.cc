// The marks of successive prompts, and the price of what they write.
#include "node/llm/backends/cache_plan.h"

#include <algorithm>
#include <memory>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "gmock/gmock.h"
#include "node/base/text/text.h"
#include "node/llm/backends/http/billing.h"
#include "node/llm/compose/formats.h"

namespace decentd::llm {
namespace {

using testing::Contains;
using testing::IsEmpty;

constexpr CacheRule kClaudeRule{.marks = CacheMarks::kControl, .has_hour = true};
constexpr CacheRule kGptRule{.marks = CacheMarks::kBreakpoints, .minutes = 30};

ModelCall CallAt(int64_t minute, std::vector<ChatMessage> messages) {
  ModelCall call;
  call.conversation = call.asked =
      std::make_shared<Conversation>(Conversation{std::move(messages)});
  call.round_started_unix_ms = minute * 60'000;
  return call;
}

std::string Repeated(std::string_view text, size_t bytes) {
  std::string all;
  while (all.size() < bytes) all += text;
  return all;
}

std::vector<ChatMessage> ChatAbout(const std::string& document, int turns) {
  std::vector<ChatMessage> messages{{.role = "user", .content = document, .cache_mark = true}};
  for (int i = 1; i < turns; ++i) {
    messages.push_back({"assistant", "Well."});
    messages.push_back({"user", Concat("And ", i, "?")});
  }
  return messages;
}

TEST(CachePlan, OnlyAPauseThatAnHourWouldSurviveSelectsTheLongCache) {
  const std::string document = Repeated("A line.\n", 9'000);
  for (const auto& [pause, expected] : {std::pair{4, false}, {6, true}, {59, true}, {61, false}}) {
    CachePlanner planner, of_gpt;
    for (int turn = 1; turn <= 4; ++turn) {
      const ModelCall call = CallAt(int64_t{turn} * pause, ChatAbout(document, turn));
      EXPECT_EQ(planner.Plan(call, kClaudeRule).for_an_hour, expected && turn > 1) << pause;
      EXPECT_FALSE(of_gpt.Plan(call, kGptRule).for_an_hour);
    }
  }
}

TEST(CachePlan, OldInstructionsAreNoPauseOfANewConversation) {
  CachePlanner planner;
  for (const int minute : {0, 10}) {
    std::vector<ChatMessage> messages = ChatAbout(Concat("At ", minute), 2);
    messages.insert(messages.begin(), {"system", Repeated("A rule.\n", 9'000)});
    const CachePlan plan = planner.Plan(CallAt(minute, messages), kClaudeRule);
    EXPECT_THAT(plan.marks, Contains(TextPlace{0, messages[0].content.size()}));
    EXPECT_FALSE(plan.for_an_hour);
  }
}

TEST(CachePlan, EachRequestMarksWhatThePreviousOneStored) {
  for (unsigned seed = 0; seed < 60; ++seed) {
    std::mt19937 random(seed);
    const CacheRule& rule = seed % 2 == 0 ? kClaudeRule : kGptRule;
    const auto own = static_cast<OwnCacheMark>(seed % 3);
    CachePlanner planner;
    std::vector<ChatMessage> messages{{"system", "Work."}, {"user", "Go."}};
    std::optional<TextPlace> stored;
    for (int request = 0; request < 6; ++request) {
      for (auto steps = 1 + random() % 30; steps > 0; --steps) {
        messages.push_back(
            {.role = "assistant", .content = "Next.", .cache_mark = random() % 9 == 0});
        messages.push_back({.role = "tool",
                            .content = random() % 5 == 0 && steps > 1 ? "" : Concat(random()),
                            .cache_mark = random() % 9 == 0});
      }
      const std::vector<TextPlace> marks = planner.Plan(CallAt(request, messages), rule, own).marks;
      ASSERT_THAT(marks, testing::Not(IsEmpty())) << seed;
      EXPECT_LE(marks.size(), own == OwnCacheMark::kNone ? 4U : 3U);
      EXPECT_TRUE(std::ranges::is_sorted(marks));
      EXPECT_TRUE(!stored || std::ranges::count(marks, *stored) == 1) << seed;
      for (const TextPlace& mark : marks) {
        EXPECT_GT(mark.position, 0U);
        EXPECT_TRUE(rule == kClaudeRule || messages[mark.message].role != "assistant");
      }
      stored = marks.back();
    }
  }
}

TEST(CachePlan, TheTextAfterAClientsLatestMarkIsNotWritten) {
  std::vector<ChatMessage> messages = ChatAbout("A book.", 2);
  messages.back().cache_mark = true;
  messages.push_back({"user", "It is noon."});
  EXPECT_EQ(CachePlanner().Plan(CallAt(0, messages), kGptRule).marks.back().message, 2U);
}

TEST(CachePlan, RowsShareOneMarkInAnyScript) {
  for (const char* piece : {"A line.\n", "no lines ", "没有空格的句子。"}) {
    const std::string instructions = Repeated(piece, 8'000);
    CachePlanner planner;
    std::optional<TextPlace> first;
    for (int row = 0; row < 40; ++row) {
      // Some neighbours share a part of their cells too.
      const std::string text = Concat(instructions, Repeated(Concat(row / 2, " "), 900), row);
      const auto marks = planner.Plan(CallAt(0, {{"user", text}}), kGptRule).marks;
      ASSERT_EQ(marks.size(), row < 2 ? 0U : 1U) << piece << row;
      if (marks.empty()) continue;
      if (!first) first = marks[0];
      EXPECT_EQ(marks[0], *first);
      EXPECT_THAT(marks[0].position, testing::AllOf(testing::Gt(7'500U), testing::Le(8'024U)));
      EXPECT_TRUE(IsValidUtf8(text.substr(0, marks[0].position)));
    }
  }
}

TEST(CachePlan, QuestionsThatNobodyWillReadHaveNoMark) {
  const std::string text = Repeated("A line.\n", 9'000);
  CachePlanner repeated, rare, strangers, reviews;
  for (int i = 0; i < 5; ++i) {
    ModelCall call = CallAt(0, {{"user", Concat(text, i)}});
    EXPECT_THAT(repeated.Plan(CallAt(0, {{"user", text}}), kGptRule).marks, IsEmpty());
    EXPECT_THAT(rare.Plan(CallAt(int64_t{6} * i, call.asked->messages), kGptRule).marks, IsEmpty());
    call.sponsor = Concat(i);
    EXPECT_THAT(strangers.Plan(call, kGptRule).marks, IsEmpty());
    call.sponsor.clear();
    call.conversation = call.asked = std::make_shared<Conversation>(
        Conversation{.messages = call.asked->messages, .review = true});
    EXPECT_THAT(reviews.Plan(call, kGptRule).marks, IsEmpty());
  }
}

TEST(CachePlan, AConversationKeepsItsOwnKey) {
  const auto key_of = [](const char* document, int turns) {
    return CachePlanner().Plan(CallAt(0, ChatAbout(document, turns)), {.key_field = "id"}).key;
  };
  EXPECT_EQ(key_of("A", 1), key_of("A", 3));
  EXPECT_NE(key_of("A", 3), key_of("B", 3));
}

TEST(CacheBill, ALongWriteCostsTwiceThePromptWithAndWithoutItsOwnCount) {
  OpenAiBackend options;
  options.list_prices = {{.prompt = 2, .completion = 10, .cached = 0.1, .cache_write = 2.5}};
  const SentRequest sent{.traits = {Trait::kLongCache}};
  nlohmann::json body = {
      {"usage", {{"input_tokens", 0}, {"output_tokens", 0}, {"cache_creation_input_tokens", 100}}}};
  const auto cost = [&] {
    return BilledUsage(options, CountedTokens(*FindFormat("anthropic"), sent, body)).cost_micro_usd;
  };
  EXPECT_EQ(cost(), 400U);
  body["usage"]["cache_creation"] = {{"ephemeral_1h_input_tokens", 20}};
  EXPECT_EQ(cost(), 280U);
  EXPECT_DOUBLE_EQ(SurchargeOf(options, sent, 1).prompt * 2.5, 4);
  EXPECT_DOUBLE_EQ(SurchargeOf(options, {}, 1).prompt, 1);
}

TEST(CacheBill, ATierChangesOnlyListPrices) {
  OpenAiBackend options;
  options.list_prices = {{.prompt = 2, .completion = 10}};
  options.requirements.tiers = {{"flex", 0.5}};
  EXPECT_EQ(BilledUsage(options, {.prompt = 100, .completion = 10, .tier = "flex"}).cost_micro_usd,
            150U);
  EXPECT_EQ(BilledUsage(options, {.prompt = 100, .completion = 10, .tier = "new"}).cost_micro_usd,
            300U);
  options.prompt_price = 1;
  options.completion_price = 5;
  EXPECT_EQ(BilledUsage(options, {.prompt = 100, .completion = 10, .tier = "flex"}).cost_micro_usd,
            150U);
}

}  // namespace
}  // namespace decentd::llm
