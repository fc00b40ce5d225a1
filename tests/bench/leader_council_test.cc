// The councils with a leader, and the simulated council, in virtual time.
#include "tools/bench/virtual/leader_council.h"

#include "gtest/gtest.h"
#include "tools/bench/virtual/simulated_council.h"

namespace decentd::bench {
namespace {

// Calls differ by a tenth, and a question has a few messages of at most 10 ms.
constexpr int64_t kCallMs = 3'000, kMinCallMs = 2'700, kMaxCallMs = 3'300, kLinksMs = 200;
constexpr int64_t kTimeoutMs = 30'000;

Members MakeMembers(int n, int faulty, const char* behaviour) {
  return Members({n, faulty, *ParseFaulty(behaviour), kCallMs});
}

int64_t AskLeader(const Members& members, const LeaderOptions& options = {}) {
  return LeaderCouncil(members, options).Ask(1);
}

TEST(LeaderCouncil, ADebateRoundNeedsTwoCalls) {
  const Members members = MakeMembers(4, 0, "silent");
  for (const int rounds : {1, 3}) {
    const int64_t latency = AskLeader(members, {.rotating = true, .debate_rounds = rounds});
    EXPECT_GE(latency, 2 * rounds * kMinCallMs);
    EXPECT_LE(latency, 2 * rounds * kMaxCallMs + rounds * kLinksMs);
  }
}

TEST(LeaderCouncil, EachSilentLeaderCostsATimeout) {
  for (const int faulty : {1, 2, 3}) {
    const int64_t latency = AskLeader(MakeMembers(10, faulty, "silent"));
    EXPECT_GE(latency, faulty * kTimeoutMs + 2 * kMinCallMs);
    EXPECT_LE(latency, faulty * kTimeoutMs + 2 * kMaxCallMs + (faulty + 1) * kLinksMs);
  }
}

TEST(LeaderCouncil, ALateLeaderRemainsUnlessLeadersRotate) {
  const Members members = MakeMembers(4, 1, "late");
  const int64_t fixed = AskLeader(members, {.rotating = false, .debate_rounds = 3});
  const int64_t rotating = AskLeader(members, {.rotating = true, .debate_rounds = 3});
  const int64_t hold_ms = *members.HoldMs(0, 1);
  EXPECT_GE(fixed, 6 * (hold_ms + kMinCallMs));
  EXPECT_LE(rotating, 2 * hold_ms + 6 * kMaxCallMs + 3 * kLinksMs);
}

TEST(LeaderCouncil, DoesNotWaitForSlowMembers) {
  EXPECT_LE(AskLeader(MakeMembers(4, 1, "slow:9")), 2 * kMaxCallMs + kLinksMs);
}

TEST(SimulatedCouncil, ALateMemberDelaysBothPhases) {
  const Members members = MakeMembers(4, 1, "late");
  SimulatedCouncil council(members);
  for (int question = 0; question < 5; ++question) {
    EXPECT_GE(council.Ask(question).latency_ms, 2 * (kMinCallMs + *members.HoldMs(0, question)));
  }
}

TEST(SimulatedCouncil, DecidesWithTheTimesOfItsMembers) {
  const Members members = MakeMembers(4, 0, "silent");
  SimulatedCouncil council(members);
  for (int question = 0; question < 3; ++question) {
    const Decided decided = council.Ask(question);
    EXPECT_GE(decided.latency_ms, members.LimitMs(question));
    EXPECT_LE(decided.latency_ms, 2 * kMaxCallMs + kLinksMs);
    EXPECT_EQ(decided.answers, 4);
  }
}

}  // namespace
}  // namespace decentd::bench
