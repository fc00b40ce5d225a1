#include "node/api/ask/budgets.h"

#include <gtest/gtest.h>

#include <cmath>
#include <set>

#include "tests/api/routes_fixture.h"

namespace decentd {
namespace {

class BudgetsTest : public RoutesFixture {
 protected:
  Budgets Make() { return Make(store_, "alice"); }
  Budgets Make(Store& store, const std::string& node) {
    Budgets::Options options = OptionsOfBudgets(node, council_, *proofs_);
    options.is_running = [this](const RoundId& round) { return running_.contains(round); };
    options.now_unix_ms = [this] { return absl::ToUnixMillis(now_); };
    return Budgets(store, ledger_, options);
  }
  CostLimits Left(Budgets& budgets) const { return AsCostLimits(budgets.Left(key_)); }
  CostLimits Left(Budgets&& budgets) const { return Left(budgets); }
  static spending::Amount Of(int64_t tokens, double usd) { return {0, tokens, std::llround(usd * 1e6)}; }
  static RoundId Round(uint8_t i) {
    RoundId round;
    round.digest.bytes[0] = i;
    return round;
  }
  CostLimits LeftAfter(const testing::BundleOptions& options, const spending::Amount& estimate) {
    const testing::BundleMaker maker(cluster_, options);
    council_.AddRound(maker.round(), RoundSummary::State::kDecided);
    RoundSummary summary = *council_.GetRound(maker.round());
    summary.cluster_id = cluster_.roster().cluster_id();
    council_.SetSummary(summary);
    council_.SetBundle(maker.round(), EncodeBundle(maker.Make()));
    Budgets budgets = Make();
    EXPECT_TRUE(budgets.Add(key_, maker.round(), estimate).ok());
    budgets.Settle(client_, maker.round(), true);
    return Left(budgets);
  }

  MemStore store_;
  std::set<RoundId> running_{Round(1), Round(2), Round(3)};
  absl::Time now_ = absl::FromUnixSeconds(1'800'000'000);
  const PublicKey client_{};
  const spending::ApiKey key_ =
      KeyOfClient(client_, {.max_tokens_per_day = 1000, .max_cost_usd_per_day = 2});
};

TEST_F(BudgetsTest, OpenRoundsCountWithTheirEstimates) {
  Budgets budgets = Make();
  EXPECT_TRUE(budgets.Add(key_, Round(1), Of(600, 0.5)).ok());
  EXPECT_EQ(Left(budgets).max_total_tokens, 400);
  EXPECT_EQ(Left(budgets).max_cost_usd, 1.5);
  EXPECT_TRUE(budgets.Add(key_, Round(2), Of(500, 0.5)).ok()) << "the last question";
  EXPECT_TRUE(absl::IsResourceExhausted(budgets.Add(key_, Round(3), Of(1, 0.1))));
  budgets.Settle(client_, Round(2), false);
  EXPECT_EQ(Left(budgets).max_total_tokens, 400);
}

// Concurrent questions are counted before the council knows any of them.
TEST_F(BudgetsTest, ARoundIsOpenUntilTheCouncilHasAcceptedIt) {
  Budgets budgets = Make();
  ASSERT_TRUE(budgets.Add(key_, Round(4), Of(600, 0.5)).ok());
  EXPECT_EQ(Left(budgets).max_total_tokens, 400);
  budgets.Settle(client_, Round(4), false);
  EXPECT_EQ(Left(budgets).max_total_tokens, 1000);
}

TEST_F(BudgetsTest, AKeyWithoutALimitIsCountedLater) {
  Budgets budgets = Make();
  for (int i = 0; i < 2; ++i) ASSERT_TRUE(budgets.Add({client_, "dana"}, Round(1), Of(600, 0.5)).ok());
  budgets.Settle(client_, Round(1), true);
  EXPECT_TRUE(ledger_.Days(spending::Book::kKeys)->empty());
  ASSERT_TRUE(budgets.EnterAll().ok());
  running_.clear();
  EXPECT_EQ(Left(Make()).max_total_tokens, 400);
}

TEST_F(BudgetsTest, ARetryAfterARejectionCounts) {
  Budgets budgets = Make();
  ASSERT_TRUE(budgets.Add({client_, "dana"}, Round(1), Of(600, 0.5)).ok());
  budgets.Settle(client_, Round(1), false);
  ASSERT_TRUE(budgets.Add({client_, "dana"}, Round(1), Of(600, 0.5)).ok());
  EXPECT_EQ(Left(budgets).max_total_tokens, 400);
}

TEST_F(BudgetsTest, AReplyWithoutCountsCountsWithTheForecast) {
  const CostLimits left = LeftAfter({}, Of(800, 1.5));
  EXPECT_EQ(left.max_total_tokens, 200);
  EXPECT_EQ(left.max_cost_usd, 0.5);
}

TEST_F(BudgetsTest, NodesWithOneLedgerCountEachOthersOpenRounds) {
  MemStore of_bob;
  ASSERT_TRUE(Make().Add(key_, Round(1), Of(1000, 0.5)).ok());
  EXPECT_TRUE(absl::IsResourceExhausted(Make(of_bob, "bob").Add(key_, Round(2), {})));
}

TEST_F(BudgetsTest, EndedRoundsCountWithTheirRealCost) {
  testing::BundleOptions options;
  for (int i = 0; i < 4; ++i) options.usage[i] = options.sheet_usage[i] = {10, 5, 10'000, 1};
  const CostLimits left = LeftAfter(options, Of(900, 1.9));
  EXPECT_EQ(left.max_total_tokens, 1000 - 8 * 15);
  EXPECT_NEAR(*left.max_cost_usd, 2 - 0.08, 1e-9);
}

TEST_F(BudgetsTest, LateCallsCountWithTheirShareOfTheEstimate) {
  testing::BundleOptions options;
  for (int i = 0; i < 4; ++i) options.usage[i] = options.sheet_usage[i] = {10, 5, 10'000, 1};
  options.silent_workers = options.silent_evaluators = {3};
  const CostLimits left = LeftAfter(options, Of(800, 1.6));
  EXPECT_EQ(left.max_total_tokens, 1000 - 6 * 15 - 2 * 100);
  EXPECT_NEAR(*left.max_cost_usd, 2 - 0.06 - 2 * 0.2, 1e-9);
}

TEST_F(BudgetsTest, ARestartForgetsNothing) {
  ASSERT_TRUE(Make().Add(key_, Round(1), Of(600, 0.5)).ok());
  EXPECT_EQ(Left(Make()).max_total_tokens, 400);
}

TEST_F(BudgetsTest, TheSumOfAnEarlierReleaseEntersTheLedgerOnce) {
  WriteBatch batch;
  batch.Put(std::string(client_.View()),
            R"({"day":20833,"tokens":300.0,"usd":0.5,"open":[{"round":")" + Round(1).Hex() +
                R"(","asked":true,"tokens":100.0,"usd":0.25}]})");
  ASSERT_TRUE(store_.WriteSynced(batch).ok());
  ASSERT_TRUE(Make().EnterAll().ok());
  EXPECT_EQ(SumSince(ledger_, spending::Book::kKeys, 0)->at(0).spent().tokens, 400);
  EXPECT_EQ(Left(Make()).max_total_tokens, 600);
  EXPECT_EQ(Left(Make()).max_cost_usd, 1.25);
}

TEST_F(BudgetsTest, TheLastRoundOfYesterdayDoesNotCountToday) {
  ASSERT_TRUE(Make().Add(key_, Round(4), Of(600, 0.5)).ok());
  now_ += absl::Hours(24);
  EXPECT_EQ(Left(Make()).max_total_tokens, 1000);
}

TEST_F(BudgetsTest, ANewDayHasANewBudget) {
  Budgets budgets = Make();
  ASSERT_TRUE(budgets.Add(key_, Round(1), Of(600, 0.5)).ok());
  budgets.Settle(client_, Round(1), true);
  running_.clear();
  EXPECT_EQ(Left(budgets).max_total_tokens, 400)
      << "the estimate, without a proof";
  now_ += absl::Hours(24);
  EXPECT_EQ(Left(budgets).max_total_tokens, 1000);
}

}  // namespace
}  // namespace decentd
