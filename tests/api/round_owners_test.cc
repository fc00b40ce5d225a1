#include "node/api/ask/round_owners.h"
#include "crypto/keyfile.h"

#include <gtest/gtest.h>

#include "node/base/text/text.h"
#include "node/questions/asking/asker_signature.h"
#include "storage/mem_store.h"
#include "tests/api/fake_council.h"

namespace decentd {
namespace {

struct RoundOwnersTest : ::testing::Test {
  MemStore store;
  FakeCouncil council;
  RoundOwners owners{store, council};
  const PublicKey dana{Sha256("dana").bytes}, erin{Sha256("erin").bytes};
  const RoundId round{Sha256("round")};
};

TEST_F(RoundOwnersTest, TheFirstClaimCountsBeforeTheCouncilKnowsTheRound) {
  EXPECT_TRUE(owners.Claim(dana, round, 2, 1).ok());
  EXPECT_TRUE(absl::IsPermissionDenied(owners.Claim(erin, round, 2, 1)));
  EXPECT_TRUE(owners.Claim(dana, round, 2, 3).ok());
  EXPECT_TRUE(owners.Owns(dana, round));
  EXPECT_FALSE(owners.Owns(erin, round));
}

TEST_F(RoundOwnersTest, AnAskersSignatureFitsOnlyItsRoundAndItsKeys) {
  const auto asker = NewEd25519Signer(), other = NewEd25519Signer();
  const Digest key{dana.bytes};
  const std::string value = SignAsAsker(*asker, round, key);
  EXPECT_TRUE(IsAskerSignature(value, asker->public_key(), round, key));
  EXPECT_FALSE(IsAskerSignature(value, other->public_key(), round, key));
  EXPECT_FALSE(IsAskerSignature(value, asker->public_key(), {Sha256("another")}, key));
  EXPECT_FALSE(IsAskerSignature(value, asker->public_key(), round, {erin.bytes}));
  for (size_t i = 0; i < value.size(); ++i) {
    std::string changed = value;
    changed[i] = value[i] == '0' ? '1' : '0';
    EXPECT_FALSE(IsAskerSignature(changed, asker->public_key(), round, key));
    EXPECT_FALSE(IsAskerSignature(value.substr(0, i), asker->public_key(), round, key));
  }
}

TEST_F(RoundOwnersTest, OnlyEntriesWithoutAPossibleRoundAreDeleted) {
  constexpr int kClaims = 2'000, kKeptEvery = 20;
  ASSERT_TRUE(owners.Claim(dana, round, kClaims, 0).ok());  // can still arrive
  std::set<RoundId> kept = {round};
  for (int now = 0; now < kClaims; ++now) {
    const RoundId next{Sha256(Concat(now))};
    const bool stays = now % kKeptEvery == 0;
    ASSERT_TRUE(owners.Claim(stays ? dana : erin, next, now + 1, now).ok());
    if (!stays) continue;
    council.AddRound(next);
    kept.insert(next);
  }
  EXPECT_EQ(owners.RoundsOf(dana).value(), kept);
  EXPECT_LT(owners.RoundsOf(erin).value().size(), kept.size());
}

}  // namespace
}  // namespace decentd
