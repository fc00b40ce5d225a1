// The seeds must run what users run, and still cover the rounds that an upgrade finds open.
#include <gtest/gtest.h>

#include <cstdint>
#include <iostream>
#include <set>

#include "node/config/roster_plan.h"
#include "node/core/features.h"
#include "node/core/roster.h"
#include "tests/sim/cluster.h"
#include "tests/sim/plan.h"

namespace decentd::sim {
namespace {

constexpr int kSeeds = 2'000;  // as in a run without options

// Counts of seeds. Each of the first three is a part of the previous one.
struct Shares {
  int newest = 0;
  int main_rule = 0;
  int usual_options = 0;
  std::set<int> versions;
  std::set<Rule> rules_of_newest;
};

bool HasUsualOptions(const Plan& plan) {
  const Cluster cluster(plan);
  const RosterParameters usual = NewRosterParameters();
  return plan.parameters.criteria == usual.criteria &&
         plan.parameters.majority == DefaultMajority(cluster.roster().nodes(), usual);
}

Shares SharesOf(const Changes& changes) {
  Shares shares;
  for (uint64_t seed = 1; seed <= kSeeds; ++seed) {
    const Plan plan = MakePlan(seed, changes);
    const Rule rule = plan.parameters.rule;
    shares.versions.insert(plan.parameters.version);
    if (plan.parameters.version != kNewestRosterVersion) continue;
    ++shares.newest;
    shares.rules_of_newest.insert(rule);
    if (rule != Rule::kMembersFirst && rule != Rule::kGeometricMedian) continue;
    ++shares.main_rule;
    if (HasUsualOptions(plan)) ++shares.usual_options;
  }
  return shares;
}

TEST(Plans, MostSeedsOfEachFocusRunANewCouncil) {
  for (const char* focus :
       {"", "parts", "models", "paths", "choice", "council", "cancel", "money"}) {
    SCOPED_TRACE(focus);
    const Shares shares = SharesOf({.n = {}, .liars = {}, .without = {}, .focus = focus});
    std::cout << "focus '" << focus << "': " << shares.newest << " newest, " << shares.main_rule
              << " with a main rule, " << shares.usual_options << " with the usual options\n";
    EXPECT_GE(shares.newest, kSeeds * 9 / 10);
    EXPECT_GE(shares.main_rule, kSeeds * 7 / 10);
    EXPECT_GT(shares.usual_options, kSeeds / 2);
  }
}

TEST(Plans, TheOtherSeedsHaveEachOlderVersionAndEachRule) {
  const Shares shares = SharesOf({});
  EXPECT_EQ(shares.newest, kSeeds * 9 / 10);
  EXPECT_EQ(std::ssize(shares.versions), kNewestRosterVersion - 1);  // no roster has version 2
  EXPECT_EQ(shares.rules_of_newest.size(), RuleNames().size());
}

}  // namespace
}  // namespace decentd::sim
