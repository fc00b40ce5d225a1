// The only member of a round must not call its model before the sponsor's request of a draft.
#include <algorithm>

#include "tests/runtime/lone_replica.h"

namespace decentd::testing {
namespace {

class RelayedQuery : public LoneReplica {
 protected:
  static constexpr int kSponsor = 1, kRelay = 2;

  // A query for the first members, with its Sponsor, as a peer sends them.
  std::vector<Input> SentBy(int peer, int members = 1) const {
    Query query = *query_;
    for (int i = 0; i < members; ++i) query.members.push_back(signed_.roster().node(At(i)).name);
    const auto verified = std::get<Verified<Query>>(std::get<AnyVerified>(signed_.verifier.Verify(
        SignQuery(signed_.cluster.client(), signed_.roster().cluster_id(), query))));
    return {From(peer, verified),
            From(peer, signed_.Say(kSponsor, Sponsor{RoundId{verified.body_digest()}}))};
  }
  bool AnswersAfter(int64_t ms, std::vector<Input> inputs = {}) {
    now_ms_ += ms;
    const Output output = replica_->Process(std::move(inputs), Time());
    Keep(output);
    return std::ranges::any_of(output.model_calls, [](const ModelCall& call) {
      return std::holds_alternative<action::StartAnswer>(call);
    });
  }
  void LinkSponsor() { Step({input::LinkUp{At(kSponsor)}}); }
};

TEST_F(RelayedQuery, WaitsForTheSponsorsOwnCopy) {
  LinkSponsor();
  EXPECT_FALSE(AnswersAfter(0, SentBy(kRelay)));
  EXPECT_FALSE(AnswersAfter(1, SentBy(3)));
  EXPECT_TRUE(AnswersAfter(1, SentBy(kSponsor)));
}

TEST_F(RelayedQuery, ASilentSponsorCostsAtMostASecond) {
  LinkSponsor();
  EXPECT_FALSE(AnswersAfter(0, SentBy(kRelay)));
  EXPECT_TRUE(AnswersAfter(1'000));
  EXPECT_FALSE(AnswersAfter(1, SentBy(kSponsor)));
}

TEST_F(RelayedQuery, TheSponsorsCopyStartsAtOnce) {
  LinkSponsor();
  EXPECT_TRUE(AnswersAfter(0, SentBy(kSponsor)));
}

TEST_F(RelayedQuery, ASponsorWithoutALinkIsNotAwaited) {
  EXPECT_TRUE(AnswersAfter(0, SentBy(kRelay)));
}

TEST_F(RelayedQuery, AMemberWithRivalsDoesNotWait) {
  LinkSponsor();
  EXPECT_TRUE(AnswersAfter(0, SentBy(kRelay, 2)));
}

}  // namespace
}  // namespace decentd::testing
