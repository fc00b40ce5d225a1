#include "node/proof/bill.h"

#include "gtest/gtest.h"
#include "node/proof/bundle.h"
#include "tests/proof/bundle_maker.h"

namespace decentd {
namespace {

// The last judge is not needed. `first_sheet`: the cost of the first judge.
Bill BillWithoutOneJudge(std::optional<uint64_t> first_sheet) {
  const testing::TestCluster cluster(4);
  testing::BundleOptions options;
  options.silent_evaluators = {3};
  for (int i = 0; i < 4; ++i) options.usage[i] = options.sheet_usage[i] = {100, 50, 0, 1};
  options.sheet_usage[0].cost_micro_usd = first_sheet;
  const testing::BundleMaker maker(cluster, options);
  return BillOf(VerifyBundle(EncodeBundle(maker.Make()), &cluster.roster()).value());
}

TEST(Bill, AMissingJudgeMakesItALowerBoundUnlessAllCallsAreFree) {
  const Bill free = BillWithoutOneJudge(0);
  EXPECT_EQ(free.total_tokens(), 7 * 150u);
  EXPECT_FALSE(free.tokens_known);
  EXPECT_EQ(CostInWords(free), "$0");
  EXPECT_EQ(CostInWords(BillWithoutOneJudge(4'210)), "at least $0.0042");
  EXPECT_EQ(CostInWords(BillWithoutOneJudge(std::nullopt)), "cost unknown");
}

TEST(Bill, ASmallCostKeepsItsDigits) {
  EXPECT_EQ(CostInWords({.cost_micro_usd = 1}), "about $0.000001");
  EXPECT_EQ(CostInWords({.cost_micro_usd = 31'400}), "about $0.031");
  EXPECT_EQ(CostInWords({.cost_micro_usd = 12'340'000}), "about $12.34");
}

}  // namespace
}  // namespace decentd
