#include "node/questions/asking/cost.h"

#include <gtest/gtest.h>

namespace decentd {
namespace {

// Of a council with seven members, each of which needs 100 tokens and 0.01 USD.
std::vector<CostEstimate> OfSeven() {
  std::vector<CostEstimate> estimates{{0, {700, 0.07}}};
  for (uint32_t size = 6; size > 0; --size)
    estimates.push_back({size, {100.0 * size, 0.01 * size}});
  return estimates;
}

uint32_t Chosen(const CostLimits& limits, uint32_t committee = 0) {
  return LargestWithin(OfSeven(), committee, limits).committee;
}

TEST(LargestWithin, TheCommitteeShrinksUntilItsCostIsWithinTheLimits) {
  EXPECT_EQ(Chosen({}), 0u);
  EXPECT_EQ(Chosen({.max_total_tokens = 700}), 0u);
  EXPECT_EQ(Chosen({.max_total_tokens = 699}), 6u);
  EXPECT_EQ(Chosen({.max_total_tokens = 600, .max_cost_usd = 0.045}), 4u);
}

// One or two members could not contradict each other.
TEST(LargestWithin, LimitsAloneNeverSelectFewerThanThreeMembers) {
  const CostLimits low{.max_total_tokens = 150};
  EXPECT_EQ(Chosen(low), 3u);
  EXPECT_FALSE(low.Allow(LargestWithin(OfSeven(), 0, low).cost));
  EXPECT_EQ(Chosen(low, 1), 1u) << "if the client asks for it";
}

TEST(LargestWithin, WithMajorityFewerMembersTolerateTheSameFaults) {
  const CostLimits low{.max_total_tokens = 150};
  EXPECT_EQ(LargestWithin(OfSeven(), 0, low, 2).committee, 0u);
  EXPECT_EQ(LargestWithin(OfSeven(), 0, low, 2, /*majority=*/true).committee, 5u);
}

TEST(LargestWithin, TheClientsCommitteeIsTheLargest) {
  EXPECT_EQ(Chosen({}, 5), 5u);
  EXPECT_EQ(Chosen({.max_total_tokens = 450}, 5), 4u);
  EXPECT_EQ(Chosen({}, 7), 0u) << "all members";
}

TEST(LargestWithin, WithoutAKnownCostTheSmallestCommitteeIsAsked) {
  std::vector<CostEstimate> unknown = OfSeven();
  for (CostEstimate& estimate : unknown) estimate.cost.usd.reset();
  EXPECT_EQ(LargestWithin(unknown, 0, {.max_cost_usd = 1}).committee, 3u);
  EXPECT_EQ(LargestWithin(unknown, 0, {.max_total_tokens = 1000}).committee, 0u);
}

}  // namespace
}  // namespace decentd
