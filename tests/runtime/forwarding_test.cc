// Forwarding to members without a direct link, and the paths in the status (SPEC.md, section
// 10).
#include "node/runtime/gossip/forwarding.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <initializer_list>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "node/runtime/gossip/paths.h"
#include "tests/runtime/lone_replica.h"

namespace decentd::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::Pair;

NodeSet SetOf(std::initializer_list<int> nodes) {
  NodeSet set;
  for (const int node : nodes) set.Add(At(node));
  return set;
}

// The view of node 0.
class Topology : public ::testing::Test {
 protected:
  void Peer(int peer, std::initializer_list<int> links) {
    reach_.OnLinkUp(At(peer), kStart);
    reach_.OnReport(At(peer), SetOf(links));
  }
  void Relayed(int node, int by) {
    reach_.OnHeartbeat(At(by), signed_.Say(node, Heartbeat{1, 1}), kStart);
  }
  Paths Found() const { return FindPaths(reach_, At(0), kStart); }

  const SignedCluster signed_{6};  // f is 1
  Reachability reach_{signed_.roster(), At(0), kStart};
  Forwarding forwarding_{signed_.roster(), At(0), reach_};
};

TEST_F(Topology, TwoBetterSourcesReplaceThisNode) {
  Peer(1, {0, 2, 3});  // the author
  Peer(4, {0, 2, 3});
  Peer(2, {0, 1, 4});
  EXPECT_EQ(forwarding_.Dependants(At(1)), SetOf({4}));
  Peer(3, {0, 1, 4});
  EXPECT_EQ(forwarding_.Dependants(At(1)), SetOf({}));
  EXPECT_EQ(forwarding_.Dependants(At(4)), SetOf({1})) << "for this author, node 0 ranks first";
  Peer(4, {0, 2});
  EXPECT_TRUE(forwarding_.Dependants(At(1)).Has(At(4))) << "node 3 only claims its link";
}

TEST_F(Topology, AnAuthorCannotUseTheAllowanceOfAnother) {
  for (const int peer : {1, 2, 3}) Peer(peer, {0});
  EXPECT_EQ(forwarding_.TakeTargets(At(1), At(1), Forwarding::kAtOnceBytes, kStart), SetOf({2, 3}));
  EXPECT_EQ(forwarding_.TakeTargets(At(1), At(2), 1, kStart), SetOf({}));
  EXPECT_EQ(forwarding_.TakeTargets(At(5), At(1), 1, kStart), SetOf({2, 3})) << "on the same link";
  EXPECT_EQ(forwarding_.TakeTargets(At(1), At(1), 1, kStart + 1), SetOf({2, 3}));
}

TEST_F(Topology, TheCentreOfAStarIsAHub) {
  for (const int peer : {1, 2, 3}) Peer(peer, {0});
  EXPECT_EQ(Found().hubs, SetOf({0}));
  Peer(1, {0, 2, 3});
  for (const int peer : {2, 3}) Peer(peer, {0, 1});
  EXPECT_EQ(Found().hubs, SetOf({}));
}

TEST_F(Topology, ALineHasPathsAndHubsAndARingHasNoHub) {
  Peer(1, {0, 2});
  Relayed(2, 1);
  Relayed(3, 1);
  EXPECT_THAT(Found().through, ElementsAre(Pair(At(1), SetOf({})), Pair(At(2), SetOf({1})),
                                           Pair(At(3), SetOf({1}))));
  EXPECT_EQ(Found().hubs, SetOf({1, 2})) << "node 1 reports no link with node 3";
  Peer(5, {0});
  EXPECT_EQ(Found().hubs, SetOf({0, 1, 2}));
  Peer(5, {0, 4});
  Relayed(4, 5);
  EXPECT_EQ(Found().hubs, SetOf({}));
}

TEST_F(Topology, AStoppedMemberHasNoPathAndMakesNoHub) {
  Peer(1, {0, 2});
  Peer(2, {0, 1});
  reach_.OnLinkDown(At(2), kStart);
  EXPECT_THAT(Found().through, ElementsAre(Pair(At(1), SetOf({}))));
  EXPECT_EQ(Found().hubs, SetOf({}));
}

class Relay : public LoneReplica {
 protected:
  void Link(int peer, std::initializer_list<int> links) {
    Step({input::LinkUp{At(peer)}, input::PeerLinks{At(peer), SetOf(links)}});
  }
  // The authors of the messages for single peers, by peer.
  std::map<int, std::vector<int>> Forwarded(std::vector<Input> inputs) {
    std::map<int, std::vector<int>> authors;
    wants_ = 0;
    for (const Action& action : replica_->Process(std::move(inputs), Time()).actions) {
      const auto* send = std::get_if<action::Send>(&action);
      if (send == nullptr || !send->peer) continue;
      wants_ += send->frame->has_want();
      for (const auto& envelope : send->frame->envelopes().envelopes()) {
        authors[send->peer->value].push_back(static_cast<int>(envelope.author()));
      }
    }
    return authors;
  }
  // The kinds of the round's messages for all peers, in their order.
  std::vector<Kind> SentToAll(std::vector<Input> inputs) {
    std::vector<Kind> kinds;
    for (const Action& action : replica_->Process(std::move(inputs), Time()).actions) {
      const auto* send = std::get_if<action::Send>(&action);
      if (send == nullptr || send->peer) continue;
      for (const auto& envelope : send->frame->envelopes().envelopes()) {
        kinds.push_back(static_cast<Kind>(envelope.kind()));
      }
    }
    std::erase(kinds, Kind::kHeartbeat);
    return kinds;
  }
  int wants_ = 0;
};

TEST_F(Relay, TheQueryLeavesWithTheFirstStatementIfEachPeerHasALinkToItsSponsor) {
  for (const int peer : {1, 2, 3}) Link(peer, {0, 1, 2, 3});
  EXPECT_THAT(SentToAll({From(1, query_), From(1, signed_.Say(1, Sponsor{id_}))}), IsEmpty());
  now_ms_ += 100;
  EXPECT_THAT(SentToAll({}), ElementsAre(Kind::kQuery, Kind::kSponsor, Kind::kVotes));
}

TEST_F(Relay, AnEchoWaitsLongerOnlyInAFullMesh) {
  const auto says_echo_soon = [&](int number) {
    const RoundId id = Sponsored(number, 1);
    Step({From(1, signed_.Answered(1, id))});
    now_ms_ += 5;
    Step({});
    return Said<vote::Echo>([](const vote::Echo&) { return true; }) > 0;
  };
  Link(1, {0, 2, 3});
  Link(2, {0, 1, 3});
  EXPECT_TRUE(says_echo_soon(1)) << "this node lacks a link";
  Link(3, {0, 1});
  EXPECT_TRUE(says_echo_soon(2)) << "a peer lacks a link";
  Link(3, {0, 1, 2});
  EXPECT_FALSE(says_echo_soon(3));
}

TEST_F(Relay, TheQueryLeavesImmediatelyIfAPeerDependsOnIt) {
  for (const int peer : {1, 2, 3}) Link(peer, {0});
  EXPECT_THAT(SentToAll({From(1, query_), From(1, signed_.Say(1, Sponsor{id_}))}),
              ElementsAre(Kind::kQuery, Kind::kSponsor));
}

TEST_F(Relay, AFullMeshForwardsNoMessage) {
  Link(1, {0, 2, 3});
  Link(2, {0, 1, 3});
  Link(3, {0, 1, 2});
  Join();
  EXPECT_THAT(Forwarded({From(1, signed_.Answered(1, id_)), From(2, signed_.Answered(3, id_))}),
              IsEmpty());
}

TEST_F(Relay, AMessageLeavesOnceAndOnlyAfterItsRoundIsJoined) {
  for (const int peer : {1, 2, 3}) Link(peer, {0});
  const Input answer = From(1, signed_.Answered(1, id_));
  EXPECT_THAT(Forwarded({answer}), IsEmpty());
  EXPECT_THAT(Forwarded({From(1, query_), From(1, signed_.Say(1, Sponsor{id_}))}),
              ElementsAre(Pair(2, ElementsAre(1)), Pair(3, ElementsAre(1))));
  EXPECT_THAT(Forwarded({answer}), IsEmpty());
  EXPECT_THAT(Forwarded({From(3, signed_.Answered(2, id_))}), ElementsAre(Pair(1, ElementsAre(2))));
}

TEST_F(Relay, TheLimitOfVotesHoldsForAnAuthorWithoutALink) {
  for (const int peer : {1, 2}) Link(peer, {0});
  Join();
  const std::vector<Vote> votes(90, vote::Est{{Phase::kAnswer, At(1)}, 1, true});
  std::vector<Input> flood;
  for (uint64_t seq = 0; seq < 120; ++seq)
    flood.push_back(From(1, signed_.Voted(3, id_, seq, votes)));
  const size_t each = signed_.Voted(3, id_, 1, votes).envelope()->body.size();
  const size_t forwarded = Forwarded(std::move(flood))[2].size();
  EXPECT_GT(forwarded, 0U);
  EXPECT_LE(forwarded * each, limits::MaxVotesBytesPerRound(4));
  EXPECT_FALSE(replica_->faults().contains(At(1))) << "the relay is not blamed";
}

TEST_F(Relay, VotesThatOvertakeAQueryDoNotRequestItAgain) {
  Forwarded({input::Receiving{At(1)}, From(2, signed_.Answered(2, id_)),
             From(1, signed_.Answered(1, id_))});
  EXPECT_EQ(wants_, 0);
  Forwarded({From(3, signed_.Answered(3, id_))});
  EXPECT_EQ(wants_, 1);
}

}  // namespace
}  // namespace decentd::testing
