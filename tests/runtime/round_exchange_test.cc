// When a node announces its open rounds, and what it replies to the Have of a peer (SPEC.md,
// section 10).
#include "node/runtime/gossip/round_exchange.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "storage/mem_store.h"
#include "tests/core/signed.h"

namespace decentd::testing {
namespace {

using ::testing::IsEmpty;
using ::testing::SizeIs;

class RoundExchangeTest : public ::testing::Test {
 protected:
  static constexpr int64_t kStart = 1'000'000;

  const SignedCluster signed_{4};
  const MemStore store_;
  Archive archive_ = *Archive::Open(store_);
  Admission admission_{signed_.roster()};
  RoundExchange exchange_{signed_.roster(), archive_, admission_};
  Round round_{signed_.roster(), At(0), signed_.MakeQuery()};

  void SetUp() override {
    (void)round_.Start(false);
    exchange_.Add(round_, kStart);
  }
  RoundExchange::Frames Answer(const peer::v1::Have& have, int64_t now_ms) {
    peer::v1::HaveBatch batch;
    *batch.add_open() = have;
    RoundExchange::Frames replies;
    EXPECT_TRUE(exchange_.Answer(At(1), batch, now_ms, &replies));
    return replies;
  }
  peer::v1::Have Unknown(int number) const {
    peer::v1::Have have;
    const RoundId id{signed_.MakeQuery(number).body_digest()};
    have.set_round_id(std::string(id.digest.View()));
    have.set_query(true);
    return have;
  }
};

TEST_F(RoundExchangeTest, ARoundIsAnnouncedMoreOftenWhileItChanges) {
  EXPECT_THAT(exchange_.TakeDue(At(0), {}, kStart - 1), IsEmpty());
  EXPECT_THAT(exchange_.TakeDue(At(0), {}, kStart), SizeIs(1));
  EXPECT_EQ(exchange_.NextDueMs(), kStart + 1'000);
  EXPECT_THAT(exchange_.TakeDue(At(0), {}, kStart + 1'000), SizeIs(1));
  EXPECT_EQ(exchange_.NextDueMs(), kStart + 4'000) << "it has not changed";
  exchange_.OnChange(round_.id(), kStart + 2'000);
  EXPECT_THAT(exchange_.TakeDue(At(0), {}, kStart + 4'000), SizeIs(1));
  EXPECT_EQ(exchange_.NextDueMs(), kStart + 5'000);
  exchange_.Remove(round_.id());
  EXPECT_EQ(exchange_.NextDueMs(), std::nullopt);
  EXPECT_THAT(exchange_.HaveAll(), IsEmpty());
}

TEST_F(RoundExchangeTest, APeerThatHoldsLessGetsAHaveAtMostEvery200Ms) {
  const peer::v1::Have nothing = exchange::MakeHave(signed_.roster(), round_);
  (void)round_.Step(event::ProposeReceived{signed_.Answered(2, round_.id())});
  const auto replies = Answer(nothing, kStart);
  ASSERT_THAT(replies, SizeIs(1));
  EXPECT_EQ(replies[0]->have().open_size(), 1);
  EXPECT_THAT(Answer(nothing, kStart + 199), IsEmpty());
  EXPECT_THAT(Answer(nothing, kStart + 200), SizeIs(1));
}

TEST_F(RoundExchangeTest, AnUnknownRoundIsRequestedWithTheVotesOfThePeer) {
  const auto replies = Answer(Unknown(1), kStart);
  ASSERT_THAT(replies, SizeIs(1));
  EXPECT_TRUE(replies[0]->want().query());
  ASSERT_EQ(replies[0]->want().votes_size(), 1);
  EXPECT_EQ(replies[0]->want().votes(0).author(), 1u);
}

TEST_F(RoundExchangeTest, ANodeThatHoldsOnlyTheQueryRequestsBothReasonsToJoin) {
  const Verified<Query> query = signed_.MakeQuery(1);
  const RoundId id{query.body_digest()};
  admission_.HoldQuery(At(1), query);
  peer::v1::Have have = Unknown(1);
  have.set_sponsored(true);
  for (const int held : {0, 1, 1, 1}) have.add_votes_held(held);
  const auto wanted = [&] { return Answer(have, kStart).at(0)->want(); };
  EXPECT_TRUE(wanted().query());
  ASSERT_EQ(wanted().votes_size(), 2) << "f + 1 authors";
  EXPECT_EQ(wanted().votes(1).author(), 2u);

  admission_.HoldEvent(At(1), id, At(2), event::SponsorReceived{signed_.Say(2, Sponsor{id})}, 100);
  EXPECT_FALSE(wanted().query());
  ASSERT_EQ(wanted().votes_size(), 2);
  EXPECT_EQ(wanted().votes(1).author(), 3u);
}

TEST_F(RoundExchangeTest, AFinishedRoundIsNamedAndAGivenUpRoundIsIgnored) {
  const auto id = [&](int number) { return *exchange::ToRoundId(Unknown(number).round_id()); };
  WriteBatch writes;
  archive_.AddRecord(id(1), {}, 0, "bundle", &writes);
  archive_.AddTombstone(id(2), 0, &writes);
  const auto replies = Answer(Unknown(1), kStart);
  ASSERT_THAT(replies, SizeIs(1));
  EXPECT_EQ(replies[0]->have().closed_size(), 1);
  EXPECT_THAT(Answer(Unknown(2), kStart), IsEmpty());
}

TEST_F(RoundExchangeTest, ARoundIdThatDoesNotDecodeIsReported) {
  peer::v1::HaveBatch batch;
  batch.add_open()->set_round_id("short");
  RoundExchange::Frames replies;
  EXPECT_FALSE(exchange_.Answer(At(1), batch, kStart, &replies));
}

}  // namespace
}  // namespace decentd::testing
