#include "node/api/ask/budgets.h"

#include <gtest/gtest.h>

#include <set>

#include "tests/api/routes_fixture.h"

namespace decentd {
namespace {

class BudgetsTest : public RoutesFixture {
 protected:
  Budgets Make() { return Make(store_, "alice"); }
  Budgets Make(Store& store, const std::string& node) {
    return Budgets(
        store, ledger_, node, *access_.proofs,
        [this](const RoundId& round) { return running_.contains(round); },
        [this] { return now_; });
  }
  static RoundId Round(uint8_t i) {
    RoundId round;
    round.digest.bytes[0] = i;
    return round;
  }
  CostLimits LeftAfter(const testing::BundleOptions& options, const Cost& estimate) {
    const testing::BundleMaker maker(cluster_, options);
    council_.AddRound(maker.round(), RoundSummary::State::kDecided);
    RoundSummary summary = *council_.GetRound(maker.round());
    summary.cluster_id = cluster_.roster().cluster_id();
    council_.SetSummary(summary);
    council_.SetBundle(maker.round(), EncodeBundle(maker.Make()));
    Budgets budgets = Make();
    EXPECT_TRUE(budgets.Add(client_, limits_, maker.round(), estimate).ok());
    budgets.Settle(client_, maker.round(), true);
    return budgets.Left(client_, limits_);
  }

  MemStore store_;
  std::set<RoundId> running_{Round(1), Round(2), Round(3)};
  absl::Time now_ = absl::FromUnixSeconds(1'800'000'000);
  const PublicKey client_{};
  const ClientLimits limits_{.max_tokens_per_day = 1000, .max_cost_usd_per_day = 2};
};

TEST_F(BudgetsTest, OpenRoundsCountWithTheirEstimates) {
  Budgets budgets = Make();
  EXPECT_TRUE(budgets.Add(client_, limits_, Round(1), {600, 0.5}).ok());
  EXPECT_EQ(budgets.Left(client_, limits_).max_total_tokens, 400);
  EXPECT_EQ(budgets.Left(client_, limits_).max_cost_usd, 1.5);
  EXPECT_TRUE(budgets.Add(client_, limits_, Round(2), {500, 0.5}).ok()) << "the last question";
  EXPECT_TRUE(absl::IsResourceExhausted(budgets.Add(client_, limits_, Round(3), {1, 0.1})));
  budgets.Settle(client_, Round(2), false);
  EXPECT_EQ(budgets.Left(client_, limits_).max_total_tokens, 400);
}

// Concurrent questions are counted before the council knows any of them.
TEST_F(BudgetsTest, ARoundIsOpenUntilTheCouncilHasAcceptedIt) {
  Budgets budgets = Make();
  ASSERT_TRUE(budgets.Add(client_, limits_, Round(4), {600, 0.5}).ok());
  EXPECT_EQ(budgets.Left(client_, limits_).max_total_tokens, 400);
  budgets.Settle(client_, Round(4), false);
  EXPECT_EQ(budgets.Left(client_, limits_).max_total_tokens, 1000);
}

TEST_F(BudgetsTest, AClientWithoutABudgetIsCountedWithoutTheStore) {
  Budgets budgets = Make();
  for (int i = 0; i < 2; ++i) budgets.Note(client_, "dana", Round(4), [] { return Cost{600, 0.5}; });
  budgets.Settle(client_, Round(4), true);
  EXPECT_EQ(budgets.Left(client_, limits_).max_total_tokens, 400);
  EXPECT_TRUE(absl::IsNotFound(store_.Get(client_.View()).status()));
}

TEST_F(BudgetsTest, AYoungRoundIsEstimatedOnlyIfItEndsWithoutABill) {
  Budgets budgets = Make();
  int estimates = 0;
  budgets.Note(client_, "dana", Round(1), [&] { return Cost{600.0 * ++estimates, 0.5}; });
  budgets.Settle(client_, Round(1), true);
  ASSERT_TRUE(budgets.EnterAll(absl::Seconds(1)).ok());
  EXPECT_EQ(estimates, 0);
  running_.clear();
  ASSERT_TRUE(budgets.EnterAll(absl::Seconds(1)).ok());
  EXPECT_EQ(budgets.Left(client_, limits_).max_total_tokens, 400);
}

TEST_F(BudgetsTest, ARetryAfterARejectionCounts) {
  Budgets budgets = Make();
  const auto estimate = [] { return Cost{600, 0.5}; };
  budgets.Note(client_, "dana", Round(1), estimate);
  budgets.Settle(client_, Round(1), false);
  budgets.Note(client_, "dana", Round(1), estimate);
  EXPECT_EQ(budgets.Left(client_, limits_).max_total_tokens, 400);
}

TEST_F(BudgetsTest, NodesWithOneLedgerCountEachOthersOpenRounds) {
  MemStore of_bob;
  ASSERT_TRUE(Make().Add(client_, limits_, Round(1), {1000, 0.5}).ok());
  EXPECT_TRUE(absl::IsResourceExhausted(Make(of_bob, "bob").Add(client_, limits_, Round(2), {})));
}

TEST_F(BudgetsTest, EndedRoundsCountWithTheirRealCost) {
  testing::BundleOptions options;
  for (int i = 0; i < 4; ++i) options.usage[i] = {10, 5, 10'000, 1};
  const CostLimits left = LeftAfter(options, {900, 1.9});
  EXPECT_EQ(left.max_total_tokens, 1000 - 4 * 15);
  EXPECT_NEAR(*left.max_cost_usd, 2 - 0.04, 1e-9);
}

TEST_F(BudgetsTest, LateCallsCountWithTheirShareOfTheEstimate) {
  testing::BundleOptions options;
  for (int i = 0; i < 4; ++i) options.usage[i] = {10, 5, 10'000, 1};
  options.silent_workers = options.silent_evaluators = {3};
  const CostLimits left = LeftAfter(options, {800, 1.6});
  EXPECT_EQ(left.max_total_tokens, 1000 - 3 * 15 - 2 * 100);
  EXPECT_NEAR(*left.max_cost_usd, 2 - 0.03 - 2 * 0.2, 1e-9);
}

TEST_F(BudgetsTest, ARestartForgetsNothing) {
  ASSERT_TRUE(Make().Add(client_, limits_, Round(1), {600, 0.5}).ok());
  EXPECT_EQ(Make().Left(client_, limits_).max_total_tokens, 400);
}

TEST_F(BudgetsTest, TheSumOfAnEarlierReleaseEntersTheLedgerOnce) {
  WriteBatch batch;
  batch.Put(std::string(client_.View()),
            R"({"day":20833,"tokens":300.0,"usd":0.5,"open":[{"round":")" + Round(1).Hex() +
                R"(","asked":true,"tokens":100.0,"usd":0.25}]})");
  ASSERT_TRUE(store_.WriteSynced(batch).ok());
  ASSERT_TRUE(Make().EnterAll().ok());
  EXPECT_EQ(SumSince(ledger_, spending::Book::kKeys, 0)->at(0).spent().tokens, 400);
  EXPECT_EQ(Make().Left(client_, limits_).max_total_tokens, 600);
  EXPECT_EQ(Make().Left(client_, limits_).max_cost_usd, 1.25);
}

TEST_F(BudgetsTest, TheLastRoundOfYesterdayDoesNotCountToday) {
  ASSERT_TRUE(Make().Add(client_, limits_, Round(4), {600, 0.5}).ok());
  now_ += absl::Hours(24);
  EXPECT_EQ(Make().Left(client_, limits_).max_total_tokens, 1000);
}

TEST_F(BudgetsTest, ANewDayHasANewBudget) {
  Budgets budgets = Make();
  ASSERT_TRUE(budgets.Add(client_, limits_, Round(1), {600, 0.5}).ok());
  budgets.Settle(client_, Round(1), true);
  running_.clear();
  EXPECT_EQ(budgets.Left(client_, limits_).max_total_tokens, 400)
      << "the estimate, without a proof";
  now_ += absl::Hours(24);
  EXPECT_EQ(budgets.Left(client_, limits_).max_total_tokens, 1000);
}

}  // namespace
}  // namespace decentd
