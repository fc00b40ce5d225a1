// Local rounds of a node whose peers are all down (SPEC.md, section 3).
#include <gtest/gtest.h>

#include <chrono>
#include <future>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "node/daemon/lost_seats.h"
#include "node/runtime/database/binding.h"
#include "node/runtime/database/database_check.h"
#include "node/runtime/database/keys.h"
#include "node/runtime/database/used_roster.h"
#include "tests/daemon/seats_fixture.h"
#include "tests/proof/local_bundle.h"

namespace decentd {
namespace {

class TwinTest : public SeatsFixture {
 protected:
  Roster Shared(uint32_t epoch) const {
    std::vector<RosterNode> nodes = MakeRoster(epoch).nodes();
    for (const auto& [name, key] : {std::pair("bob", bob_), std::pair("carol", carol_)}) {
      RosterNode& node = nodes.emplace_back();
      node.name = name;
      node.key = key;
    }
    return Roster(epoch, nodes, NewRosterParameters());
  }
  Envelope Solo(const Roster& roster, const std::string& member, bool local,
                int64_t lifetime_ms = 600'000) {
    Query query;
    query.client_key = identity_->public_key();
    query.messages = {{"user", "Why?"}};
    query.nonce = std::string(limits::kNonceBytes, ++questions_);
    query.expiry_unix_ms = Driver::Clock().unix_ms + lifetime_ms;
    query = testing::AsLocal(std::move(query), member);
    query.local = local;
    return SignQuery(*identity_, roster.cluster_id(), query);
  }
  absl::StatusOr<RoundId> Submit(const Envelope& envelope) {
    const absl::StatusOr<Verified<Query>> query = seats_->Check(envelope);
    if (!query.ok()) return query.status();
    std::promise<absl::StatusOr<RoundId>> taken;
    seats_->Submit(*query,
                   [&](absl::StatusOr<RoundId> result) { taken.set_value(std::move(result)); });
    return taken.get_future().get();
  }
  // The models never reply, so only a cancellation ends a round.
  void Cancel(const Roster& roster, const RoundId& round) {
    const Cancellation signed_by_client = SignCancellation(*identity_, roster.cluster_id(), round);
    seats_->Cancel(roster.cluster_id(), round, signed_by_client.signature, [](const auto&) {});
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(60);
    while (!seats_->GetBundle(round).ok() && std::chrono::steady_clock::now() < deadline) {
      std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
  }

  const PublicKey bob_ = NewEd25519Signer()->public_key(),
                  carol_ = NewEd25519Signer()->public_key();
  char questions_ = 0;
};

TEST_F(TwinTest, ASharedNodeRefusesAnOrdinarySoloOfEachOwnNode) {
  const Roster roster = Shared(1);
  const auto refused = [&](const char* member) {
    return absl::IsPermissionDenied(seats_->Check(Solo(roster, member, false)).status());
  };
  config_.own_peers = {bob_};
  ASSERT_TRUE(Open(roster).ok());
  EXPECT_EQ((std::vector{refused("alice"), refused("bob"), refused("carol")}),
            (std::vector{true, true, false}));
  EXPECT_TRUE(seats_->Check(Solo(roster, "alice", true)).ok());
  EXPECT_FALSE(seats_->Check(Solo(roster, "bob", true)).ok());

  config_.own_peers = {bob_, carol_};
  ASSERT_TRUE(Open(roster).ok());
  EXPECT_FALSE(seats_->Status().shared);
  EXPECT_FALSE(refused("alice") || refused("bob"));
}

TEST_F(TwinTest, ARetiredRosterFinishesItsLocalRoundsAndTakesNoMore) {
  const Roster first = Shared(1);
  ASSERT_TRUE(Open(first).ok());
  EXPECT_FALSE(HasUsedRoster(store_).value());
  const RoundId ended = Submit(Solo(first, "alice", true)).value();
  Cancel(first, ended);
  const RoundId open = Submit(Solo(first, "alice", true)).value();
  EXPECT_TRUE(HasUsedRoster(store_).value());

  ASSERT_TRUE(Open(first).ok());
  const DatabaseReport report = CheckDatabase(store_, first, nullptr).value();
  EXPECT_TRUE(report.problems.empty());
  EXPECT_EQ(report.rounds, 1u);
  EXPECT_EQ(report.open_rounds, 1u);

  ASSERT_TRUE(seats_->Adopt(Shared(2)).ok());
  ASSERT_TRUE(seats_->Retire(/*now=*/true, /*anyway=*/true).ok());
  ASSERT_TRUE(Open(Shared(2)).ok());
  EXPECT_TRUE(seats_->GetRound(ended).value().local);
  EXPECT_TRUE(VerifyBundleOrLocal(seats_->GetBundle(ended).value(), &first).ok());
  seats_->Maintain();
  EXPECT_EQ(seats_->GetRound(open).value().state, RoundSummary::State::kRunning);
  EXPECT_EQ(seats_->Status().rounds_open, 1u);
  Cancel(first, open);
  EXPECT_TRUE(seats_->GetBundle(open).ok());
  seats_->Maintain();
  EXPECT_EQ(seats_->Status().rounds_stored, 2u);
  EXPECT_TRUE(absl::IsFailedPrecondition(Submit(Solo(first, "alice", true)).status()));
  EXPECT_TRUE(Submit(Solo(Shared(2), "alice", true)).ok());

  // Only the twins' keyspaces name these rounds, and they have no leaf.
  const std::string leaves = seat_table::TwinKeyspaceOf(keys::kQueued);
  const auto check = [&](std::string_view key, std::string_view value) {
    const bool names_round =
        (std::string(key) += value).find(ended.digest.View()) != std::string::npos;
    EXPECT_TRUE(key.starts_with(keys::kTwin) ? !key.starts_with(leaves) : !names_round);
    return true;
  };
  EXPECT_TRUE(store_.Scan("", "", false, check).ok());
}

TEST_F(TwinTest, RetentionNeedsNoPeer) {
  config_.retention.rounds = 1;
  ASSERT_TRUE(Open(Shared(1)).ok());
  const auto ask_twice = [this](const Roster& roster) {
    for (int i = 0; i < 2; ++i) Cancel(roster, Submit(Solo(roster, "alice", true, 1'000)).value());
  };
  ask_twice(Shared(1));
  ASSERT_TRUE(seats_->Adopt(Shared(2)).ok());
  ASSERT_TRUE(seats_->Retire(/*now=*/true, /*anyway=*/true).ok());
  ask_twice(Shared(2));
  std::this_thread::sleep_for(std::chrono::milliseconds(1'100));
  ASSERT_TRUE(Open(Shared(2)).ok());
  ASSERT_EQ(seats_->Status().rounds_stored, 4u);
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(30);
  while (seats_->Status().rounds_stored > 2 && std::chrono::steady_clock::now() < deadline) {
    seats_->Maintain();
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
  EXPECT_EQ(seats_->Status().rounds_stored, 2u);
}

TEST_F(TwinTest, ALostDatabaseSuspendsOnlyTheCouncilsRounds) {
  ASSERT_TRUE(Open(Shared(1)).ok());
  seats_.reset();
  const int64_t now = Driver::Clock().unix_ms;
  ASSERT_TRUE(AcceptLostDatabase(store_, folder_ / "binding", now + 4'200'000, now + 600'000).ok());
  for (const Roster& roster : {Shared(1), Shared(2)}) {
    ASSERT_TRUE(Open(roster).ok());
    EXPECT_TRUE(Submit(Solo(roster, "alice", true)).ok());
    EXPECT_TRUE(absl::IsFailedPrecondition(Submit(Solo(roster, "bob", false)).status()));
  }
}

// A repair keeps any old version of each record, or none.
TEST_F(TwinTest, AnyStateOfTheSeatTableAfterARepairKeepsAllRounds) {
  std::vector<RoundId> rounds;
  for (uint32_t epoch = 1; epoch <= 3; ++epoch) {
    ASSERT_TRUE(Open(Shared(epoch)).ok());
    rounds.push_back(Submit(Solo(Shared(epoch), "alice", true)).value());
    Cancel(Shared(epoch), rounds.back());
  }
  seats_.reset();
  const std::vector<SeatRecord> records = seat_table::Read(store_).value();
  for (int fates = 0; fates < 8; ++fates) {
    SCOPED_TRACE(fates);
    WriteBatch repair;
    for (size_t i = 0; i < records.size(); ++i) {
      seat_table::Remove(records[i], &repair);
      if ((fates >> i & 1) != 0) seat_table::Put({records[i].roster, records[i].keyspace}, &repair);
    }
    ASSERT_TRUE(store_.WriteSynced(repair).ok());
    ASSERT_EQ(RestoreLostSeats(store_, Shared(3)), absl::OkStatus());
    ASSERT_EQ(Open(Shared(3)), absl::OkStatus());
    ASSERT_EQ(seats_->RetireBefore(3), absl::OkStatus());
    EXPECT_EQ(States(), (std::vector<std::string>{"1 retired", "2 retired", "3 active"}));
    for (uint32_t i = 0; i < rounds.size(); ++i) {
      EXPECT_EQ(seats_->GetRound(rounds[i]).value_or(RoundSummary{}).epoch, i + 1);
    }
    seats_.reset();
  }
}

TEST_F(TwinTest, ANewRosterTakesNoKeyspaceAfterAGapInTheTable) {
  WriteBatch table;
  seat_table::Put({Shared(2), seat_table::KeyspaceOf(1)}, &table);
  ASSERT_TRUE(store_.WriteSynced(table).ok());
  ASSERT_TRUE(Open(Shared(3)).ok());
  EXPECT_EQ(States(), (std::vector<std::string>{"2 closing", "3 active"}));
}

TEST_F(TwinTest, ALocalProofAmongTheCouncilsRoundsIsADamage) {
  const Roster roster = Shared(1);
  ASSERT_TRUE(Open(roster).ok());
  Cancel(roster, Submit(Solo(roster, "alice", true)).value());
  seats_.reset();
  WriteBatch copies;
  const auto copy = [&](std::string_view key, std::string_view value) {
    copies.Put(std::string(key), std::string(value));
    return true;
  };
  ASSERT_TRUE(Keyspace(store_, std::string(keys::kTwin)).Scan("", "", false, copy).ok());
  ASSERT_TRUE(store_.WriteSynced(copies).ok());
  EXPECT_EQ(CheckDatabase(store_, roster, nullptr).value().problems.size(), 1u);
}

}  // namespace
}  // namespace decentd
