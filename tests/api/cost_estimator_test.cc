#include "node/api/ask/cost_estimator.h"

#include <gtest/gtest.h>

#include "tests/api/routes_fixture.h"

namespace decentd {
namespace {

class CostEstimatorTest : public RoutesFixture {
 protected:
  // Adds a finished round and returns the size of its question.
  size_t AddRound(testing::BundleOptions options) {
    const testing::BundleMaker maker(cluster_, std::move(options));
    council_.AddRound(maker.round());
    RoundSummary summary = *council_.GetRound(maker.round());
    summary.state = RoundSummary::State::kDecided;
    summary.cluster_id = cluster_.roster().cluster_id();
    council_.SetSummary(summary);
    council_.SetBundle(maker.round(), EncodeBundle(maker.Make()));
    return maker.query()->body.size();
  }
  // Each member used 100 + 50 tokens for its answer and 300 + 50 for its sheet. Member i paid i + 1
  // cents for each.
  static testing::BundleOptions Priced() {
    testing::BundleOptions options;
    for (int i = 0; i < 4; ++i) {
      const auto cost = static_cast<uint64_t>(10'000 * (i + 1));
      options.usage[i] = {100, 50, cost, 1};
      options.sheet_usage[i] = {300, 50, cost, 1};
    }
    return options;
  }
  std::vector<CostEstimate> Estimate(size_t bytes, std::optional<Phase> only = {}) {
    return access_.costs->Estimate(cluster_.roster(), bytes, only);
  }
};

TEST_F(CostEstimatorTest, WithoutRoundsListPricesApply) {
  const std::vector<CostEstimate> estimates = Estimate(100);
  ASSERT_EQ(estimates.size(), 4u);
  EXPECT_EQ(estimates[0].committee, 0u);
  EXPECT_EQ(estimates[1].committee, 3u);
  EXPECT_FALSE(estimates[0].cost.usd);
  list_prices_ = {2, 2};
  const Cost listed = Estimate(100)[0].cost;
  EXPECT_GT(listed.total_tokens, 4 * 1'000);
  EXPECT_NEAR(listed.usd.value_or(0), 2e-6 * *listed.total_tokens, 1e-9);
  EXPECT_NEAR(*Estimate(AddRound(Priced()))[0].cost.usd, 0.2, 1e-9) << "bills replace them";
}

TEST_F(CostEstimatorTest, AnEqualQuestionCostsTheSame) {
  const std::vector<CostEstimate> estimates = Estimate(AddRound(Priced()));
  EXPECT_EQ(estimates[0].cost.total_tokens, 4 * 500);
  EXPECT_NEAR(*estimates[0].cost.usd, 0.2, 1e-9);
  // The three most expensive members.
  EXPECT_NEAR(*estimates[1].cost.usd, 0.18, 1e-9);
  EXPECT_NEAR(*Estimate(AddRound(Priced()), Phase::kSheet)[0].cost.usd, 0.1, 1e-9);
}

TEST_F(CostEstimatorTest, ALongerQuestionNeedsLongerPromptsButNotLongerAnswers) {
  const size_t bytes = AddRound(Priced());
  const double tokens = *Estimate(bytes + 10'000)[0].cost.total_tokens;
  EXPECT_DOUBLE_EQ(tokens, 4 * (500 + 2 * 3'000));
}

TEST_F(CostEstimatorTest, AMemberWithoutAKnownCostCountsLikeTheMostExpensiveOne) {
  testing::BundleOptions options = Priced();
  options.usage[0].cost_micro_usd.reset();
  options.sheet_usage[0].cost_micro_usd.reset();
  const std::vector<CostEstimate> estimates = Estimate(AddRound(options));
  EXPECT_NEAR(*estimates[0].cost.usd, 0.2 + 2 * 0.03, 1e-9);
  EXPECT_EQ(estimates[0].cost.total_tokens, 4 * 500);
}

TEST_F(CostEstimatorTest, FreeMembersAreNoMeasureForAMemberWithoutPrices) {
  EXPECT_EQ(access_.costs->Unpriced(cluster_.roster()), std::nullopt);
  testing::BundleOptions options;
  for (int i = 0; i < 3; ++i) options.usage[i] = options.sheet_usage[i] = {100, 50, 0, 1};
  EXPECT_EQ(Estimate(AddRound(options))[0].cost.usd, std::nullopt);
  EXPECT_EQ(access_.costs->Unpriced(cluster_.roster()),
            std::set<std::string>{cluster_.roster().nodes()[3].name});
}

TEST_F(CostEstimatorTest, AJudgeStaysUnpricedUntilItSendsACost) {
  const std::set<std::string> last{cluster_.roster().nodes()[3].name};
  testing::BundleOptions options = Priced();
  options.sheet_usage[3].cost_micro_usd.reset();
  AddRound(options);
  options.question = "And without this judge?";
  options.silent_evaluators = {3};
  AddRound(options);
  EXPECT_EQ(access_.costs->Unpriced(cluster_.roster()), last);
  options = Priced();
  options.question = "And with prices?";
  AddRound(options);
  EXPECT_EQ(access_.costs->Unpriced(cluster_.roster()), std::set<std::string>());
}

TEST_F(CostEstimatorTest, RoundsWithoutAMemberDoNotDisplaceItsPrices) {
  const size_t bytes = AddRound(Priced());
  for (char i = 0; i < 25; ++i) {
    EXPECT_NEAR(Estimate(bytes)[0].cost.usd.value_or(0), 0.2, 1e-9);
    council_.AddRound(RoundId{Sha256(std::string(1, i))}, RoundSummary::State::kFailed);
  }
}

TEST_F(CostEstimatorTest, ACostCountsWithoutTokens) {
  testing::BundleOptions options;
  for (int i = 0; i < 4; ++i) options.usage[i] = options.sheet_usage[i] = {{}, {}, 1'000, 1};
  const Cost cost = Estimate(AddRound(options))[0].cost;
  EXPECT_NEAR(cost.usd.value_or(0), 0.008, 1e-9);
  EXPECT_GT(cost.total_tokens, 0) << "the usual ones";
}

TEST_F(CostEstimatorTest, OneWrongReportDoesNotChangeTheEstimate) {
  size_t bytes = 0;
  for (const char* question : {"One?", "Two?", "Who?"}) {
    testing::BundleOptions options = Priced();
    options.question = question;
    if (options.question == "Who?") options.usage[3].prompt_tokens = 900'000'000;
    bytes = AddRound(options);
  }
  EXPECT_EQ(Estimate(bytes)[0].cost.total_tokens, 4 * 500);
}

}  // namespace
}  // namespace decentd
