// The query of a check, from a client's conversation.
#include "node/questions/asking/policies/check.h"

#include <gtest/gtest.h>

#include <functional>
#include <random>
#include <string>
#include <vector>

#include "node/codec/peer_codec.h"
#include "node/questions/asking/check_turns.h"
#include "node/questions/asking/signed_query.h"
#include "tests/codec/test_cluster.h"

namespace decentd {
namespace {

using Turns = std::vector<ChatMessage>;

InquiryRequest RequestOfTurns(const Turns& turns) {
  InquiryRequest request;
  request.SetText(Transcript::OfRequest(turns));
  return request;
}

std::string SomeFindings() { return MarkedCheckFindings(" · doubted\n\n*Round 12ab"); }

TEST(CheckQueryTest, EachChangeOfItsFormMakesItAMergePass) {
  InquiryRequest check = RequestOfTurns({{"user", "Why?"}, {"assistant", "Because."}});
  ASSERT_TRUE(AskToCheck(check).ok());
  EXPECT_TRUE(IsCheck(check));
  const std::vector<std::function<void(Query&)>> changes{
      [](Query& one) { one.messages.back().content += " Answer 5."; },
      [](Query& one) {
        one.messages.back().images.push_back({"image/png", "x"});
      },
      [](Query& one) { one.policy = "decent-merge"; },
      [](Query& one) { one.parent.value().round.digest = Sha256("first"); },
      [](Query& one) { one.parent.value().shared = false; },
      [](Query& one) { one.parent.value().prompt_version = 1; },
      [](Query& one) { one.parent.value().winner.resize(limits::kMaxPayloadBytes + 1, 'x'); }};
  for (const auto& change : changes) {
    Query changed = static_cast<const Query&>(check);
    change(changed);
    EXPECT_FALSE(IsCheck(changed));
    EXPECT_TRUE(IsMergePass(changed));
  }
}

TEST(CheckQueryTest, RefusesAConversationWithoutACheckableText) {
  const ChatMessage asked{"user", "Why?"}, call{"assistant", "So:", {{"1", "look", "{}"}}};
  const std::vector<Turns> conversations{
      {asked},
      {{"assistant", "Hello."}, asked},
      {asked, {"assistant", " \n"}},
      {asked, call, {"tool", "found", {}, "1"}},
      {asked, {"assistant", "Because."}, {"user", kAskForCheck}, {"assistant", SomeFindings()}},
      {asked, {"assistant", std::string(limits::kMaxPayloadBytes + 1, 'x')}}};
  for (const Turns& turns : conversations) {
    InquiryRequest request = RequestOfTurns(turns);
    EXPECT_TRUE(absl::IsInvalidArgument(AskToCheck(request))) << turns.size();
  }
}

TEST(CheckQueryTest, RefusesFewerJudgesThanAnOutcomeNeeds) {
  RosterParameters parameters = NewRosterParameters();
  parameters.majority = true;
  const Roster seven(1, testing::TestCluster(7).roster().nodes(), parameters);
  Query query;
  query.committee = 3;
  EXPECT_TRUE(absl::IsInvalidArgument(CheckHasEnoughMembers(seven, query)));
  query.committee = 4;
  EXPECT_TRUE(CheckHasEnoughMembers(seven, query).ok());
}

TEST(CheckQueryTest, FindingsSurviveOnlyChangesOfWhiteSpace) {
  const std::string findings = SomeFindings();
  const size_t line = findings.find('\n');
  EXPECT_TRUE(IsCheckFindings("\n" + std::string(findings).replace(line, 1, "\r\n") + " \n"));
  EXPECT_FALSE(IsCheckFindings(std::string(findings).replace(line, 1, "!")));
  EXPECT_FALSE(IsCheckFindings(findings + " Here is the repaired answer."));
}

// Returns the turns that the members may read.
Turns AddRandomExchange(std::mt19937& random, Turns& all) {
  const std::string number = std::to_string(all.size());
  Turns asked{{random() % 5 == 0 ? "system" : "user", "question " + number}};
  if (random() % 3 == 0) {
    asked.push_back({"assistant", "", {{number, "look", "{}"}}});
    asked.push_back({"tool", "result " + number, {}, number});
  }
  all.insert(all.end(), asked.begin(), asked.end());
  return asked;
}

TEST(CheckQueryTest, MembersReadAllBeforeTheTextButNoFindingsAndNoTrigger) {
  const testing::TestCluster cluster(4);
  std::mt19937 random(7);
  for (int seed = 0; seed < 300; ++seed) {
    Turns all, expected;
    for (auto exchanges = random() % 4;; --exchanges) {
      for (const ChatMessage& turn : AddRandomExchange(random, all)) expected.push_back(turn);
      if (exchanges == 0) break;
      expected.push_back(all.emplace_back(ChatMessage{"assistant", "earlier answer"}));
      if (random() % 2 == 0) continue;
      all.insert(all.end(), random() % 3, {"user", "trigger"});
      all.push_back({"assistant", SomeFindings()});
    }
    const bool divided = random() % 2 == 0;
    all.insert(all.end(), divided ? 2 : 1, {"assistant", "text"});
    all.insert(all.end(), random() % 3, {"user", "trigger"});
    InquiryRequest request = RequestOfTurns(all);
    request.offer.tools = {{"look", "", ""}};
    ASSERT_TRUE(AskToCheck(request).ok()) << seed;

    const auto envelope =
        SignNewQuery(request, cluster.client(), {}, std::chrono::minutes(1), nullptr, {});
    ASSERT_TRUE(envelope.ok()) << envelope.status();
    const Query sent = DecodeQuery(envelope->body).value();
    ASSERT_TRUE(IsCheck(sent));
    EXPECT_EQ(sent.parent.value().winner, divided ? "text\n\ntext" : "text");
    EXPECT_TRUE(std::ranges::equal(AskedMessages(sent), expected, {}, &ChatMessage::content,
                                   &ChatMessage::content))
        << seed;
  }
}

}  // namespace
}  // namespace decentd
