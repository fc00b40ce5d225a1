// Reachable and unlinked nodes (SPEC.md, section 6).
#include "node/runtime/gossip/reachability.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <vector>

#include "tests/core/signed.h"

namespace decentd::testing {
namespace {

using ::testing::IsEmpty;
using ::testing::SizeIs;

class ReachabilityTest : public ::testing::Test {
 protected:
  const SignedCluster signed_{4};
  static constexpr int64_t kStart = 1'000'000;
  Reachability reach_{signed_.roster(), At(0), kStart};
  const int64_t absent_after_ = signed_.roster().parameters().absent_after_ms;

  bool Beat(int node, uint64_t boot, uint64_t counter, int64_t now) {
    return reach_.OnHeartbeat(At(2), signed_.Say(node, Heartbeat{boot, counter}), now);
  }
};

TEST_F(ReachabilityTest, ANodeAloneReachesItself) {
  EXPECT_EQ(reach_.Reachable(kStart).Size(), 1);
  EXPECT_FALSE(reach_.HasQuorum(kStart));
}

TEST_F(ReachabilityTest, HeartbeatsThatOthersRelayMakeAQuorumForAWindow) {
  EXPECT_TRUE(Beat(1, 1, 1, kStart));
  EXPECT_TRUE(Beat(2, 1, 1, kStart + 100));
  EXPECT_TRUE(reach_.HasQuorum(kStart + 100));
  EXPECT_TRUE(reach_.HasQuorum(kStart + Reachability::kWindowMs));
  EXPECT_FALSE(reach_.HasQuorum(kStart + Reachability::kWindowMs + 1));
  EXPECT_EQ(reach_.NextChangeMs(kStart + absent_after_), kStart + Reachability::kWindowMs + 1);
}

TEST_F(ReachabilityTest, AnOldOrEqualHeartbeatSaysNothing) {
  EXPECT_TRUE(Beat(1, 2, 5, kStart));
  EXPECT_FALSE(Beat(1, 2, 5, kStart + 4'000));
  EXPECT_FALSE(Beat(1, 2, 4, kStart + 4'000));
  EXPECT_FALSE(Beat(1, 1, 99, kStart + 4'000)) << "of an earlier start";
  EXPECT_FALSE(reach_.Reachable(kStart + 6'000).Has(At(1)));
  EXPECT_TRUE(Beat(1, 3, 1, kStart + 6'000)) << "of a later start";
  EXPECT_TRUE(reach_.Reachable(kStart + 6'000).Has(At(1)));
}

TEST_F(ReachabilityTest, OnesOwnHeartbeatIsNoNews) {
  EXPECT_FALSE(Beat(0, 1, 1, kStart));
  EXPECT_THAT(reach_.TakeRelays(), IsEmpty());
}

TEST_F(ReachabilityTest, TheNewestHeartbeatOfEachIsRelayedOnceToPeersWithoutItsLink) {
  for (int peer : {1, 2, 3}) reach_.OnLinkUp(At(peer), kStart);
  NodeSet links;
  links.Add(At(0));
  links.Add(At(1));
  reach_.OnReport(At(3), links);
  Beat(1, 1, 1, kStart);
  Beat(1, 1, 2, kStart);
  Beat(2, 1, 1, kStart);
  auto relays = reach_.TakeRelays();
  EXPECT_THAT(relays[At(1)], SizeIs(1)) << "of node 2";
  EXPECT_THAT(relays[At(2)], SizeIs(1)) << "of node 1";
  EXPECT_THAT(relays[At(3)], SizeIs(1)) << "it has a link with node 1";
  EXPECT_THAT(reach_.TakeRelays(), IsEmpty());
}

TEST_F(ReachabilityTest, ATickIsDueEverySecondAndForANewLink) {
  EXPECT_TRUE(reach_.TakeTick(kStart));
  EXPECT_FALSE(reach_.TakeTick(kStart));
  EXPECT_EQ(reach_.next_tick_ms(), kStart + Reachability::kHeartbeatMs);
  reach_.OnLinkUp(At(1), kStart + 10);
  EXPECT_TRUE(reach_.TakeTick(kStart + 10));
  EXPECT_FALSE(reach_.TakeTick(kStart + Reachability::kHeartbeatMs));
}

TEST_F(ReachabilityTest, AnIdleNodeOmitsHeartbeatsUnlessItsLinksChange) {
  std::vector<int> seconds;
  for (int second = 0; second < 26; ++second) {
    const int64_t now = kStart + 1'000 * second;
    if (second == 4) reach_.OnLinkUp(At(1), now);
    if (second == 8) reach_.OnLinkDown(At(1), now);
    if (second == 12) reach_.OnOpenRound(now);
    if (reach_.TakeHeartbeat(now)) seconds.push_back(second);
  }
  EXPECT_EQ(seconds, (std::vector{0, 3, 4, 7, 8, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 24}));
}

TEST_F(ReachabilityTest, OnlyAHeartbeatAfterTheEndOfItsLinkKeepsANodePresent) {
  reach_.OnLinkUp(At(1), kStart);
  Beat(1, 1, 1, kStart);
  reach_.OnLinkDown(At(1), kStart);
  const int64_t later = kStart + absent_after_;
  Beat(1, 1, 1, later);
  EXPECT_TRUE(reach_.Unlinked(later).Has(At(1))) << "a repeated heartbeat";
  Beat(1, 1, 2, later);
  EXPECT_FALSE(reach_.Unlinked(later + Reachability::kWindowMs).Has(At(1)));
  EXPECT_TRUE(reach_.Unlinked(later + Reachability::kWindowMs + 1).Has(At(1)));
}

TEST_F(ReachabilityTest, UnlinkedIsWhoHasHadNoLinkForAbsentAfter) {
  reach_.OnLinkUp(At(1), kStart);
  reach_.OnLinkUp(At(2), kStart);
  EXPECT_TRUE(reach_.Unlinked(kStart + absent_after_ - 1).Empty()) << "the link may still come up";
  NodeSet three;
  three.Add(At(3));
  EXPECT_EQ(reach_.Unlinked(kStart + absent_after_), three);
  const int64_t down = kStart + 10'000;
  reach_.OnLinkDown(At(1), down);
  EXPECT_EQ(reach_.Unlinked(down + absent_after_ - 1), three);
  EXPECT_EQ(reach_.NextChangeMs(down), down + absent_after_);
  EXPECT_TRUE(reach_.Unlinked(down + absent_after_).Has(At(1)));
  reach_.OnLinkUp(At(1), down + absent_after_ + 1);
  EXPECT_EQ(reach_.Unlinked(down + absent_after_ + 1), three);
}

TEST_F(ReachabilityTest, ALinkAloneIsNoSignOfLifeBeyondTheWindow) {
  reach_.OnLinkUp(At(1), kStart);
  EXPECT_TRUE(reach_.Reachable(kStart).Has(At(1)));
  EXPECT_FALSE(reach_.Reachable(kStart + Reachability::kWindowMs + 1).Has(At(1)));
}

}  // namespace
}  // namespace decentd::testing
