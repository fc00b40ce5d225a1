// The gate before a replica's model calls.
#include "node/spending/spending.h"
#include "tests/runtime/lone_replica.h"

namespace decentd::testing {
namespace {

class FundingTest : public LoneReplica {
 protected:
  FundingTest() { options_.spending = &spending_; }
  ~FundingTest() override { replica_ = nullptr; }

  std::string Name(int node) const { return signed_.roster().node(At(node)).name; }
  void Exhaust(int node) {
    const auto spend = [&](spending::Rows& rows) {
      RowOf(rows, "self", {"an earlier key", Name(node)}).reported.tokens = 10'000;
    };
    ASSERT_TRUE(ledger_.Update({}, spend).ok());
    spending_.Flush();
  }
  // The sponsor of the answer that this batch starts, "abstains", or "waits".
  std::string After(int64_t ms, std::vector<Input> inputs = {}) {
    now_ms_ += ms;
    const Output output = replica_->Process(std::move(inputs), Time());
    Keep(output);
    for (const ModelCall& call : output.model_calls) {
      if (const auto* start = std::get_if<action::StartAnswer>(&call))
        return start->request.schedule.sponsor;
    }
    for (const Statement& statement : said_) {
      const auto* propose = std::get_if<Propose>(&statement);
      if (propose == nullptr) continue;
      EXPECT_EQ(std::get<Abstain>(propose->payload).reason, AbstainReason::kOverBudget);
      return "abstains";
    }
    return "waits";
  }
  Input SponsorOf(int node) const { return From(node, signed_.Say(node, Sponsor{id_})); }
  std::vector<Input> WithoutSponsor() const {
    const Vote enter = vote::Enter{Phase::kAnswer};
    return {From(1, query_), Votes1(1, 0, {enter}), Votes1(2, 0, {enter})};
  }

  spending::MemoryLedger ledger_;
  spending::Spending spending_{
      ledger_,
      {.node = "self", .limits = {.total = {.tokens = 40'000}}, .now_unix_ms = [] { return 0; }}};
};

TEST_F(FundingTest, AnExhaustedSponsorCannotSilenceTheQuestionOfAnother) {
  Exhaust(1);
  EXPECT_EQ(After(0, {From(1, query_), SponsorOf(1)}), "waits");
  EXPECT_EQ(After(100, {SponsorOf(2)}), Name(2));
  spending_.SetLimits({});
  Start();
  EXPECT_EQ(replica_->OpenSummary(id_, Time())->sponsor, Name(2)) << "the choice is stored";
}

TEST_F(FundingTest, ANodeSponsorsItsClientsQuestionAlsoAfterJoining) {
  Exhaust(1);
  EXPECT_EQ(After(0, {From(1, query_), SponsorOf(1)}), "waits");
  EXPECT_EQ(After(100, {input::Submit{query_, 1}, input::Submit{query_, 2}}), Name(0));
  Start();
  Step({From(2, signed_.Say(0, Sponsor{id_}))});
  const Abstain late{AbstainReason::kOverBudget, ""};
  EXPECT_EQ(After(0, {input::ModelFinished{id_, Phase::kAnswer, late}}), "abstains")
      << "the node knows its own Sponsor, so it has neither halted nor fallen silent";
}

TEST_F(FundingTest, FurtherExhaustedSponsorsDoNotExtendTheWait) {
  Exhaust(1);
  Exhaust(2);
  EXPECT_EQ(After(0, {From(1, query_), SponsorOf(1)}), "waits");
  EXPECT_EQ(After(100, {SponsorOf(2)}), "waits");
  EXPECT_EQ(After(900), "abstains");
}

TEST_F(FundingTest, BeyondTheTotalTheNodeAbstainsImmediately) {
  spending_.SetLimits({.total = {.tokens = 1}});
  EXPECT_EQ(After(0, {From(1, query_), SponsorOf(1)}), "abstains");
}

TEST_F(FundingTest, ARoundWithoutASponsorFirstWaitsForOne) {
  EXPECT_EQ(After(0, WithoutSponsor()), "waits");
  EXPECT_EQ(After(1'000), "");
}

TEST_F(FundingTest, AClosingRosterHasNoAllowanceForARoundWithoutASponsor) {
  spending_.SetLimits({});
  Step({input::Switched{}});
  EXPECT_EQ(After(0, WithoutSponsor()), "waits");
  EXPECT_EQ(After(1'000), "abstains");
}

TEST_F(FundingTest, ARemovedSponsorIsNotCharged) {
  spending_.SetLimits({});
  NodeSet removed;
  removed.Add(At(1));
  Step({input::Switched{removed}});
  EXPECT_EQ(After(0, {From(1, query_), SponsorOf(1)}), "waits");
  EXPECT_EQ(After(100, {SponsorOf(2)}), Name(2));
}

}  // namespace
}  // namespace decentd::testing
