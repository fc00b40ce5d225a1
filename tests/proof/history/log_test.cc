#include "node/proof/history/log.h"

#include <gtest/gtest.h>

#include "storage/mem_store.h"
#include "tests/proof/history/samples.h"

namespace decentd::history {
namespace {

class HistoryLog : public ::testing::Test {
 protected:
  void SetUp() override { ASSERT_TRUE(log.Append(SampleLeaves(0, 10), {}).ok()); }

  Log Reopened() { return Log::Open(store, KeyOf(0), 7, 2000).value(); }
  static bool HasRound(const Log& in, int64_t number) {
    return in.Had(SampleLeaf(number).round, number).value();
  }
  // The numbers of the rounds in the first page.
  static std::string Numbers(const Log& in) {
    const Checkpoint head = in.checkpoint();
    const Page page = Page::Verify(in.Read(0, head.size).value().Encode(), head).value();
    std::string numbers;
    for (const Page::Entry& entry : page.entries) {
      Append(numbers, Leaf::Decode(entry.leaf).value().unix_ms);
    }
    return numbers;
  }

  MemStore store;
  Log log = Log::Open(store, KeyOf(0), 7, 1000).value();
};

TEST_F(HistoryLog, AppendsEachDecisionOnce) {
  const uint64_t writes = store.writes();
  ASSERT_TRUE(log.Append(SampleLeaves(0, 10), {}).ok());
  EXPECT_EQ(store.writes(), writes);

  Leaf later = SampleLeaf(3), other_verdict = SampleLeaf(4);
  later.unix_ms = 99;
  other_verdict.verdict = "other";
  WriteBatch beside;
  beside.Put("beside", "1");
  ASSERT_TRUE(log.Append({later, SampleLeaf(11), SampleLeaf(11), other_verdict}, beside).ok());
  EXPECT_EQ(store.writes(), writes + 1);
  EXPECT_TRUE(store.Get("beside").ok());
  EXPECT_EQ(Numbers(Reopened()), "0123456789114");
  EXPECT_EQ(Reopened().checkpoint(), log.checkpoint());
}

TEST_F(HistoryLog, PruningKeepsTheCheckpointAndAllProofs) {
  const Checkpoint head = log.checkpoint();
  TreeInMemory tree;
  for (const Leaf& leaf : SampleLeaves(0, 10)) tree.Append(leaf.Encode());
  ASSERT_EQ(head.root, tree.frontier.Root());
  const std::pair<uint64_t, const char*> steps[] = {
      {0, "0123456789"}, {10, "0123456789"}, {9, "123456789"}, {3, "789"}, {5, "789"}, {1, "9"}};
  for (const auto& [max_leaves, kept] : steps) {
    EXPECT_FALSE(log.Prune(max_leaves).value());
    log = Reopened();
    EXPECT_EQ(Numbers(log), kept);
    EXPECT_EQ(log.checkpoint(), head);
    for (int i = 0; i < 10; ++i) {
      EXPECT_EQ(log.Inclusion(i, 10).value(), InclusionProof(tree.subtrees(), i, 10));
      EXPECT_EQ(log.Consistency(i, 10).value(), ConsistencyProof(tree.subtrees(), i, 10));
      EXPECT_TRUE(HasRound(log, i));  // otherwise each start would append its record again
    }
    EXPECT_FALSE(HasRound(log, 10));
  }
  int keys = 0;
  const auto count = [&](std::string_view, std::string_view) { return ++keys > 0; };
  for (const std::string_view prefix : {kLeafKeys, kLoggedKeys}) {
    ASSERT_TRUE(store.Scan(prefix, PrefixEnd(prefix), false, count).ok());
  }
  EXPECT_EQ(keys, 2);
  EXPECT_TRUE(Page::Verify(log.Read(0, 4).value().Encode(), {{}, 4, tree.RootAt(4)}));
}

TEST_F(HistoryLog, ReadsAndPrunesOnePageAtATime) {
  ASSERT_TRUE(log.Append(SampleLeaves(10, Page::kMaxLeaves + 3), {}).ok());
  const Checkpoint head = log.checkpoint();
  const Page page = Page::Verify(log.Read(1, head.size).value().Encode(), head).value();
  EXPECT_EQ(page.entries.size(), Page::kMaxLeaves);
  EXPECT_TRUE(log.Prune(1).value());
  EXPECT_EQ(log.pruned(), Page::kMaxLeaves);
  EXPECT_FALSE(log.Prune(1).value());
  EXPECT_EQ(log.pruned(), head.size - 1);
}

TEST_F(HistoryLog, APrunedRosterIsNotAppendedAgain) {
  const Leaf roster{.type = Leaf::Type::kRoster, .unix_ms = 500};
  ASSERT_TRUE(log.Append({roster, SampleLeaf(10)}, {}).ok());
  ASSERT_TRUE(log.Prune(1).ok());
  ASSERT_TRUE(log.Append({roster}, {}).ok());
  EXPECT_EQ(Numbers(log), "10");
  EXPECT_FALSE(HasRound(log, 11));
}

TEST_F(HistoryLog, AnotherKeyOrDatabaseBeginsALaterLog) {
  // The clock can be behind the beginning of the old log.
  const struct {
    int owner;
    uint32_t database;
    int64_t unix_ms;
    uint64_t began;
  } cases[] = {{0, 8, 5000, 5000}, {0, 8, 10, 1001}, {1, 7, 5000, 5000}};
  ASSERT_TRUE(log.Prune(5).ok());
  WriteBatch witnessed;
  witnessed.Put(Concat(kWitnessKeys, "peer"), "note");
  ASSERT_TRUE(store.WriteSynced(witnessed).ok());
  for (const auto& one : cases) {
    const auto copy = store.Clone();
    Log next = Log::Open(*copy, KeyOf(one.owner), one.database, one.unix_ms).value();
    const Checkpoint empty{{KeyOf(one.owner), one.began, one.database}, 0, Sha256("")};
    EXPECT_EQ(next.checkpoint(), empty);
    EXPECT_EQ(Log::Open(*copy, KeyOf(one.owner), one.database, 9000).value().checkpoint(), empty);
    EXPECT_FALSE(HasRound(next, 1) || HasRound(next, 8));
    ASSERT_TRUE(next.Append(SampleLeaves(7, 9), {}).ok());
    EXPECT_EQ(Numbers(next), "78");
    EXPECT_TRUE(copy->Get(Concat(kWitnessKeys, "peer")).ok());
  }
}

TEST_F(HistoryLog, ADamagedHeadDeletesNothing) {
  const std::string head = store.Get(kHeadKey).value();
  const auto open_with = [&](const std::string& bytes, uint32_t database) {
    WriteBatch writes;
    writes.Put(std::string(kHeadKey), bytes);
    EXPECT_TRUE(store.WriteSynced(writes).ok());
    return Log::Open(store, KeyOf(0), database, 2000);
  };
  EXPECT_TRUE(absl::IsDataLoss(open_with(head + "x", 7).status()));
  EXPECT_TRUE(absl::IsDataLoss(open_with(head.substr(0, 60), 7).status()));
  EXPECT_EQ(Numbers(open_with(head, 7).value()), "0123456789");
  EXPECT_EQ(Numbers(open_with(head + "x", 8).value()), "");
}

TEST_F(HistoryLog, AFailedWriteChangesNothing) {
  const Checkpoint head = log.checkpoint();
  const absl::Status full = absl::ResourceExhaustedError("full");
  store.FailNextWrites(full, 3);
  EXPECT_EQ(log.Append({SampleLeaf(10)}, {}), full);
  EXPECT_EQ(log.Prune(2).status(), full);
  EXPECT_EQ(Log::Open(store, KeyOf(0), 8, 2000).status(), full);
  EXPECT_EQ(log.checkpoint(), head);
  ASSERT_TRUE(log.Append({SampleLeaf(10)}, {}).ok());
  EXPECT_EQ(Numbers(Reopened()), "012345678910");
}

TEST_F(HistoryLog, RejectsPositionsOutsideIt) {
  const std::pair<uint64_t, uint64_t> cases[] = {{0, 11}, {6, 5}, {1, 0}, {~0ull, 10}, {1, ~0ull}};
  for (const auto& [from, size] : cases) {
    EXPECT_TRUE(absl::IsInvalidArgument(log.Inclusion(from, size).status()));
    EXPECT_TRUE(absl::IsInvalidArgument(log.Consistency(from, size).status()));
    EXPECT_TRUE(absl::IsInvalidArgument(log.Read(from, size).status()));
  }
  EXPECT_TRUE(absl::IsInvalidArgument(log.Inclusion(10, 10).status()));
  EXPECT_TRUE(absl::IsInvalidArgument(log.Inclusion(0, 0).status()));
}

}  // namespace
}  // namespace decentd::history
