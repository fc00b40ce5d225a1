// Large Queries in parts: the tree, the store, and whole councils.
#include <gtest/gtest.h>

#include <map>
#include <optional>
#include <random>
#include <string>
#include <vector>

#include "node/runtime/database/database_check.h"
#include "node/runtime/database/keys.h"
#include "node/runtime/database/part_store.h"
#include "tests/runtime/world.h"

namespace decentd::testing {
namespace {

// Texts with the same seed have the same beginning.
std::string Digits(size_t bytes, uint64_t seed = 1) {
  std::mt19937_64 random(seed);
  std::string text;
  while (text.size() < bytes) text += std::to_string(random());
  return text.substr(0, bytes);
}

size_t StoredBytes(const Store& store, std::string_view prefix) {
  size_t bytes = 0;
  const auto add = [&](std::string_view, std::string_view value) {
    bytes += value.size();
    return true;
  };
  EXPECT_TRUE(store.Scan(prefix, PrefixEnd(prefix), false, add).ok());
  return bytes;
}

std::optional<parts::Joined> JoinTree(const parts::Tree& tree) {
  return parts::Join(tree.root, [&](const Digest& digest) {
    return tree.parts.contains(digest) ? std::optional(tree.parts.at(digest)) : std::nullopt;
  });
}

TEST(PartTree, JoinsWhatItSplits) {
  for (const std::string& body : {Digits(1), Digits(32), Digits(1024), Digits(300'000),
                                  std::string(limits::kMaxQueryBytes, '\0')}) {
    EXPECT_TRUE(JoinTree(parts::Split(body)).value().body == body) << body.size();
  }
}

TEST(PartTree, RejectsTreesThatExpandBeyondTheLimits) {
  const auto repeated = [](size_t leaf_bytes, std::string_view levels) {
    parts::Tree tree;
    std::string part(1 + leaf_bytes, '\0');
    for (const char level : levels) {
      const Digest below = Sha256(part);
      tree.parts[below] = part;
      part.assign(1, level);
      for (int i = 0; i < 64; ++i) part += below.View();
    }
    tree.parts[tree.root = Sha256(part)] = part;
    return JoinTree(tree).has_value();
  };
  EXPECT_TRUE(repeated(4096, "\1\2"));
  EXPECT_FALSE(repeated(4097, "\1\2"));
  EXPECT_FALSE(repeated(1, "\1\2\3"));
  EXPECT_FALSE(repeated(1, "\1\1"));
  EXPECT_FALSE(repeated(0, "\1"));
  EXPECT_FALSE(repeated(parts::kMaxPartBytes, "\1"));
}

TEST(PartStore, KeepsExactlyTheNeededPartsIfWritesAreLateOrLost) {
  std::mt19937_64 random(1);
  MemStore store;
  PartStore kept = *PartStore::Open(store);
  std::map<RoundId, std::string> bodies, durable;
  WriteBatch writes;
  for (int step = 0; step < 600; ++step) {
    std::string body = Digits(30'000);
    body.insert(random() % 6 * 5'000, std::string(40'000, 'x'));
    const RoundId round{Sha256(body)};
    if (bodies.erase(round) > 0) {
      kept.Release(round, &writes);
    } else {
      kept.Add(round, bodies[round] = body, &writes);
    }
    const uint64_t next = random() % 8;
    if (next > 2) continue;
    if (next == 0) {  // a crash
      kept = *PartStore::Open(store);
      bodies = durable;
    } else {
      ASSERT_TRUE(store.WriteSynced(writes).ok());
      durable = bodies;
    }
    writes = {};
    std::map<Digest, std::string> needed;
    for (const auto& [id, text] : bodies) needed.merge(parts::Split(text).parts);
    size_t bytes = 0;
    for (const auto& [digest, part] : needed) bytes += parts::Read(store, digest).value().size();
    ASSERT_EQ(StoredBytes(store, keys::kPart), bytes) << step;
    ASSERT_EQ(kept.bytes(), bytes);
  }
}

TEST(PartStore, AfterARecountNoRoundReliesOnALostPart) {
  MemStore store;
  PartStore kept = *PartStore::Open(store);
  WriteBatch damage, recount;
  const PartStore::Added intact = kept.Add({Sha256("a")}, Digits(50'000), &damage);
  const PartStore::Added broken = kept.Add({Sha256("b")}, Digits(90'000), &damage);
  damage.Delete(keys::OfPart(keys::kPart, Sha256(broken.fresh.back())));
  ASSERT_TRUE(store.WriteSynced(damage).ok());
  EXPECT_TRUE(absl::IsDataLoss(parts::ReadBody(store, broken.root).status()));
  kept = *PartStore::Open(store);
  ASSERT_TRUE(kept.Recount(&recount).ok());
  const Digest again = kept.Add({Sha256("c")}, Digits(90'000), &recount).root;
  ASSERT_TRUE(store.WriteSynced(recount).ok());
  EXPECT_TRUE(parts::ReadBody(store, intact.root).ok());
  EXPECT_TRUE(parts::ReadBody(store, again).ok());
  EXPECT_EQ(kept.bytes(), StoredBytes(store, keys::kPart));
}

class LongConversation : public ::testing::Test {
 protected:
  LongConversation() {
    world_.tamper = [this](int, int, peer::v1::Frame frame) {
      EXPECT_LE(frame.ByteSizeLong(), limits::kMaxFrameBytes);
      sent_ += frame.ByteSizeLong();
      return frame;
    };
    world_.Run(100);
  }
  bool Finishes(const RoundId& round) {
    return world_.RunUntil([&] { return world_.AllHaveRecord(round); }, 9'000);
  }
  size_t PartBytes(int node) { return StoredBytes(*world_.node(node).store, keys::kPart); }

  size_t sent_ = 0;
  World world_{{.configure = [](int, Replica::Options& o) { o.retention.bytes = 300'000; }}};
};

TEST_F(LongConversation, AStepCostsOnlyItsNewPartsAlsoAtANodeThatMissedIt) {
  constexpr size_t kBytes = 5'000'000;
  ASSERT_TRUE(Finishes(world_.Submit(0, Digits(kBytes))));
  EXPECT_LT(sent_, 7 * kBytes);
  sent_ = 0;
  const size_t stored = PartBytes(3);
  world_.Crash(3);
  const std::string edited = "Earlier. " + Digits(kBytes + 4'000);
  const RoundId round = world_.Submit(1, edited);
  ASSERT_TRUE(Finishes(round));
  world_.Start(3);
  ASSERT_TRUE(Finishes(round));
  EXPECT_LT(sent_, 250'000u);
  EXPECT_LT(PartBytes(3) - stored, 30'000u);
  const CheckedBundle proof = world_.Proof(3, round).value();
  EXPECT_TRUE(proof.query.messages.back().content == edited);
  EXPECT_EQ(archive::ReadSummary(*world_.node(3).store, round)->bundle_bytes(), proof.bytes.size());
}

TEST_F(LongConversation, ASponsorThatWithholdsAPartStallsOnlyItsOwnRound) {
  world_.tamper = [](int from, int, peer::v1::Frame frame) {
    if (from == 0 && frame.query_offer().parts_size() > 0) {
      frame.mutable_query_offer()->mutable_parts()->RemoveLast();
    }
    if (from == 0 && frame.has_parts()) frame.mutable_parts()->mutable_parts(0)->back() ^= 1;
    return frame;
  };
  EXPECT_FALSE(Finishes(world_.Submit(0, Digits(200'000))));
  EXPECT_EQ(PartBytes(1) + StoredBytes(*world_.node(1).store, keys::kJournal), 0u);
  EXPECT_TRUE(Finishes(world_.Submit(1, Digits(1'500'000, 2))));
}

TEST_F(LongConversation, ANodeThatLacksPartsDoesNotRepeatItsRequestsWithoutPause) {
  world_.model_ms = 60'000;
  int requests = 0;
  world_.tamper = [&](int, int to, peer::v1::Frame frame) -> std::optional<peer::v1::Frame> {
    requests += frame.want().query();
    if (to == 3 && (frame.has_parts() || frame.query_offer().parts_size() > 0)) return std::nullopt;
    return frame;
  };
  world_.Submit(0, Digits(20'000));
  world_.Run(5'000);
  EXPECT_LT(requests, 60);
}

TEST_F(LongConversation, RetentionFreesBytesButNoPartOfAKeptRound) {
  std::vector<RoundId> rounds;
  for (const std::string& text : {Digits(200'000), Digits(200'000, 2), Digits(210'000)}) {
    rounds.push_back(world_.Submit(0, text, 5'000));
    world_.Crash(0);
    EXPECT_EQ(CheckDatabase(*world_.node(0).store, world_.roster(), {})->open_rounds, 1u);
    world_.Start(0);
    ASSERT_TRUE(Finishes(rounds.back()));
  }
  world_.Run(61'000);
  EXPECT_FALSE(world_.Proof(0, rounds[1]));
  EXPECT_TRUE(world_.Proof(0, rounds[2]));
  EXPECT_LT(PartBytes(0), 220'000u);
}

TEST_F(LongConversation, ARecountKeepsARecordThatLostTheEntryOfItsRoot) {
  const RoundId round = world_.Submit(0, Digits(20'000));
  ASSERT_TRUE(Finishes(round));
  MemStore& store = *world_.node(0).store;
  WriteBatch damage, recount;
  damage.Delete(keys::OfRound(keys::kRoot, round));
  ASSERT_TRUE(store.WriteSynced(damage).ok());
  ASSERT_TRUE(PartStore::Open(store)->Recount(&recount).ok());
  ASSERT_TRUE(store.WriteSynced(recount).ok());
  EXPECT_TRUE(world_.Proof(0, round));
}

TEST_F(LongConversation, TheOpenRoundsOfASponsorHaveALimitInBytes) {
  for (int node = 1; node < 4; ++node) world_.Crash(node);
  for (int i = 0; i < 5; ++i) {
    world_.Submit(0, std::string(limits::kMaxQueryBytes - 1'000, 'x'));
    // The second to the fourth wait for the first.
    EXPECT_EQ(world_.submitted && absl::IsResourceExhausted(world_.submitted->status()), i == 4);
  }
}

}  // namespace
}  // namespace decentd::testing
