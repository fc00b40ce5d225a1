// Own rounds that no peer has joined (SPEC.md, sections 3 and 12).
#include "tests/runtime/lone_replica.h"

namespace decentd::testing {
namespace {

class StalledRounds : public LoneReplica {
 protected:
  int FillBudget() {
    int accepted = 0;
    while (Submit(++number_).ok()) ++accepted;
    return accepted;
  }
  void Pass(int64_t ms) {
    now_ms_ += ms;
    Step({});
  }
  bool LacksQuorum() const {
    NodeStatus status;
    replica_->FillStatus(Time(), &status);
    return !status.no_quorum.empty();
  }

  static constexpr int64_t kLifetimeMs = 600'000;
  int number_ = 0;
};

TEST_F(StalledRounds, UnsentOnesAreAbandonedAtTheirExpiryAlsoAfterARestart) {
  ASSERT_EQ(FillBudget(), 64);
  Pass(kLifetimeMs - 1);
  EXPECT_EQ(replica_->open_rounds(), 64u);
  ++now_ms_;
  Start();
  Step({input::LinkUp{At(1)}});
  EXPECT_EQ(replica_->open_rounds(), 0u);
}

TEST_F(StalledRounds, SentOnesStayOpenWithinAnAllowanceOfTheirOwn) {
  for (int times = 0; times < 3; ++times) {
    EXPECT_EQ(FillBudget(), 64);
    Step({input::LinkUp{At(1)}});
    Start();
    Pass(kLifetimeMs);
  }
  EXPECT_EQ(replica_->open_rounds(), 128u + 64);
  EXPECT_EQ(FillBudget(), 0);
}

TEST_F(StalledRounds, ACancelledOneFreesItsPlace) {
  ASSERT_TRUE(Submit(0).ok());
  FillBudget();
  const Cancellation cancellation =
      SignCancellation(signed_.cluster.client(), signed_.roster().cluster_id(), id_);
  Step({input::Cancel{id_, cancellation.signature, 1}});
  Pass(1'000);
  EXPECT_EQ(FillBudget(), 1);
}

TEST_F(StalledRounds, AQuorumIsMissedOnlyAfterTheLinksHadTheirTime) {
  ASSERT_TRUE(Submit(0).ok());
  EXPECT_FALSE(LacksQuorum());
  Pass(15'000);
  EXPECT_TRUE(LacksQuorum());
  EXPECT_EQ(replica_->OpenSummary(id_, Time())->obstacle.code, "");
  Pass(3'000);
  EXPECT_EQ(replica_->OpenSummary(id_, Time())->obstacle.code, kNoQuorum);
  Step({input::LinkUp{At(1)}});
  EXPECT_FALSE(LacksQuorum());
  Step({input::LinkUp{At(2)}});
  Step({input::LinkDown{At(2)}});
  EXPECT_TRUE(LacksQuorum());
}

// The nodes 1 to 3 answer, and the seven others judge.
class StalledWorkers : public LoneReplica {
 protected:
  StalledWorkers() : LoneReplica(10, SeparateRoles) {}

  static void SeparateRoles(std::vector<RosterNode>& nodes, RosterParameters& parameters) {
    parameters.majority = true;
    for (size_t i = 0; i < nodes.size(); ++i) {
      nodes[i].worker = i >= 1 && i <= 3;
      nodes[i].evaluator = !nodes[i].worker;
    }
  }
};

TEST_F(StalledWorkers, TwoOfThreeShowThatTheConversationIsTooLong) {
  ASSERT_TRUE(Submit(0).ok());
  const Abstain too_long{AbstainReason::kModelFailed, std::string(kConversationTooLong)};
  std::vector<Vote> echoes;
  for (const int worker : {1, 2}) {
    const auto propose = signed_.Say(worker, Propose{id_, Phase::kAnswer, too_long});
    Step({From(worker, propose)});
    echoes.emplace_back(vote::Echo{{Phase::kAnswer, At(worker)}, propose.body_digest()});
  }
  for (const int peer : {1, 2, 4, 5, 6, 7, 8, 9}) {
    Step({input::LinkUp{At(peer)}, Votes1(peer, 0, echoes)});
  }
  for (const int64_t ms : {15'000, 3'000}) {
    now_ms_ += ms;
    Step({});
  }
  const auto summary = replica_->OpenSummary(id_, Time());
  EXPECT_EQ(summary ? summary->obstacle.code : "", "context_length_exceeded");
}

}  // namespace
}  // namespace decentd::testing
