#include "node/questions/report/round_report.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/questions/report/decent_json.h"
#include "tests/api/proven_round.h"

namespace decentd {
namespace {

using ::testing::ElementsAre;

class RoundReportTest : public ::testing::Test {
 protected:
  CheckedBundle Round(testing::BundleOptions options) const {
    return ProvenRound(cluster_, std::move(options));
  }
  const testing::TestCluster cluster_{4};
};

TEST_F(RoundReportTest, RanksTheUsableAnswersAndListsEveryExpectedPart) {
  testing::BundleOptions options;
  options.abstaining_workers = {1};
  options.silent_evaluators = {0};
  options.usage[3] = {7, 5, 100, {}};
  const CheckedBundle proof = Round(options);
  const RoundReport report(proof);

  std::vector<std::string> ranked;
  for (const ReportedAnswer* answer : report.ranking) {
    ranked.push_back(answer->name);
    EXPECT_EQ(answer->rank, ranked.size());
    EXPECT_EQ(answer->equals_winner, answer == report.winner);
  }
  EXPECT_THAT(ranked, ElementsAre("node-3", "node-2", "node-0"));
  EXPECT_TRUE(report.judged());
  EXPECT_EQ(report.delivery.ending, Delivery::Ending::kComplete);
  EXPECT_EQ(report.delivery.reply.text, "Lima, says node 3");
  EXPECT_EQ(report.bill.total_tokens(), 12u);

  const ReportedPhase &answers = report.of(Phase::kAnswer), &sheets = report.of(Phase::kSheet);
  ASSERT_EQ(answers.parts.size(), 4u);
  ASSERT_EQ(sheets.parts.size(), 4u);
  EXPECT_NE(answers.parts[1].abstain, nullptr);
  EXPECT_EQ(sheets.parts[0].propose, nullptr);
  EXPECT_EQ(sheets.received, 3);
  EXPECT_EQ(OfMember(report.answers, NodeIndex{1}), nullptr);
  EXPECT_EQ(OfMember(report.judges, NodeIndex{0}), nullptr);
}

TEST_F(RoundReportTest, AJudgeThatDeclinesTheWinnerDissents) {
  testing::BundleOptions options;
  options.declining = {{1, 3}};
  const CheckedBundle proof = Round(options);
  const RoundReport report(proof);
  ASSERT_EQ(report.winner->name, "node-3");
  EXPECT_EQ(report.read_completely, false);
  ASSERT_EQ(report.judges.size(), 4u);
  for (const ReportedJudge& judge : report.judges) {
    const bool declined = judge.name == "node-1";
    EXPECT_EQ(judge.dissents, declined);
    EXPECT_EQ(judge.outlier, declined);
    EXPECT_THAT(judge.prefers, ElementsAre(declined ? "node-2" : "node-3"));
  }
}

TEST_F(RoundReportTest, AFailedRoundKeepsItsAnswersWithoutRanks) {
  testing::BundleOptions options;
  options.abstaining_evaluators = {0, 1, 2};
  const CheckedBundle proof = Round(options);
  const RoundReport report(proof);
  EXPECT_EQ(report.winner, nullptr);
  EXPECT_FALSE(report.judged());
  EXPECT_TRUE(report.of(Phase::kSheet).ran);
  ASSERT_EQ(report.answers.size(), 4u);
  EXPECT_EQ(report.answers[0].rank, 0u);
  ASSERT_EQ(report.judges.size(), 1u);
  EXPECT_FALSE(report.judges[0].distance);
}

TEST_F(RoundReportTest, TheCauseOnWhichMembersAgreeSelectsTheEnding) {
  struct Row {
    AbstainReason reason;
    std::string_view detail;
    bool limited;  // the client has set max_tokens
    std::string ending;
    bool error;
  };
  for (const Row& row :
       {Row{AbstainReason::kDeclined, "no", false, "refusal", false},
        Row{AbstainReason::kModelFailed, kTokenLimitReached, true, "token_limit", false},
        Row{AbstainReason::kModelFailed, kTokenLimitReached, false, "failed", true},
        Row{AbstainReason::kModelFailed, kConversationTooLong, false, "too_long", true},
        Row{AbstainReason::kModelFailed, kPictureUnseen, false, "picture_unseen", true},
        Row{AbstainReason::kModelTimedOut, "", false, "failed", true}}) {
    SCOPED_TRACE(row.ending);
    testing::BundleOptions options;
    options.abstaining_workers = {0, 1, 2};
    options.abstaining_for = row.reason;
    options.detail = row.detail;
    CheckedBundle proof = Round(options);
    if (row.limited) proof.query.sampling.max_tokens = 5;
    const RoundReport report(proof);
    EXPECT_EQ(EndingName(report.delivery.ending), row.ending);
    EXPECT_EQ(report.delivery.Error().empty(), !row.error);
    EXPECT_FALSE(report.of(Phase::kSheet).ran);

    // One member may be faulty, so it cannot select the ending.
    for (const size_t member : {0, 1}) proof.answers[member].second.payload = Abstain{};
    EXPECT_EQ(RoundReport(proof).delivery.ending, Delivery::Ending::kFailed);
  }
}

TEST_F(RoundReportTest, TheClientsRequirementsWithholdALoneCall) {
  testing::BundleOptions options;
  options.lowest_score = 15'000;
  CheckedBundle proof = Round(options);
  proof.query.offer.tools = {{"pay", "", ""}};
  AgreedSets sets{proof.round};
  for (auto& [author, propose] : proof.answers) {
    auto& answer = std::get<Answer>(propose.payload);
    answer.tool_calls = {{"", "pay", Dump({{"to", author.value}})}};
    sets.answers.push_back({author, Sha256(answer.text), &answer});
  }
  for (const auto& [judge, propose] : proof.sheets) {
    sets.sheets.push_back({judge, {}, &std::get<Sheet>(propose.payload)});
  }
  const Conclusion conclusion = Conclude(proof.roster, proof.query, sets);
  proof.input = conclusion.input;
  proof.aggregate = conclusion.aggregate;
  proof.reply = conclusion.reply;
  EXPECT_EQ(RoundReport(proof).delivery.ending, Delivery::Ending::kToolCalls);

  ToolOffer required = proof.query.offer;
  required.tools[0].require_agreed = true;
  const InquiryResult result = ResultOfOneRound(std::make_shared<CheckedBundle>(proof), &required);
  const RoundReport report = ReportOf(result);
  EXPECT_EQ(report.delivery.ending, Delivery::Ending::kWithheld);
  EXPECT_EQ(report.delivery.assurance->withheld, Withheld::kNotAgreed);
  EXPECT_TRUE(report.delivery.reply.tool_calls.empty());
}

TEST_F(RoundReportTest, EachDetailOnlyAddsToTheJson) {
  testing::BundleOptions options;
  options.abstaining_evaluators = {0, 1, 2};
  const CheckedBundle proof = Round(options);
  const auto added = [&](ReportDetail less, ReportDetail more) {
    std::vector<std::string> paths;
    for (const Json& change : Json::diff(DecentJson(proof, less), DecentJson(proof, more))) {
      EXPECT_EQ(change["op"], "add");
      paths.push_back(change["path"]);
    }
    return paths;
  };
  EXPECT_THAT(added(ReportDetail::kResult, ReportDetail::kMembers),
              ::testing::UnorderedElementsAre("/signed_by", "/results", "/summary", "/agents",
                                              "/missing_agents"));
  EXPECT_THAT(added(ReportDetail::kMembers, ReportDetail::kUnscored),
              ElementsAre("/unscored_answers"));
  EXPECT_THAT(added(ReportDetail::kUnscored, ReportDetail::kExplained),
              ::testing::UnorderedElementsAre("/board", "/accepted", "/uncompared",
                                              "/only_texts_compared", "/too_long"));
  EXPECT_THAT(added(ReportDetail::kExplained, ReportDetail::kTexts),
              ::testing::Contains("/agents/0/answer/content"));
}

}  // namespace
}  // namespace decentd
