// The times of rounds that a node has missed, and their retention.
#include <gtest/gtest.h>

#include <algorithm>
#include <random>

#include "node/core/nonce_marks.h"
#include "node/proof/history/leaf.h"
#include "node/runtime/database/keys.h"
#include "node/runtime/finished_round.h"
#include "tests/runtime/world.h"

namespace decentd::testing {
namespace {

RoundId DecideWithoutWaiting(World& world) {
  const RoundId round = world.Submit(0, "Why?", /*lifetime_ms=*/5'000);
  EXPECT_TRUE(
      world.RunUntil([&] { return archive::ReadSummary(*world.node(0).store, round).ok(); }));
  world.Run(100);
  return round;
}

TEST(MissedRounds, AReturningNodeKeepsTheNewest) {
  World world({.configure = [](int node, Replica::Options& options) {
    if (node == 3) options.retention.rounds = 3;
  }});
  world.Crash(3);
  std::vector<RoundId> newest_first;
  for (int i = 0; i < 8; ++i)
    newest_first.insert(newest_first.begin(), DecideWithoutWaiting(world));
  world.Run(6'000);
  world.Start(3);
  world.Run(3'000);
  const Store& store = *world.node(3).store;
  newest_first.resize(3);
  EXPECT_EQ(Archive::Open(store)->Newest(8), newest_first);
  EXPECT_EQ(store.Get(keys::kLastRound).value_or(""), newest_first[0].Hex());
}

TEST(MissedRounds, ARoundThatWasOpenAtTheCrashDoesNotEndAtTheReturn) {
  World world({});
  world.Run(2'000);
  const RoundId round = world.Submit(0, "Why?");
  ASSERT_TRUE(world.RunUntil([&] { return world.node(3).replica->open_rounds() == 1; }));
  const int64_t joined = world.now().unix_ms;
  world.Crash(3);
  ASSERT_TRUE(world.RunUntil([&] { return world.AllHaveRecord(round); }));
  world.Start(3);
  ASSERT_TRUE(world.RunUntil([&] { return world.AllHaveRecord(round); }));
  const auto summary = archive::ReadSummary(*world.node(3).store, round);
  EXPECT_EQ(summary->started_unix_ms(), joined);
  EXPECT_EQ(summary->finished_unix_ms(), joined);
}

// Otherwise, retention discards the proof earlier than an audit expects.
TEST(MissedRounds, AFetchedRecordHasTheTimeOfTheNodesOwnLeaf) {
  for (const bool abandons : {false, true}) {
    SCOPED_TRACE(abandons);
    World world({.configure = [](int, Replica::Options& options) {
      options.retention.undecided_ms = 30'000;
    }});
    world.tamper = [](int, int to, peer::v1::Frame frame) -> std::optional<peer::v1::Frame> {
      if (to != 3 || !frame.has_envelopes()) return frame;
      auto& all = *frame.mutable_envelopes()->mutable_envelopes();
      const auto is_decision = [](const auto& one) {
        return one.kind() == types::v1::KIND_DECISION;
      };
      all.erase(std::remove_if(all.begin(), all.end(), is_decision), all.end());
      return frame;
    };
    world.Run(2'000);
    const RoundId round = world.Submit(0, "Why?", /*lifetime_ms=*/5'000);
    const Store& store = *world.node(3).store;
    std::optional<history::Leaf> leaf;
    const auto read = [&](std::string_view, std::string_view value) {
      leaf = history::Leaf::Decode(value);
      return false;
    };
    ASSERT_TRUE(world.RunUntil([&] {
      return store.Scan(keys::kQueued, PrefixEnd(keys::kQueued), false, read).ok() && leaf;
    }));
    for (const int peer : {0, 1, 2}) world.Cut(peer, 3);
    world.Run(abandons ? 70'000 : 2'000);
    ASSERT_EQ(*archive::ReadTombstone(store, round) == Tombstone::kGivenUp, abandons);
    world.Crash(3);
    world.Start(3);
    for (const int peer : {0, 1, 2}) world.Heal(peer, 3);
    ASSERT_TRUE(world.RunUntil([&] { return world.AllHaveRecord(round); }));
    EXPECT_EQ(archive::ReadSummary(store, round)->finished_unix_ms(), leaf->unix_ms);
    EXPECT_FALSE(Archive::Open(store)->DecidedAt(round));
  }
}

TEST(MissedRounds, OnlyAPossibleTimeOfTheSignatureCounts) {
  const TestCluster cluster(4);
  const auto lifetime = static_cast<int64_t>(cluster.roster().parameters().longest_lifetime_ms);
  Query query = cluster.MakeQuery();
  const int64_t expiry = query.expiry_unix_ms, signing = expiry - 9'000;
  const auto time = [&](int64_t arrival) {
    return TimeOfMissedRound(query, cluster.roster(), arrival);
  };
  EXPECT_EQ(time(expiry), expiry - lifetime) << "no mark";
  MarkLifetime(query, 9'000);
  EXPECT_EQ(time(expiry + lifetime), signing);
  EXPECT_EQ(time(signing - 2'000), signing - 2'000) << "the client's clock is a little ahead";
  EXPECT_EQ(time(signing - lifetime / 2), expiry - lifetime) << "a false time";
  EXPECT_EQ(time(5), 5);
  query.expiry_unix_ms = 1;
  EXPECT_GT(time(expiry), 0);
}

TEST(MissedRounds, NeitherTheOrderOfArrivalNorALateExpiryDisplacesANewerRound) {
  constexpr int64_t kNow = 1'000;
  for (uint64_t seed = 0; seed < 100; ++seed) {
    std::mt19937_64 random(seed);
    const Retention retention{.rounds = 1 + random() % 5, .age_ms = 0};
    std::vector<uint64_t> times = {1, 2, 3, 4, 5, 6, 7, 8, 9};
    std::ranges::shuffle(times, random);
    const MemStore store;
    Archive archive = *Archive::Open(store);
    std::map<RoundId, bool> kept;
    for (const uint64_t time : times) {
      const RoundId round = TestRound(std::to_string(time));
      const bool expired = random() % 3 != 0;
      kept[round] = !expired || time + retention.rounds > times.size();
      store::v1::RoundSummary summary;
      summary.set_finished_unix_ms(static_cast<int64_t>(time));
      WriteBatch writes;
      archive.AddRecord(round, summary, expired ? kNow - 1 : kNow + 1, "", &writes);
      archive.DiscardRecords(retention, kNow, &writes);
    }
    for (const auto& [round, is_kept] : kept) ASSERT_EQ(archive.HasRecord(round), is_kept) << seed;
  }
}

}  // namespace
}  // namespace decentd::testing
