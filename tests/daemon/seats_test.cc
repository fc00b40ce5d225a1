// Changes between the rosters of a node, SPEC.md, sections 1 and 11. The councils have one
// node.
#include "node/daemon/seats.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <condition_variable>
#include <future>
#include <thread>

#include "crypto/ed25519_signer.h"
#include "node/config/earlier_rosters.h"
#include "node/config/files.h"
#include "node/config/roster_file.h"
#include "node/runtime/database/archive.h"
#include "node/runtime/database/keys.h"
#include "tests/daemon/seats_fixture.h"

namespace decentd {
namespace {

using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

constexpr std::chrono::seconds kPatience{60};

class SeatsTest : public SeatsFixture {
 protected:
  bool WaitVoting(bool wanted) {
    const auto deadline = std::chrono::steady_clock::now() + kPatience;
    while (seats_->Status().voting != wanted) {
      if (std::chrono::steady_clock::now() > deadline) return false;
      std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
    return true;
  }
  size_t Rounds() { return seats_->ListRounds(10, std::nullopt).value().size(); }
  void Put(const std::string& keyspace, std::string_view key, const std::string& value) {
    WriteBatch writes;
    writes.Put(std::string(key), value);
    ASSERT_TRUE(Keyspace(store_, keyspace).WriteSynced(writes).ok());
  }

  std::mutex mutex_;
  std::condition_variable changed_;
};

TEST_F(SeatsTest, TheFirstRosterStaysActiveWhenASecondIsAdopted) {
  ASSERT_TRUE(Open(MakeRoster(1)).ok());
  ASSERT_TRUE(WaitVoting(true));
  ASSERT_TRUE(seats_->Adopt(MakeRoster(2)).ok());
  EXPECT_THAT(States(), ElementsAre("1 active", "2 active"));
  EXPECT_EQ(seats_->present().epoch(), 1u);
}

TEST_F(SeatsTest, RetiringReplacesTheFileAndAStartRepairsIt) {
  ASSERT_TRUE(CreateFile(config_.roster, RenderRoster(MakeRoster(1))).ok());
  ASSERT_TRUE(Open(MakeRoster(1)).ok());
  ASSERT_TRUE(seats_->Adopt(MakeRoster(2)).ok());
  EXPECT_EQ(LoadRoster(config_.roster)->epoch(), 1u);
  ASSERT_TRUE(seats_->Retire(/*now=*/false, /*anyway=*/true).ok());
  EXPECT_EQ(LoadRoster(config_.roster)->epoch(), 2u);
  ASSERT_EQ(EarlierRosterFiles(config_.roster).size(), 1u);
  EXPECT_EQ(LoadRoster(EarlierRosterFiles(config_.roster)[0])->epoch(), 1u);

  ASSERT_TRUE(ReplaceFile(config_.roster, RenderRoster(MakeRoster(1))).ok());
  ASSERT_TRUE(Open(MakeRoster(1)).ok());
  EXPECT_EQ(LoadRoster(config_.roster)->epoch(), 2u);
}

TEST_F(SeatsTest, RejectsRostersThatCannotBeAdopted) {
  ASSERT_TRUE(Open(MakeRoster(2)).ok());
  const auto error = [&](const Roster& roster) {
    return std::string(seats_->Adopt(roster).status().message());
  };
  EXPECT_THAT(error(MakeRoster(1)), AllOf(HasSubstr("epoch 1"), HasSubstr("epoch 2")));
  Roster strangers = [] {
    RosterNode node;
    node.name = "mallory";
    node.key = NewEd25519Signer()->public_key();
    RosterParameters parameters = NewRosterParameters();
    return Roster(3, {node}, parameters);
  }();
  EXPECT_THAT(error(strangers), HasSubstr("decentctl card"));
  ASSERT_TRUE(seats_->Adopt(MakeRoster(3)).ok());
  EXPECT_THAT(error(MakeRoster(4)), HasSubstr("decentctl roster retire"));
  ASSERT_TRUE(seats_->Retire(/*now=*/true, /*anyway=*/true).ok());
  EXPECT_THAT(error(MakeRoster(2)), HasSubstr("epoch 2"));
  EXPECT_TRUE(seats_->Adopt(MakeRoster(4)).ok());
  EXPECT_THAT(States(), ElementsAre("2 retired", "3 active", "4 active"));
}

TEST_F(SeatsTest, ReplacesARosterOfTheSameEpochIfItHasNoRounds) {
  ASSERT_TRUE(Open(MakeRoster(1, "127.0.0.1:1", 1'000'000)).ok());
  ASSERT_TRUE(Open(MakeRoster(1, "127.0.0.1:1", 2'000'000)).ok());
  EXPECT_THAT(States(), ElementsAre("1 active"));
  Put("", keys::OfRound(keys::kTombstone, RoundId{Sha256("round")}), keys::BigEndian(0));
  EXPECT_THAT(Open(MakeRoster(1)).message(), HasSubstr("epoch 1"));
}

TEST_F(SeatsTest, DoesNotRetireTheOnlyRoster) {
  ASSERT_TRUE(Open(MakeRoster(1)).ok());
  EXPECT_FALSE(seats_->Retire(true, true).ok());
  EXPECT_THAT(States(), ElementsAre("1 active"));
}

TEST_F(SeatsTest, UpdatesTheAddressesOfARoster) {
  ASSERT_TRUE(Open(MakeRoster(1)).ok());
  ASSERT_TRUE(seats_->Adopt(MakeRoster(1, "127.0.0.1:2")).ok());
  const std::vector<SeatRecord> records = *seat_table::Read(store_);
  ASSERT_EQ(records.size(), 1u);
  EXPECT_THAT(records[0].roster.nodes()[0].addresses, ElementsAre("127.0.0.1:2"));
}

TEST_F(SeatsTest, KeepsNewAddressesWhenTheStateChanges) {
  ASSERT_TRUE(Open(MakeRoster(1)).ok());
  ASSERT_TRUE(seats_->Adopt(MakeRoster(1, "127.0.0.1:2")).ok());
  ASSERT_TRUE(seats_->Adopt(MakeRoster(2)).ok());
  ASSERT_TRUE(seats_->Retire(/*now=*/false, /*anyway=*/true).ok());
  EXPECT_THAT(States(), ElementsAre("1 closing", "2 active"));
  const std::vector<SeatRecord> records = *seat_table::Read(store_);
  EXPECT_THAT(records[0].roster.nodes()[0].addresses, ElementsAre("127.0.0.1:2"));
}

// After a crash between two writes, both rosters would accept questions.
TEST_F(SeatsTest, ReplacesARosterWithOneWrite) {
  ASSERT_TRUE(Open(MakeRoster(1)).ok());
  std::vector<int> seats_in_a_write;
  store_.SetWriteHook([&](const WriteBatch& batch) {
    int seats = 0;
    for (const auto& operation : batch.operations()) {
      seats += operation.key.starts_with(keys::kSeat);
    }
    std::lock_guard lock(mutex_);
    if (seats > 0) seats_in_a_write.push_back(seats);
    return absl::OkStatus();
  });
  ASSERT_TRUE(Open(MakeRoster(2)).ok());
  store_.SetWriteHook(nullptr);
  EXPECT_THAT(States(), ElementsAre("1 closing", "2 active"));
  // The first write only renews the addresses of the old roster.
  EXPECT_THAT(seats_in_a_write, ElementsAre(1, 2));
}

TEST_F(SeatsTest, KeepsAllRostersAfterARestart) {
  ASSERT_TRUE(Open(MakeRoster(1)).ok());
  ASSERT_TRUE(seats_->Adopt(MakeRoster(2)).ok());
  ASSERT_TRUE(Open(MakeRoster(1)).ok());
  EXPECT_THAT(States(), ElementsAre("1 active", "2 active"));
  ASSERT_TRUE(seats_->Retire(true, true).ok());
  ASSERT_TRUE(Open(MakeRoster(3)).ok());
  EXPECT_THAT(States(), ElementsAre("1 retired", "2 closing", "3 active"));
  EXPECT_EQ(seats_->present().epoch(), 3u);
  // An operator did not replace the roster file. The node keeps the roster that it adopted.
  ASSERT_TRUE(Open(MakeRoster(1)).ok());
  EXPECT_EQ(seats_->present().epoch(), 3u);
}

// The halt is for the node's key, which all rosters share.
TEST_F(SeatsTest, AHaltAppliesToAllRosters) {
  ASSERT_TRUE(Open(MakeRoster(1)).ok());
  ASSERT_TRUE(seats_->Adopt(MakeRoster(2)).ok());
  ASSERT_TRUE(WaitVoting(true));
  // The state after a crash in which only one seat had stored the halt.
  Put(seat_table::KeyspaceOf(1), keys::kHalted, "it forgot");
  bool written = false;
  store_.SetWriteHook([&](const WriteBatch& batch) {
    std::lock_guard lock(mutex_);
    for (const auto& operation : batch.operations()) written |= operation.key == keys::kHalted;
    changed_.notify_all();
    return absl::OkStatus();
  });
  ASSERT_TRUE(Open(MakeRoster(1)).ok());
  {
    std::unique_lock lock(mutex_);
    ASSERT_TRUE(changed_.wait_for(lock, kPatience, [&] { return written; }));
  }
  EXPECT_THAT(seats_->Status().not_voting_because, HasSubstr("it forgot"));
  seats_->Stop();  // waits for the write
  store_.SetWriteHook(nullptr);
  EXPECT_EQ(store_.Get(keys::kHalted).value_or("none"), "it forgot");

  ASSERT_TRUE(Open(MakeRoster(1)).ok());
  ASSERT_TRUE(seats_->Retire(true, true).ok());
  ASSERT_TRUE(seats_->Adopt(MakeRoster(3)).ok());
  EXPECT_EQ(Keyspace(store_, seat_table::KeyspaceOf(2)).Get(keys::kHalted).value_or("none"),
            "it forgot");
}

TEST_F(SeatsTest, ANewRosterStartsWithTheHighestWatermark) {
  ASSERT_TRUE(Open(MakeRoster(1)).ok());
  Put("", keys::kWatermark, keys::BigEndian(700));
  ASSERT_TRUE(seats_->Adopt(MakeRoster(2)).ok());
  EXPECT_EQ(*Keyspace(store_, seat_table::KeyspaceOf(1)).Get(keys::kWatermark),
            keys::BigEndian(700));
}

TEST_F(SeatsTest, RetiresAClosingRosterWhenAllItsRoundsHaveExpired) {
  ASSERT_TRUE(Open(MakeRoster(1, "127.0.0.1:1", /*longest_lifetime_ms=*/1)).ok());
  ASSERT_TRUE(seats_->Adopt(MakeRoster(2)).ok());
  seats_->Maintain();
  EXPECT_THAT(States(), ElementsAre("1 active", "2 active"));
  ASSERT_TRUE(seats_->Retire(/*now=*/false, /*anyway=*/true).ok());
  const auto deadline = std::chrono::steady_clock::now() + kPatience;
  while (States().front() != "1 retired" && std::chrono::steady_clock::now() < deadline) {
    seats_->Maintain();
  }
  EXPECT_THAT(States(), ElementsAre("1 retired", "2 active"));

  // The rounds of this roster can last an hour.
  ASSERT_TRUE(seats_->Adopt(MakeRoster(3)).ok());
  ASSERT_TRUE(seats_->Retire(false, true).ok());
  seats_->Maintain();
  EXPECT_THAT(States(), ElementsAre("1 retired", "2 closing", "3 active"));
}

TEST_F(SeatsTest, DeletesOldRoundsOfARetiredRoster) {
  config_.retention.rounds = 1;
  ASSERT_TRUE(Open(MakeRoster(1)).ok());
  ASSERT_TRUE(seats_->Adopt(MakeRoster(2)).ok());
  ASSERT_TRUE(seats_->Retire(true, true).ok());
  auto archive = Archive::Open(store_);
  ASSERT_TRUE(archive.ok());
  WriteBatch writes;
  for (int i = 1; i <= 3; ++i) {
    store::v1::RoundSummary summary;
    summary.set_finished_unix_ms(i);
    archive->AddRecord(RoundId{Sha256(std::to_string(i))}, summary, /*expiry_unix_ms=*/i, "bundle",
                       &writes);
  }
  ASSERT_TRUE(store_.WriteSynced(writes).ok());
  EXPECT_EQ(Rounds(), 3u);
  seats_->Maintain();
  EXPECT_EQ(Rounds(), 1u);
}

TEST_F(SeatsTest, DoesNotChangeRostersIfTheDiskIsFull) {
  ASSERT_TRUE(Open(MakeRoster(1)).ok());
  ASSERT_TRUE(WaitVoting(true));
  store_.SetWriteHook([](const WriteBatch&) { return absl::ResourceExhaustedError("full"); });
  EXPECT_TRUE(absl::IsResourceExhausted(seats_->Adopt(MakeRoster(2)).status()));
  EXPECT_EQ(seats_->Status().rosters.size(), 1u);
  store_.SetWriteHook(nullptr);
  ASSERT_TRUE(seats_->Adopt(MakeRoster(2)).ok());
  store_.SetWriteHook([](const WriteBatch&) { return absl::ResourceExhaustedError("full"); });
  EXPECT_TRUE(absl::IsResourceExhausted(seats_->Retire(true, true).status()));
  store_.SetWriteHook(nullptr);
  EXPECT_TRUE(seats_->Retire(true, true).ok());
  EXPECT_THAT(States(), ElementsAre("1 retired", "2 active"));
}

}  // namespace
}  // namespace decentd
