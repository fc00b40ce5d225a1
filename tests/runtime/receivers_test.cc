#include "node/runtime/database/receivers.h"

#include <gtest/gtest.h>

#include <random>

#include "node/core/limits.h"
#include "node/core/nonce_marks.h"
#include "storage/mem_store.h"

namespace decentd {
namespace {

class ChangedServer : public ::testing::Test {
 protected:
  static constexpr int64_t kHour = 3'600'000, kChange = 1'000 * kHour;

  void SetUp() override {
    Restart({{"local", "judge"}}, kChange - kHour);
    Restart({{"hosted", "judge"}}, kChange);
  }

  void Restart(const Receivers::Options& options, int64_t now, int64_t longest_lifetime = kHour) {
    WriteBatch writes;
    receivers_ = {};
    ASSERT_TRUE(receivers_.Open(store_, options, longest_lifetime, now, writes).ok());
    ASSERT_TRUE(store_.WriteSynced(writes).ok());
  }

  static Query SignedAt(int64_t time, int64_t lifetime = 60'000) {
    Query query;
    query.nonce.assign(limits::kNonceBytes, 'n');
    query.expiry_unix_ms = time + lifetime;
    MarkLifetime(query, lifetime);
    return query;
  }

  bool Answers(const Query& query, int64_t now = kChange + kHour) {
    store::v1::JournalRecord first;
    receivers_.Record(RoundId{}, query, now, first);
    EXPECT_TRUE(receivers_.AllowedBy(first).judge);
    return receivers_.AllowedBy(first).answer;
  }

  MemStore store_;
  Receivers receivers_;
};

TEST_F(ChangedServer, OnlyTheTimeOfTheSignatureDecides) {
  std::mt19937 random(1);
  const auto up_to = [&](int64_t max) { return 1 + static_cast<int64_t>(random()) % max; };
  for (int i = 0; i < 1'000; ++i) {
    Restart({{"hosted", "judge"}}, kChange + up_to(kHour), up_to(3) * kHour);
    EXPECT_FALSE(Answers(SignedAt(kChange - up_to(2'000), up_to(kHour))));
    EXPECT_TRUE(Answers(SignedAt(kChange + up_to(2'000), up_to(3'600) * 1'000)));
  }
}

TEST_F(ChangedServer, AQueryWithoutAMarkIsOldOnlyIfItWasMissedOrChoosesMembers) {
  for (const char filling : {'\0', 'n'}) {
    Query query;
    query.nonce.assign(limits::kNonceBytes, filling);
    query.expiry_unix_ms = kChange + kHour - 1;
    EXPECT_TRUE(Answers(query));
    receivers_.OnMissed(RoundId{});
    EXPECT_FALSE(Answers(query));
    query.members = {"bob"};
    EXPECT_FALSE(Answers(query));
    ++query.expiry_unix_ms;
    EXPECT_TRUE(Answers(query));
  }
}

TEST_F(ChangedServer, ARosterWithTheFormerModelReachesNoServer) {
  Restart({.marks = {"hosted", "judge"}, .changed = true}, kChange);
  EXPECT_FALSE(Answers(SignedAt(kChange + 1)));
}

TEST_F(ChangedServer, AMisnamedModelReceivesNoQueryThatChoosesMembers) {
  Restart({.marks = {"hosted", "judge"}, .misnamed = {true, false}}, kChange);
  Query query = SignedAt(kChange + 1);
  EXPECT_TRUE(Answers(query));
  query.members = {"alice", "bob"};
  EXPECT_FALSE(Answers(query));
  Query follow_up = SignedAt(kChange + 1);
  follow_up.messages = {{"user", "Q?"}, {"assistant", "A."}, {"user", "And?"}};
  EXPECT_FALSE(Answers(follow_up));
}

TEST_F(ChangedServer, AClockThatWasAheadCostsOneRound) {
  const int64_t now = kChange - 100 * kHour;
  EXPECT_FALSE(Answers(SignedAt(now - 1), now));
  EXPECT_TRUE(Answers(SignedAt(now + 1), now + 2));
}

}  // namespace
}  // namespace decentd
