#include "tools/decentctl/hook/ruling.h"

#include <set>
#include <vector>

#include "gtest/gtest.h"
#include "tests/api/proven_round.h"

namespace decentd::hook::ruling_test {
namespace {

TEST(HookRuling, TheSheetsOfFourJudgesDecide) {
  using enum Ruling::Kind;
  struct Case {
    const char* name;
    Ruling::Kind strict, allowing_missing;
    size_t milli_points;
    std::set<int> objecting{}, absent{}, abstaining{};
    AbstainReason reason = AbstainReason::kModelTimedOut;
  };
  const std::vector<Case> cases = {
      {"all accept", kPass, kPass, 10'000},
      {"all object", kDeny, kDeny, 9'999},
      {"one objects", kAsk, kAsk, 15'000, {1}},
      {"half object", kAsk, kAsk, 15'000, {1, 2}},
      {"most object", kDeny, kDeny, 15'000, {1, 2, 3}},
      {"one is absent", kAsk, kPass, 15'000, {}, {3}},
      {"one is late", kAsk, kPass, 15'000, {}, {}, {3}},
      {"the call confuses one", kAsk, kAsk, 15'000, {}, {}, {3}, AbstainReason::kReplyUnusable},
      {"the round fails", kAsk, kAsk, 15'000, {}, {}, {1, 2, 3}},
  };
  const testing::TestCluster cluster(4);
  for (const Case& one : cases) {
    testing::BundleOptions round;
    round.equal_scores = true;
    round.lowest_score = one.milli_points;
    for (const int judge : one.objecting) round.declining[judge] = 0;
    round.silent_evaluators = one.absent;
    round.abstaining_evaluators = one.abstaining;
    round.abstaining_for = one.reason;
    CheckedBundle proof = ProvenRound(cluster, round);
    EXPECT_EQ(RulingOf(proof, false).kind, one.strict) << one.name;
    EXPECT_EQ(RulingOf(proof, true).kind, one.allowing_missing) << one.name;
    proof.authenticated = false;
    EXPECT_NE(RulingOf(proof, true).kind, kPass) << one.name;
  }
}

}  // namespace
}  // namespace decentd::hook::ruling_test
