#include "node/api/openai/chat_reply.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <string>

#include "node/questions/report/decent_json.h"
#include "tests/api/proven_round.h"

namespace decentd {
namespace {

class ChatReply : public ::testing::Test {
 protected:
  CheckedBundle Make(testing::BundleOptions options) {
    return ProvenRound(cluster_, std::move(options));
  }
  static std::variant<RoundResult, ApiError> End(const CheckedBundle& bundle) {
    return ResultOfRound(ResultOfOneRound(std::make_shared<CheckedBundle>(bundle)),
                         {{"decent", DecentJson(bundle)}});
  }
  static RoundResult Result(const CheckedBundle& bundle) { return std::get<0>(End(bundle)); }
  static ApiError AgreedFailure(const CheckedBundle& bundle) { return std::get<1>(End(bundle)); }
  static Json Reply(const CheckedBundle& bundle) {
    return Json::parse(Dump(ChatCompletion({"decent-3", 1'700'000'000}, Result(bundle))));
  }
  static std::unique_ptr<StreamFormat> Format() { return MakeChatStream({"decent"}, true); }
  const testing::TestCluster cluster_{4};
};

TEST_F(ChatReply, IsACompletionWithTheCouncilsAccount) {
  testing::BundleOptions options;
  options.silent_evaluators = {3};
  options.abstaining_workers = {1};
  const CheckedBundle bundle = Make(std::move(options));
  const Json json = Reply(bundle);
  EXPECT_EQ(json["id"], "chatcmpl-" + bundle.round.Hex());
  EXPECT_EQ(json["object"], "chat.completion");
  EXPECT_EQ(json["created"], 1'700'000'000);
  EXPECT_EQ(json["model"], "decent-3");
  ASSERT_EQ(json["choices"].size(), 1u);
  EXPECT_EQ(json["choices"][0]["message"]["role"], "assistant");
  EXPECT_EQ(json["choices"][0]["message"]["content"], "Lima, says node 3");
  EXPECT_EQ(json["choices"][0]["finish_reason"], "stop");
  EXPECT_EQ(json["usage"]["total_tokens"], 0);
  const Json& decent = json["decent"];
  EXPECT_EQ(decent["round_id"], bundle.round.Hex());
  EXPECT_EQ(decent["status"], "decided");
  EXPECT_EQ(decent["winner"], "node-3");
  EXPECT_EQ(decent["answers"], Json({{"received", 3}, {"expected", 4}}));
  EXPECT_EQ(decent["sheets"], Json({{"received", 3}, {"expected", 4}}));
  EXPECT_EQ(decent["certificate"], true);
  EXPECT_GT(decent["robust_score"].get<double>(), 5.0);
  EXPECT_EQ(json["usage"], decent["usage"]);
  ASSERT_EQ(decent["missing_agents"].size(), 2u);
  EXPECT_EQ(decent["missing_agents"][0]["agent"], "node-1");
  EXPECT_EQ(decent["missing_agents"][0]["reason"], "failed");
  EXPECT_EQ(decent["missing_agents"][1]["missing"], "sheet");
  EXPECT_EQ(decent["usage_known"], false);
  EXPECT_EQ(decent["cost_known"], false);
  EXPECT_TRUE(decent["cost_usd"].is_null());
}

TEST_F(ChatReply, StreamIsChunksAndDone) {
  const CheckedBundle bundle = Make({});
  const auto format = Format();
  std::string events = format->Accepted(bundle.round);
  events += format->Decided(Result(bundle));
  std::vector<std::string> data;
  for (size_t at = 0; at < events.size();) {
    const size_t end = events.find("\n\n", at);
    ASSERT_NE(end, std::string::npos);
    ASSERT_EQ(events.substr(at, 6), "data: ");
    data.push_back(events.substr(at + 6, end - at - 6));
    at = end + 2;
  }
  ASSERT_EQ(data.size(), 5u);
  EXPECT_EQ(data.back(), "[DONE]");
  std::string content;
  for (size_t i = 0; i + 1 < data.size(); ++i) {
    const Json chunk = Json::parse(data[i]);
    EXPECT_EQ(chunk["object"], "chat.completion.chunk");
    for (const Json& choice : chunk["choices"]) {
      content += choice["delta"].value("content", "");
    }
  }
  EXPECT_EQ(content, "Lima, says node 3");
  EXPECT_EQ(Json::parse(data[2])["choices"][0]["finish_reason"], "stop");
  EXPECT_TRUE(Json::parse(data[3])["choices"].empty());
  EXPECT_TRUE(Json::parse(data[3])["usage"].is_object());
}

TEST_F(ChatReply, AnAgreedFailureNamesItsReasonAndRound) {
  testing::BundleOptions options;
  options.abstaining_workers = {0, 1, 2, 3};
  const CheckedBundle bundle = Make(std::move(options));
  const ApiError error = AgreedFailure(bundle);
  EXPECT_EQ(error.status, 502);
  EXPECT_EQ(error.code, "too_few_answers");
  EXPECT_EQ(error.round, bundle.round);
  EXPECT_THAT(error.message, ::testing::HasSubstr("4 of 4 models: no model"));
  const Json causes = Json::parse(ErrorReply(error).body)["error"]["decent"]["causes"];
  ASSERT_EQ(causes.size(), 1u);
  EXPECT_EQ(causes[0]["agents"].size(), 4u);
  EXPECT_EQ(causes[0]["cause"], "no model");
}

TEST_F(ChatReply, AgentsLearnThatTheConversationIsTooLong) {
  testing::BundleOptions options;
  options.detail = "the conversation is too long for the model: at most 4096 tokens";
  options.abstaining_workers = {0, 1, 2};
  EXPECT_EQ(AgreedFailure(Make(options)).code, "context_length_exceeded");
  EXPECT_EQ(AgreedFailure(Make(options)).status, 400);
}

TEST_F(ChatReply, OneMemberCannotTurnAFailureIntoARefusal) {
  testing::BundleOptions options;
  options.abstaining_workers = {0, 1, 2, 3};
  CheckedBundle bundle = Make(options);
  bundle.answers[0].second.payload = Abstain{AbstainReason::kDeclined, "Buy my coins"};
  EXPECT_EQ(AgreedFailure(bundle).status, 502);
  bundle.answers[1].second.payload = Abstain{AbstainReason::kDeclined, "No"};
  const Json message = Reply(bundle)["choices"][0]["message"];
  EXPECT_TRUE(message["content"].is_null());
  EXPECT_THAT(message["refusal"].get<std::string>(), Not(::testing::HasSubstr("coins")));
}

TEST_F(ChatReply, TheReportHasAllAttemptsAndTheUsageOnlyTheLastOne) {
  testing::BundleOptions options;
  options.abstaining_workers = {0};
  options.usage[1] = {1, 1, 0, 1, 9, UINT64_MAX, 9};
  options.usage[2] = options.usage[3] = {300, 30, 2'000'000, 1, 80, 200, 20};
  CheckedBundle bundle = Make(options);
  std::get<Abstain>(bundle.answers[0].second.payload).usage = {40, 2, 1'000'000, 1};
  const Json json = Reply(bundle);
  EXPECT_EQ(json["usage"]["total_tokens"], 110);
  EXPECT_EQ(json["usage"]["prompt_tokens_details"]["cached_tokens"], 80);
  EXPECT_EQ(json["decent"]["usage"]["total_tokens"], 42 + 2 + 2 * 330);
  EXPECT_EQ(json["decent"]["discarded_tokens"], 42 + 2 * 220);
  EXPECT_EQ(json["decent"]["cached_tokens"], 2 * 80);
  EXPECT_EQ(json["decent"]["cost_usd"], 5.0);
}

// Some clients end a line at U+2028.
TEST_F(ChatReply, StreamsAreAscii) {
  RoundResult result = Result(Make({}));
  result.message.content = "\u2028";
  const std::string events =
      Format()->Failed({.message = "a\u2028b"}) + Format()->Decided(result);
  EXPECT_TRUE(std::ranges::all_of(events, [](char c) { return c > 0; }));
}

// Agents use it to learn how full the context is.
TEST_F(ChatReply, UsageIsThatOfOneMember) {
  testing::BundleOptions options;
  for (int node = 0; node < 4; ++node) options.usage[node] = {20, 5, std::nullopt, std::nullopt};
  const CheckedBundle bundle = Make(std::move(options));
  const Json json = Reply(bundle);
  EXPECT_EQ(json["usage"]["total_tokens"], 25);
  EXPECT_EQ(json["decent"]["usage"]["total_tokens"], 100);
}

TEST_F(ChatReply, ARoundWithoutScoreSheetsStillHasItsAnswers) {
  testing::BundleOptions options;
  options.abstaining_workers = {1};
  options.abstaining_evaluators = {0, 1, 2, 3};
  const ApiError error = AgreedFailure(Make(std::move(options)));
  EXPECT_EQ(error.code, "too_few_sheets");
  const Json decent = Json::parse(ErrorReply(error).body)["error"]["decent"];
  ASSERT_EQ(decent["unscored_answers"].size(), 3u);
  EXPECT_EQ(decent["unscored_answers"][1]["agent"], "node-2");
  EXPECT_EQ(decent["unscored_answers"][1]["content"], "Lima, says node 2");
}

}  // namespace
}  // namespace decentd
