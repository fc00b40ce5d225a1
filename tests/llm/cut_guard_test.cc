// Chats in each script with servers that cut prompts, leave out cached tokens, or do both.
#include <gtest/gtest.h>

#include <algorithm>
#include <mutex>

#include "node/base/text/text.h"
#include "node/base/text/unicode.h"
#include "tests/llm/languages.h"
#include "tests/llm/openai_testing.h"

namespace decentd::llm {
namespace {

using nlohmann::json;

struct ServerHabits {
  enum class Cut : uint8_t { kOldestTurns, kAfterFirstTurn };
  size_t context = 1'000'000;
  Cut cut = Cut::kOldestTurns;
  bool omits_cache = false;
  double characters_per_token = 0;  // 0: as usual for the language
};

class CutChats : public OpenAiTest, public testing::WithParamInterface<Language> {
 protected:
  void Start(const ServerHabits& habits) {
    Change(habits);
    Serve([this](const HttpServer::Request& request, int) {
      json body = json::parse(ReplyBody("Yes."));
      body["usage"] = {{"prompt_tokens", Count(json::parse(request.body)["messages"])},
                       {"completion_tokens", 2}};
      return HttpServer::Response{.body = body.dump(), .headers = ""};
    });
    backend_ = Make();
  }
  void Change(const ServerHabits& habits) {
    const std::lock_guard lock(mutex_);
    habits_ = habits;
    cached_.clear();
  }

  // Of about this number of tokens with the language's usual tokenizer.
  static std::string Prose(size_t tokens) {
    std::string text;
    const size_t each = Tokens(GetParam().prose, GetParam().characters_per_token);
    for (size_t sum = 0; sum < tokens; sum += each) text += GetParam().prose;
    return text;
  }
  static std::vector<ChatMessage> Chat(size_t turns, size_t tokens_of_turn) {
    std::vector<ChatMessage> chat = {{"system", "Be brief."}};
    const std::string prose = Prose(tokens_of_turn);
    for (size_t i = 0; i + 1 < 2 * turns; ++i) {
      chat.push_back({i % 2 == 0 ? "user" : "assistant", Concat(i, ". ", prose)});
    }
    return chat;
  }

  CallResult Send(std::vector<ChatMessage> chat) {
    ModelCall call = CallFor("");
    call.conversation = call.asked = Talk(std::move(chat));
    return CompleteNow(*backend_, std::move(call));
  }
  bool IsTooLong(std::vector<ChatMessage> chat) {
    const CallResult result = Send(std::move(chat));
    const auto* failure = std::get_if<CallFailure>(&result);
    EXPECT_TRUE(failure == nullptr || failure->kind == FailureKind::kPromptTooLong);
    return failure != nullptr;
  }
  size_t requests() const { return server_->requests().size(); }
  bool has_cut() {
    const std::lock_guard lock(mutex_);
    return has_cut_;
  }
  void TearDown() override { backend_ = nullptr; }

  std::shared_ptr<Backend> backend_;

 private:
  static size_t Tokens(std::string_view text, double characters_per_token) {
    const bool is_english = GetParam().name == "English";
    double tokens = 0;
    while (!text.empty()) {
      tokens += TakeCharacter(text) < 0x80 && !is_english ? 0.25 : 1 / characters_per_token;
    }
    return static_cast<size_t>(tokens);
  }

  size_t Count(json messages) {
    const std::lock_guard lock(mutex_);
    const double density = habits_.characters_per_token > 0 ? habits_.characters_per_token
                                                            : GetParam().characters_per_token;
    const auto prompt = [&] {
      std::string text;
      for (const json& one : messages) {
        // As in the templates of Qwen and DeepSeek.
        const std::string content = one["content"];
        const size_t end = one["role"] == "assistant" ? content.rfind("</think>") : content.npos;
        Append(text, "<turn>", end == content.npos ? content : content.substr(end + 8));
      }
      return text;
    };
    const size_t dropped = habits_.cut == ServerHabits::Cut::kOldestTurns ? 1 : 2;
    while (Tokens(prompt(), density) > habits_.context && messages.size() > dropped + 1) {
      messages.erase(dropped);
      has_cut_ = true;
    }
    const std::string text = prompt(), before = std::exchange(cached_, text);
    const auto same =
        habits_.omits_cache ? std::ranges::mismatch(text, before).in1 - text.begin() : 0;
    return std::clamp<size_t>(Tokens(text.substr(static_cast<size_t>(same)), density), 1,
                              habits_.context);
  }

  std::mutex mutex_;
  ServerHabits habits_;
  std::string cached_;
  bool has_cut_ = false;
};
INSTANTIATE_TEST_SUITE_P(Servers, CutChats, testing::ValuesIn(kLanguages));

TEST_P(CutChats, ACutDocumentIsTooLong) {
  for (const size_t context : {4'096, 3'796}) {
    Start({.context = context});
    EXPECT_FALSE(IsTooLong({{"user", Prose(3'000)}}));
    EXPECT_EQ(requests(), 1U);
    EXPECT_TRUE(IsTooLong({{"user", Prose(14'000)}}));
    EXPECT_LE(requests(), 3U);
  }
}

TEST_P(CutChats, DroppedTurnsNeedOneTest) {
  for (const auto cut : {ServerHabits::Cut::kOldestTurns, ServerHabits::Cut::kAfterFirstTurn}) {
    Start({.context = 4'090, .cut = cut});
    for (const size_t turns : {40, 41, 45}) EXPECT_TRUE(IsTooLong(Chat(turns, 100)));
    EXPECT_EQ(requests(), 4U);
    Change({});  // the operator raises the context
    EXPECT_FALSE(IsTooLong(Chat(40, 100)));
  }
}

TEST_P(CutChats, ADroppedDocumentIsFound) {
  Start({.context = 4'096});
  EXPECT_TRUE(IsTooLong(
      {{"system", "Be brief."}, {"user", Prose(9'000)}, {"assistant", "Ok."}, {"user", "Why?"}}));
}

TEST_P(CutChats, ThoughtsThatTheTemplateDropsAreNoCut) {
  // The template can have opened the thought.
  for (const std::string_view opening : {"<think>", ""}) {
    for (const std::string_view answer : {"Rome.", ""}) {
      Start({});
      const std::string reply = Concat(opening, Prose(2'000), "</think>", answer);
      EXPECT_FALSE(IsTooLong({{"user", "Which city?"}, {"assistant", reply}, {"user", "Why?"}}));
      if (opening.empty()) continue;
      EXPECT_EQ(requests(), 1U);
    }
  }
}

TEST_P(CutChats, AChatEndsWhenItOutgrowsTheContext) {
  Start({.context = 4'096});
  size_t turns = 1;
  for (; !has_cut(); ++turns) {
    ASSERT_TRUE(!IsTooLong(Chat(turns, 100)) || has_cut()) << turns;
  }
  for (size_t more = 0; more < 5; ++more) EXPECT_TRUE(IsTooLong(Chat(turns + more, 100))) << more;
  EXPECT_EQ(requests(), turns + 5);
}

TEST_P(CutChats, AChatThatFitsIsAnswered) {
  const std::pair<ServerHabits, size_t> tests_of_server[] = {
      {{}, 0}, {{.omits_cache = true}, 1}, {{.characters_per_token = 8}, 1}};
  for (const auto& [habits, tests] : tests_of_server) {
    Start(habits);
    for (size_t turns = 1; turns <= 30; ++turns) ASSERT_FALSE(IsTooLong(Chat(turns, 100))) << turns;
    EXPECT_EQ(requests(), 30 + tests);
  }
}

TEST_P(CutChats, ACutIsFoundAlthoughCachedTokensAreLeftOut) {
  Start({.context = 4'096, .omits_cache = true});
  for (size_t turns = 1; turns <= 12; ++turns) ASSERT_FALSE(IsTooLong(Chat(turns, 100))) << turns;
  EXPECT_TRUE(IsTooLong(Chat(40, 100)));
}

TEST_P(CutChats, TheTestCountsAsDiscarded) {
  Start({.omits_cache = true});
  const uint64_t whole = *std::get<Completion>(Send(Chat(20, 100))).usage.prompt_tokens;
  const Usage usage = std::get<Completion>(Send(Chat(21, 100))).usage;
  EXPECT_GT(usage.discarded_prompt_tokens, whole);
  EXPECT_LT(*usage.prompt_tokens - usage.discarded_prompt_tokens, 400U);
  EXPECT_EQ(json::parse(server_->requests().back().body)["max_tokens"], 16);
}

TEST_P(CutChats, ConstantCountsAndFailedTestsCostNoAnswer) {
  for (const int status : {200, 400, 500}) {
    Serve([status](const HttpServer::Request& request, int) {
      json body = json::parse(ReplyBody("Yes."));
      body["usage"]["prompt_tokens"] = 300;
      const bool fails = status != 200 && json::parse(request.body).contains("max_tokens");
      return HttpServer::Response{fails ? status : 200, fails ? "{}" : body.dump(), ""};
    });
    backend_ = Make();
    for (int i = 0; i < 6; ++i) EXPECT_EQ(TextOf(Send(Chat(20, 100))), "Yes.");
    const size_t before = requests();
    Send(Chat(20, 100));
    EXPECT_EQ(requests(), before + 1) << "the tests end";
  }
}

}  // namespace
}  // namespace decentd::llm
