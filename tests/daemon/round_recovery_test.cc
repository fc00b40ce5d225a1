// A node with an empty database recovers rounds from one peer, which can be faulty. The rounds come
// from a simulated council of epoch 1, whose nodes 0 to 2 have signed them.
#include "node/daemon/round_recovery.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <future>
#include <random>
#include <utility>

#include "absl/synchronization/notification.h"
#include "node/base/text/text.h"
#include "node/config/earlier_rosters.h"
#include "node/config/roster_file.h"
#include "node/runtime/database/binding.h"
#include "node/runtime/database/database_check.h"
#include "node/runtime/database/keys.h"
#include "tests/daemon/seats_fixture.h"
#include "tests/runtime/world.h"

namespace decentd {
namespace {

class RoundRecoveryTest : public SeatsFixture {
 protected:
  void SetUp() override {
    SeatsFixture::SetUp();
    world_.Crash(3);
    WriteBatch writes;
    seat_table::Put({world_.roster(), ""}, &writes);
    ASSERT_TRUE(peer_store_.WriteSynced(writes).ok());
    serving_ = peer_.Start([this](const PublicKey&, std::string notice) {
      if (tamper_) tamper_(notice);
      return own_.Receive(KeyOf(0), notice);
    });
    stalling_ = stalled_peer_.Start([this](const PublicKey&, const std::string& notice) {
      if (notice.size() <= ArchiveExchange::kPartBytes) return own_.Receive(KeyOf(1), notice);
      if (!has_stalled_.HasBeenNotified()) has_stalled_.Notify();
      return true;
    });
    asking_ = own_.Start([this](const PublicKey& peer, const std::string& notice) {
      return (peer == KeyOf(1) ? stalled_peer_ : peer_).Receive(known_as_, notice);
    });
  }

  const PublicKey& KeyOf(int node) const { return world_.cluster().signer(node).public_key(); }
  RoundId Decide(const std::string& question = "Why?") {
    const RoundId round = world_.Submit(0, question);
    EXPECT_TRUE(world_.RunUntil([&] { return world_.AllHaveRecord(round); }));
    return round;
  }
  // Epoch 2, in which these members have new keys.
  Roster Replacing(const std::vector<uint8_t>& members) const {
    std::vector<RosterNode> nodes = world_.roster().nodes();
    for (const uint8_t i : members) nodes[i].key = testing::TestSigner(2, i)->public_key();
    return {2, nodes, world_.roster().parameters()};
  }
  void StartAs(uint8_t seed, uint8_t index, const Roster& roster) {
    self_ = SignerFromSeed(std::array<uint8_t, 32>{seed, index});
    known_as_ = self_->public_key();
    environment_.emplace(SeatEnvironment{config_, *self_, *MakeTlsIdentity(*self_), 1, "test",
                                         *server_, store_, models_, metrics_, logger_, nullptr,
                                         nullptr});
    environment_->archives = &own_;
    ASSERT_EQ(Open(roster), absl::OkStatus());
  }
  RecoveryStep Recover() {
    RoundRecovery recovery(*environment_, *seats_);
    RecoveryStep all;
    do {
      const RecoveryStep step = recovery.RunStep("node-0", all.cursor).value();
      all = {all.recovered + step.recovered, all.rejected + step.rejected, "", step.cursor};
    } while (!all.cursor.empty());
    return all;
  }

  testing::World world_{{}};
  Store& peer_store_ = *world_.node(0).store;
  std::unique_ptr<Ed25519Identity> self_;
  PublicKey known_as_;
  std::function<void(std::string&)> tamper_;
  ArchiveExchange own_{store_}, peer_{peer_store_};
  ArchiveExchange stalled_peer_{peer_store_};  // node 1, which sends no part of a large proof
  absl::Notification has_stalled_;
  std::jthread serving_, stalling_, asking_;
};

TEST_F(RoundRecoveryTest, StoresAForgottenRosterOnceAndKeepsItsFile) {
  const RoundId small = Decide(), large = Decide(std::string(ArchiveExchange::kPartBytes + 9, 'x'));
  StartAs(1, 3, Replacing({1}));
  EXPECT_EQ(Recover().recovered, 2u);
  EXPECT_EQ(seats_->Status().rounds_stored, 2u);
  ASSERT_TRUE(Open(Replacing({1})).ok());
  EXPECT_EQ(Recover().recovered, 0u);
  EXPECT_THAT(States(), ::testing::ElementsAre("1 retired", "2 active"));
  for (const RoundId& round : {small, large}) {
    EXPECT_TRUE(seats_->GetBundle(round) == archive::ReadBundle(peer_store_, round));
  }
  EXPECT_EQ(CheckDatabase(store_, Replacing({1}), nullptr)->rounds, 2u);
  EXPECT_EQ(LoadRoster(EarlierRosterFiles(config_.roster).at(0))->cluster_id(),
            world_.roster().cluster_id());
}

TEST_F(RoundRecoveryTest, AStalledPeerHoldsBackNeitherItsTransferNorItsFetchedProofs) {
  Decide("First?");
  Decide(std::string(ArchiveExchange::kPartBytes + 9, 'x'));
  Decide("Last?");
  StartAs(1, 3, Replacing({}));
  RoundRecovery recovery(*environment_, *seats_);
  auto stalled = std::async(std::launch::async, [&] { return recovery.RunStep("node-1", ""); });
  has_stalled_.WaitForNotification();
  const RecoveryStep fast = recovery.RunStep("node-0", "").value();
  EXPECT_EQ(seats_->Status().rounds_stored, 3u);
  const RecoveryStep slow = stalled.get().value();
  EXPECT_EQ(std::pair(fast.recovered, slow.recovered), std::pair(uint64_t{2}, uint64_t{1}));
  EXPECT_EQ(fast.cursor + slow.cursor, "");
}

TEST_F(RoundRecoveryTest, TwoMembersThatAlternateCauseOneReadOfTheProofEach) {
  const RoundId round = Decide(std::string(2 * ArchiveExchange::kPartBytes, 'x'));
  std::promise<std::string> reply;
  ArchiveExchange peer(peer_store_);
  const std::jthread serving = peer.Start([&](const PublicKey&, const std::string& notice) {
    std::exchange(reply, {}).set_value(notice);
    return true;
  });
  const auto has_part = [&](int member, uint64_t offset) {
    std::future<std::string> notice = reply.get_future();
    peer.Receive(KeyOf(member), Concat(ArchiveExchange::kStart, "\2-number-",
                                       keys::BigEndian(offset), round.digest.View()));
    return notice.get().size() > ArchiveExchange::kPartBytes;
  };
  ASSERT_TRUE(has_part(1, 0) && has_part(2, 0));
  WriteBatch writes;
  writes.Delete(keys::OfRound(keys::kBundle, round));
  ASSERT_TRUE(peer_store_.WriteSynced(writes).ok());
  EXPECT_TRUE(has_part(1, ArchiveExchange::kPartBytes));
  EXPECT_TRUE(has_part(2, ArchiveExchange::kPartBytes));
  EXPECT_FALSE(has_part(3, ArchiveExchange::kPartBytes));
}

TEST_F(RoundRecoveryTest, RepeatsARequestWhoseReplyIsLost) {
  Decide();
  StartAs(1, 3, world_.roster());
  tamper_ = [lost = false](std::string& notice) mutable {
    if (!std::exchange(lost, true)) notice.clear();
  };
  EXPECT_EQ(Recover().recovered, 1u);
}

TEST_F(RoundRecoveryTest, ReadsAllPagesIntoAServedRosterExceptDiscardedRounds) {
  const RoundId discarded = Decide(), abandoned = Decide(), unknown = Decide();
  WriteBatch gone, tombstones;
  for (size_t i = 1; i < ArchiveExchange::kMaxListed; ++i) {
    gone.Put(keys::ByTime(static_cast<int64_t>(i), discarded), "");
  }
  gone.Put(keys::ByTime(1, testing::TestRound("deleted meanwhile")), "");
  ASSERT_TRUE(peer_store_.WriteSynced(gone).ok());
  Archive archive = *Archive::Open(store_);
  archive.AddRecord(discarded, {}, 1, "", &tombstones);
  archive.Retain({.age_ms = 1}, 9, &tombstones);
  archive.AddTombstone(abandoned, 1, &tombstones);
  ASSERT_TRUE(store_.WriteSynced(tombstones).ok());
  StartAs(1, 3, world_.roster());
  EXPECT_EQ(Recover().recovered, 2u);
  EXPECT_TRUE(seats_->Import(world_.roster(), {*world_.Proof(0, discarded)}).ok());
  EXPECT_THAT(Archive::Open(store_)->Newest(9), ::testing::ElementsAre(unknown, abandoned));
}

TEST_F(RoundRecoveryTest, ANewerMemberNeitherReceivesNorStoresOlderRounds) {
  const RoundId round = Decide();
  StartAs(2, 3, Replacing({3}));
  EXPECT_TRUE(own_.List(KeyOf(0), "")->empty());
  WriteBatch old_database;  // one keyspace for all rosters
  seat_table::Put({Replacing({3}), ""}, &old_database);
  ASSERT_TRUE(peer_store_.WriteSynced(old_database).ok());
  EXPECT_TRUE(absl::IsNotFound(own_.Fetch(KeyOf(0), round, SIZE_MAX).status()));
  known_as_ = KeyOf(1);
  EXPECT_EQ(Recover().rejected, 1u);
  EXPECT_THAT(States(), ::testing::ElementsAre("2 active"));
}

// Of the signers, only the peer is a present member, so it could have invented the others.
TEST_F(RoundRecoveryTest, ARosterThatOnePeerCouldInventNeedsTheOperatorsFile) {
  Decide();
  StartAs(1, 3, Replacing({1, 2}));
  EXPECT_EQ(Recover().rejected, 1u);
  EXPECT_TRUE(EarlierRosterFiles(config_.roster).empty());
  ASSERT_TRUE(KeepEarlierRoster(config_.roster, world_.roster()).ok());
  EXPECT_EQ(Recover().recovered, 1u);
}

TEST_F(RoundRecoveryTest, DamagedRepliesStoreNothing) {
  const RoundId round = Decide();
  StartAs(1, 3, Replacing({}));
  EXPECT_TRUE(absl::IsDataLoss(own_.Fetch(KeyOf(0), round, 100).status()));
  std::mt19937_64 random(1);
  tamper_ = [&](std::string& notice) {
    constexpr size_t kHead = ArchiveExchange::kStart.size() + 9;
    const bool is_list = notice.size() < 100;
    if (notice.size() == kHead || (is_list && random() % 2 == 0)) return;
    const size_t at = kHead + random() % (notice.size() - kHead);
    notice[at] ^= 1;
    if (random() % 2 == 0) notice.resize(at);
  };
  RoundRecovery recovery(*environment_, *seats_);
  uint64_t rejected = 0;
  for (int i = 0; i < 60; ++i) {
    rejected += recovery.RunStep("node-0", "").value_or(RecoveryStep{}).rejected;
  }
  EXPECT_GT(rejected, 10u);
  EXPECT_EQ(seats_->Status().rounds_stored, 0u);
  for (const char* body : {"", "\1short", "\2-number-short", "\7-number-"}) {
    EXPECT_FALSE(peer_.Receive(KeyOf(3), std::string(ArchiveExchange::kStart) + body));
  }
}

using AbsenceTest = SeatsFixture;

TEST_F(AbsenceTest, ALaterRosterCanOnlyLengthenIt) {
  constexpr int64_t kLostUntil = 7'000;
  ASSERT_TRUE(AcceptLostDatabase(store_, folder_ / "binding", kLostUntil + 100, kLostUntil).ok());
  // A second loss, while the clock is behind.
  ASSERT_TRUE(AcceptLostDatabase(store_, folder_ / "binding", 200, 100).ok());
  uint32_t epoch = 0;
  for (const auto& [lifetime, absence] : {std::pair(100, 100), {10, 100}, {900, 900}, {10, 900}}) {
    const Keyspace seat(store_, seat_table::KeyspaceOf(epoch));
    ASSERT_TRUE(Open(MakeRoster(++epoch, "127.0.0.1:1", lifetime)).ok());
    EXPECT_EQ(Archive::Open(seat)->watermark(), kLostUntil + absence) << epoch;
  }
}

}  // namespace
}  // namespace decentd
