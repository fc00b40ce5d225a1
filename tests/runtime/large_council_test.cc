// What a node of a large council delays, and what it must not delay (SPEC.md, sections 6 and 10).
#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

#include "node/runtime/gossip/reachability.h"
#include "node/runtime/gossip/round_exchange.h"
#include "storage/mem_store.h"
#include "tests/core/signed.h"

namespace decentd::testing {
namespace {

class CouncilOf16 : public ::testing::Test {
 protected:
  static constexpr int64_t kStart = 1'000'000, kLongMs = 1'000, kWaveMs = 64;

  const SignedCluster signed_{16};
  const MemStore store_;
  Archive archive_ = *Archive::Open(store_);
  Admission admission_{signed_.roster()};
  RoundExchange exchange_{signed_.roster(), archive_, admission_};
  Round round_{signed_.roster(), At(0), signed_.MakeQuery()};
  NodeSet linked_;

  void SetUp() override {
    (void)round_.Start(false);
    EXPECT_LE(round_.MaxHoldMs(), kWaveMs) << "an ENTER starts the deadlines";
    (void)round_.Flush();
    Receive(1);
    exchange_.Add(round_, kStart);
    for (int peer = 1; peer < 16; peer += 2) linked_.Add(At(peer));
  }
  void Receive(int author) {
    (void)round_.Step(event::ProposeReceived{signed_.Answered(author, round_.id())});
  }
  void Hear(const std::vector<Vote>& votes) {
    (void)round_.Step(event::VotesReceived{signed_.Voted(2, round_.id(), 0, votes)});
  }
};

TEST_F(CouncilOf16, EchoesWaitLongOnlyBeforeTheGate) {
  for (int author = 2; author <= signed_.roster().gate(Phase::kAnswer); ++author) {
    EXPECT_GT(round_.MaxHoldMs(), kLongMs);
    Receive(author);
  }
  EXPECT_LE(round_.MaxHoldMs(), kWaveMs);
}

// Faulty authors can send their proposals to some nodes only.
TEST_F(CouncilOf16, EchoesLeaveIfTheGateMayHoldElsewhere) {
  std::vector<Vote> echoes;
  for (int author = 1; author <= signed_.roster().gate(Phase::kAnswer); ++author) {
    echoes.push_back(vote::Echo{{Phase::kAnswer, At(author)}, Sha256("unseen")});
  }
  Hear(echoes);
  EXPECT_LE(round_.MaxHoldMs(), kWaveMs);
}

TEST_F(CouncilOf16, EchoesLeaveAfterTheSoftDeadline) {
  (void)round_.Step(event::TimerFired{{TimerType::kSoftDeadline, {Phase::kAnswer, At(0)}, 0}});
  EXPECT_LT(round_.MaxHoldMs(), kWaveMs);
}

TEST_F(CouncilOf16, EchoesLeaveIfAnotherNodeStopsWaiting) {
  Hear({vote::Est{{Phase::kAnswer, At(5)}, 1, false}});
  EXPECT_LT(round_.MaxHoldMs(), kWaveMs);
}

TEST_F(CouncilOf16, EachLinkedPeerGetsOneHaveInEachCycle) {
  EXPECT_TRUE(exchange_.TakeDue(At(0), {}, kStart).empty());
  for (int cycle = 0; cycle < 3; ++cycle) {
    NodeSet reached;
    for (int turn = 0; turn < linked_.Size(); ++turn) {
      const auto due = exchange_.TakeDue(At(0), linked_, *exchange_.NextDueMs());
      ASSERT_EQ(due.size(), 1U);
      reached.Add(due[0].peer.value());
    }
    EXPECT_EQ(reached, linked_);
  }
}

TEST_F(CouncilOf16, EndlessMessagesPostponeComparisonsButDoNotStopThem) {
  std::vector<int64_t> times;
  for (int64_t ms = 0; ms < 12'000; ms += 100) {
    exchange_.OnChange(round_.id(), kStart + ms);
    if (!exchange_.TakeDue(At(0), linked_, kStart + ms).empty()) times.push_back(ms);
  }
  EXPECT_EQ(times, (std::vector<int64_t>{3'000, 7'000, 11'000}));
}

TEST(LongRound, FourTimesAsLongWavesHaveAQuarterOfTheComparisons) {
  const auto comparisons = [](int nodes, bool changes) {
    const SignedCluster cluster(nodes);
    const MemStore store;
    const Archive archive = *Archive::Open(store);
    const Admission admission(cluster.roster());
    RoundExchange exchange(cluster.roster(), archive, admission);
    const Round round(cluster.roster(), At(0), cluster.MakeQuery());
    NodeSet linked;
    linked.Add(At(1));
    exchange.Add(round, 0);
    size_t count = 0;
    for (int64_t ms = 0; ms < 64'000; ms += 100) {
      if (changes) exchange.OnChange(round.id(), ms);
      count += exchange.TakeDue(At(0), linked, ms).size();
    }
    return count;
  };
  for (const bool changes : {false, true}) {
    EXPECT_EQ(comparisons(32, changes), 4 * comparisons(64, changes));
    EXPECT_EQ(comparisons(128, changes), changes ? 4U : 16U);
  }
}

TEST_F(CouncilOf16, VotesAreRequestedInsteadOfMostCertificates) {
  peer::v1::HaveBatch batch;
  peer::v1::Have& have = *batch.add_open();
  have.set_round_id(std::string(round_.id().digest.View()));
  for (uint32_t author = 0; author < 16; ++author) {
    peer::v1::SlotHeld& slot = *have.add_slots();
    slot.set_author(author);
    slot.set_certified(std::string(Digest::kSize, 'd'));
  }
  const auto requested = [&] {
    RoundExchange::Frames replies;
    EXPECT_TRUE(exchange_.Answer(At(1), batch, kStart, &replies));
    return std::ranges::count_if(replies.at(0)->want().slots(), &peer::v1::SlotWanted::certificate);
  };
  EXPECT_EQ(requested(), 16);
  for (const int held : {0, 1}) have.add_votes_held(held);
  EXPECT_EQ(requested(), 2);
}

TEST_F(CouncilOf16, LinksThatComeUpTogetherShareAHeartbeat) {
  Reachability reach(signed_.roster(), At(0), kStart);
  std::vector<int> times;
  for (int ms = 0; ms < 5'000; ++ms) {
    const int64_t now_ms = kStart + ms;
    if (ms < 15) reach.OnLinkUp(At(ms + 1), now_ms);
    reach.OnOpenRound(now_ms);
    if (reach.TakeTick(now_ms) && reach.TakeHeartbeat(now_ms)) times.push_back(ms);
  }
  EXPECT_EQ(times, (std::vector{0, 512, 2'512, 4'512}));
}

// The heartbeats of a busy node in two minutes. Its peer must reach it all the time.
int HeartbeatsInCouncil(int nodes, int version) {
  const TestCluster cluster(nodes, 1, [=](auto&, RosterParameters& all) { all.version = version; });
  Reachability sender(cluster.roster(), At(0), 0), peer(cluster.roster(), At(1), 0);
  int count = 0;
  for (int64_t ms = 0; ms < 120'000; ++ms) {
    sender.OnOpenRound(ms);
    if (!sender.TakeTick(ms) || !sender.TakeHeartbeat(ms)) continue;
    EXPECT_TRUE(count == 0 || peer.Reachable(ms + 2'000).Has(At(0))) << nodes;
    peer.OnLinkUp(At(0), ms);  // counts like a heartbeat
    ++count;
  }
  return count;
}

TEST(LongRound, HeartbeatsAreRarerOnlyIfTheRosterExcludesOlderReleases) {
  const int version = RowOf(Feature::kRareHeartbeats).since;
  EXPECT_EQ(HeartbeatsInCouncil(32, version), 40);
  EXPECT_EQ(HeartbeatsInCouncil(47, version), 19);
  EXPECT_EQ(HeartbeatsInCouncil(64, version), 10);
  EXPECT_EQ(HeartbeatsInCouncil(128, version), 10);
  EXPECT_EQ(HeartbeatsInCouncil(64, version - 1), 40);
}

}  // namespace
}  // namespace decentd::testing
