// One replica joins rounds, gives them up, and exchanges records with its peers.
#include <gmock/gmock.h>

#include "node/runtime/gossip/exchange.h"
#include "tests/runtime/lone_replica.h"

namespace decentd::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::Not;

// Section 3: faulty sponsors must not block the rounds of honest sponsors and of this node's
// clients.
TEST_F(LoneReplica, ANodesOwnLimitIsOfWhatItsClientsAsk) {
  options_.max_own_rounds = 1;
  Start();
  EXPECT_TRUE(IsOpen(Sponsored(1, 1)));
  EXPECT_TRUE(IsOpen(Sponsored(2, 2)));
  EXPECT_TRUE(Submit(3).ok());
  EXPECT_TRUE(absl::IsResourceExhausted(Submit(4)));
  EXPECT_TRUE(IsOpen(Sponsored(5, 3)));
  Start();
  EXPECT_TRUE(absl::IsResourceExhausted(Submit(6))) << "the limit also holds after a restart";
}

class LoneReplicaOfOneRoundEach : public LoneReplica {
 protected:
  LoneReplicaOfOneRoundEach()
      : LoneReplica(4, [](auto&, RosterParameters& p) { p.rounds_per_sponsor = 1; }) {}
};

TEST_F(LoneReplicaOfOneRoundEach, ARoundThatIsGivenUpFreesItsSponsorsBudget) {
  const RoundId first = Sponsored(1, 1);
  ASSERT_TRUE(IsOpen(first));
  EXPECT_FALSE(IsOpen(Sponsored(2, 1)));
  now_ms_ += options_.retention.undecided_ms + 60'000;
  const RoundId next = Sponsored(3, 1);
  EXPECT_FALSE(IsOpen(first));
  EXPECT_TRUE(IsOpen(next));
}

TEST_F(LoneReplica, OnlyAConfirmedTimeGivesUpARound) {
  Join();
  const int64_t right = Time().unix_ms;
  now_ms_ += options_.retention.undecided_ms + 60'000;
  for (const int64_t confirmed : {int64_t{0}, right, INT64_MAX}) {
    now_ms_ += 60'000;
    Keep(replica_->Process({}, {now_ms_, Time().unix_ms, confirmed}));
    EXPECT_EQ(IsOpen(id_), confirmed != INT64_MAX);
  }
}

// f faulty peers may announce a record and never send it.
TEST_F(LoneReplica, ARecordIsAskedOfFPlusOnePeersAtATime) {
  peer::v1::HaveBatch closed;
  closed.add_closed(std::string(id_.digest.View()));
  const auto asked = [&](int peer) {
    Step({input::Have{At(peer), closed}});
    return asked_;
  };
  EXPECT_THAT(asked(3), ElementsAre(At(3)));
  EXPECT_THAT(asked(3), IsEmpty()) << "it was asked before";
  EXPECT_THAT(asked(1), ElementsAre(At(1)));
  EXPECT_THAT(asked(2), IsEmpty()) << "f + 1 peers were asked, and one of them is honest";
  now_ms_ += RecordFetch::kGiveUpMs;
  Step({});
  EXPECT_THAT(asked_, ElementsAre(At(2), At(1))) << "the peer that has not timed out comes first";
}

// Many requests of one peer must not cause many reads.
TEST_F(LoneReplica, OnePartOfARecordIsServedToAPeerInABatch) {
  Archive archive = *Archive::Open(store_);
  store::v1::RoundSummary summary;
  summary.set_round_id(std::string(id_.digest.View()));
  WriteBatch writes;
  archive.AddRecord(id_, summary, 0, std::string(limits::kRecordPartBytes + 10, 'b'), &writes);
  ASSERT_TRUE(store_.WriteSynced(writes).ok());
  Start();
  const auto want = [&](int peer, uint64_t from) {
    return input::Want{At(peer), exchange::WantRecord(id_, from)->want()};
  };
  Step({want(1, 0), want(1, 0), want(2, 0), want(1, limits::kRecordPartBytes)});
  ASSERT_EQ(served_.size(), 2u);
  EXPECT_EQ(served_[0].offset(), limits::kRecordPartBytes) << "the latest";
  EXPECT_EQ(served_[0].part(), std::string(10, 'b'));
  EXPECT_EQ(served_[1].part().size(), limits::kRecordPartBytes);
  Step({want(1, limits::kRecordPartBytes + 10), want(2, ~uint64_t{0})});
  EXPECT_TRUE(served_.empty()) << "beyond its end";
}

// A peer cannot send more than this node requests.
TEST_F(LoneReplica, EachPartOfARecordIsAskedFor) {
  peer::v1::HaveBatch closed;
  closed.add_closed(std::string(id_.digest.View()));
  Step({input::Have{At(3), closed}});
  Step({input::RecordPart{At(3), id_}});
  EXPECT_THAT(asked_, ElementsAre(At(3)));
  Step({});
  EXPECT_THAT(asked_, IsEmpty());
  Step({input::Fault{At(3), FaultKind::kInvalidRecord}, input::Have{At(3), closed}});
  EXPECT_THAT(asked_, IsEmpty()) << "it sent an invalid record";
}

// Section 12: a client must not wait for a round that this node has given up.
TEST_F(LoneReplica, ARoundThatIsGivenUpUndecidedEndsForThoseWhoWatchIt) {
  Join();
  ASSERT_FALSE(events_.empty());
  const uint64_t before = events_.back().seq;
  now_ms_ += Retention{}.undecided_ms - 1'000;
  Step({});
  EXPECT_EQ(events_.back().seq, before) << "not yet a week";
  now_ms_ += 61'000;
  Step({});
  EXPECT_EQ(events_.back().seq, before + 1);
  EXPECT_EQ(events_.back().type, RoundEvent::Type::kGivenUp);
  EXPECT_THAT(events_.back().detail, Not(IsEmpty()));
  EXPECT_THAT(replica_->OpenSummaries(Time()), IsEmpty());
  EXPECT_EQ(*archive::ReadTombstone(store_, id_), Tombstone::kGivenUp);
}

TEST_F(LoneReplica, NoEventFollowsTheLastOne) {
  Join();
  std::vector<Vote> none;
  for (const Phase phase : {Phase::kAnswer, Phase::kSheet}) {
    for (int author = 0; author < 4; ++author) none.push_back(vote::Decided{{phase, At(author)}, false});
  }
  Step({Votes1(1, 1, none), Votes1(2, 1, none), Votes1(3, 1, none)});
  std::vector<Input> batch;
  for (const Statement& statement : said_) {
    const auto* decision = std::get_if<Decision>(&statement);
    if (decision == nullptr) continue;
    for (const int peer : {1, 2}) batch.push_back(From(peer, signed_.Say(peer, *decision)));
  }
  ASSERT_EQ(batch.size(), 2u);
  batch.push_back(From(3, signed_.Answered(3, id_)));
  Step(std::move(batch));
  EXPECT_EQ(events_.back().type, RoundEvent::Type::kCertified);
}

// One frame for all rounds could exceed the maximum size of a frame.
TEST(LoneReplicaOfMany, OpenRoundsAreAnnouncedInFramesOfAboutAMegabyte) {
  constexpr int kNodes = 40, kRounds = 800;
  const SignedCluster cluster(kNodes);
  const MemStore store;
  const Now now{kStart, kUnix};
  Output first;
  auto replica = Replica::Recover(cluster.roster(), {.self = At(0), .retention = {}},
                                  cluster.cluster.signer(0), cluster.verifier, store, now, &first);
  ASSERT_TRUE(replica.ok()) << replica.status();
  const auto from = [&](int node, const auto& value) {
    return input::Message{At(node), cluster.verifier.TrustOwn(cluster.cluster.Sign(node, value))};
  };
  std::vector<Input> inputs;
  for (int i = 0; i < kRounds; ++i) {
    const auto query = cluster.MakeQuery(i, kUnix + 600'000);
    const RoundId id{query.body_digest()};
    inputs.push_back(input::Message{At(1), query});
    inputs.push_back(from(1 + i % (kNodes - 1), Sponsor{id}));
    for (int author = 1; author < kNodes; ++author) {
      inputs.push_back(from(author, Propose{id, Phase::kAnswer, Answer{"42", "m", "stop", {}}}));
    }
  }
  (void)(*replica)->Process(std::move(inputs), now);
  const Output output = (*replica)->Process({input::LinkUp{At(2)}}, now);
  int announced = 0;
  for (const Action& action : output.actions) {
    const auto* send = std::get_if<action::Send>(&action);
    if (send == nullptr || !send->frame->has_have()) continue;
    announced += send->frame->have().open_size();
    EXPECT_LT(send->frame->ByteSizeLong(), (1u << 20) + (64u << 10));
  }
  EXPECT_EQ(announced, kRounds);
}

}  // namespace
}  // namespace decentd::testing
