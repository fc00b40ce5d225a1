#include "node/spending/spending.h"

#include <gtest/gtest.h>

#include <atomic>
#include <filesystem>
#include <fstream>
#include <random>
#include <thread>
#include <utility>

#include "node/spending/folder_ledger.h"

namespace decentd::spending {
namespace {

class SpendingTest : public ::testing::Test {
 protected:
  SpendingTest() {
    EXPECT_NE(mkdtemp(folder_.data()), nullptr);
    ledger_ = std::make_unique<FolderLedger>(folder_);
  }
  ~SpendingTest() override { std::filesystem::remove_all(folder_); }

  Spending Node(const std::string& name, const Limits& limits) {
    return {*ledger_, {.node = name, .limits = limits, .now_unix_ms = [this] { return now_; }}};
  }
  static Payer Member(const std::string& name) { return {{name, name}, name == "self", 4}; }
  static auto Reserve(Spending& node, const std::string& member, size_t tokens, int judged = 0) {
    Query query;
    query.messages = {{"user", std::string(tokens * 10 / 3, 'a')}};
    return node.Reserve(Member(member), {query, true, judged});
  }
  static Usage Report(uint64_t prompt, uint64_t reply) { return {prompt, reply, {}, {}}; }
  Row Sum() {
    Row sum;
    for (const Row& row : ledger_->Read({Book::kMembers, now_ / kDayMs}).value_or(Rows())) {
      sum.reported += row.reported;
      sum.estimated += row.estimated;
      sum.reserved += row.reserved;
    }
    return sum;
  }

  std::string folder_ = ::testing::TempDir() + "ledger-XXXXXX";
  std::unique_ptr<FolderLedger> ledger_;
  int64_t now_ = 0;
  const Limits limits_{.total = {.tokens = 40'000}};
};

TEST_F(SpendingTest, EachKindOfSponsorHasItsAllowance) {
  Spending node = Node("a", limits_);
  for (const auto& [member, tokens] : {std::pair("self", 40'000), {"bob", 10'000}, {"", 2'500}}) {
    EXPECT_TRUE(Reserve(node, member, tokens - 50).ok()) << member;
    EXPECT_FALSE(Reserve(node, member, tokens + 50).ok()) << member;
  }
}

TEST_F(SpendingTest, TheSheetIsReservedWithTheAnswer) {
  Spending node = Node("a", limits_);
  EXPECT_FALSE(Reserve(node, "bob", 6'000, 4).ok());
  const auto round = *Reserve(node, "bob", 4'000, 4);
  (*round->Begin(Phase::kAnswer, 4'000))(Report(4'000, 100));
  EXPECT_FALSE(Reserve(node, "bob", 2'000).ok());
  EXPECT_TRUE(round->Begin(Phase::kSheet, 5'000).ok());
}

TEST_F(SpendingTest, AFurtherSponsorPaysIfTheFirstExhaustsItself) {
  Spending node = Node("a", limits_);
  const auto honest = *Reserve(node, "dave", 100), own = *Reserve(node, "dave", 100);
  (*own->Begin(Phase::kAnswer, 100))(Report(100, 10'000));
  EXPECT_FALSE(honest->Begin(Phase::kAnswer, 100).ok());
  honest->AddPayer(Member("bob"));
  EXPECT_TRUE(honest->Begin(Phase::kAnswer, 100).ok());
}

TEST_F(SpendingTest, AReservationStaysWithinItsShare) {
  Spending node = Node("a", limits_);
  (*(*Reserve(node, "dave", 10))->Begin(Phase::kAnswer, 10))(Report(10, 9'000));
  const auto open = *Reserve(node, "dave", 10, 4);
  EXPECT_TRUE(Reserve(node, "self", 29'000).ok());
}

TEST_F(SpendingTest, MidnightRenewsTheBudgetAndKeepsReservations) {
  Spending node = Node("a", limits_);
  const auto round = *Reserve(node, "bob", 4'000, 4);
  const RequestEnded ended = *round->Begin(Phase::kAnswer, 4'000);
  now_ += kDayMs;
  ended(Report(4'000, 50'000));
  EXPECT_FALSE(Reserve(node, "bob", 6'000).ok());
  EXPECT_TRUE(Reserve(node, "bob", 3'000).ok());
  EXPECT_EQ(SumSince(*ledger_, Book::kMembers, 0)->front().spent().tokens, 54'000);
  EXPECT_EQ(SumSince(*ledger_, Book::kMembers, 1)->front().spent().tokens, 0);
}

TEST_F(SpendingTest, ARestartFreesReservationsAndKeepsRunningCalls) {
  Spending killed = Node("a", limits_);
  const auto round = *Reserve(killed, "bob", 4'000, 4);
  ASSERT_TRUE(round->Begin(Phase::kAnswer, 4'000).ok());
  Node("b", limits_);
  EXPECT_GT(Sum().reserved.tokens, 4'000);
  Node("a", limits_);
  EXPECT_EQ(Sum().reserved.tokens, 0);
  EXPECT_GE(Sum().estimated.tokens, 4'000);
}

TEST_F(SpendingTest, ADamagedFileStopsOnlyNodesWithALimit) {
  const std::string file = folder_ + "/1970-01-01.members";
  std::ofstream(file) << std::string(512, '\0');
  Spending limited = Node("a", limits_), unlimited = Node("b", {});
  const auto round = Reserve(limited, "bob", 10);
  ASSERT_TRUE(round.ok()) << "an appended row that a power cut has lost";
  std::filesystem::resize_file(file, 700);
  EXPECT_TRUE(absl::IsUnavailable((*round)->Begin(Phase::kAnswer, 10).status()));
  EXPECT_TRUE((*Reserve(unlimited, "bob", 10))->Begin(Phase::kAnswer, 10).ok());
  EXPECT_EQ(std::filesystem::file_size(file), 700U);
}

TEST_F(SpendingTest, AnOlderCopyChangesNothingAndANewerOneReplacesIt) {
  std::mt19937 random(74);
  Spending node = Node("a", {});
  MemoryLedger copy;
  std::array<RequestEnded, 3> running;
  for (int step = 0; step < 200; ++step) {
    RequestEnded& call = running[random() % running.size()];
    if (call) {
      std::exchange(call, nullptr)(Report(1 + random() % 500, random() % 500));
    } else {
      call = *(*Reserve(node, "bob", 10))->Begin(Phase::kAnswer, 300);
    }
    const Rows present = *node.ReadToday();
    ASSERT_TRUE(MergeLedger(copy, *ledger_).ok());
    ASSERT_EQ(*node.ReadToday(), present);
    if (random() % 4 != 0) continue;
    ASSERT_TRUE(MergeLedger(*ledger_, copy).ok());
    ASSERT_EQ(*copy.Read({}), present);
  }
}

TEST_F(SpendingTest, TestsCountBesideTheReservationsOfARunningNode) {
  Spending node = Node("a", limits_);
  const auto round = Reserve(node, "self", 30'000);
  Spending tests = Node(kTests, limits_);
  EXPECT_FALSE(tests.ForTests()->Begin(Phase::kAnswer, 20'000).ok());
  EXPECT_TRUE((*Reserve(tests, "bob", 5'000))->Begin(Phase::kAnswer, 5'000).ok());
  EXPECT_EQ(SumSince(*ledger_, Book::kMembers, 0)->front().account.name, kTests);
}

TEST_F(SpendingTest, NodesThatShareALedgerExceedItOnlyByTheirRunningCalls) {
  constexpr int kNodes = 4, kMaxTokens = 500;
  std::atomic<int64_t> billed = 0, reported = 0;
  const auto run = [&](int seed) {
    std::mt19937 random(seed);
    Spending node = Node(std::to_string(seed), limits_);
    std::array<std::shared_ptr<Reservation>, 3> rounds;
    for (int step = 0; step < 200; ++step) {
      auto& round = rounds[random() % rounds.size()];
      const auto prompt = static_cast<int>(1 + random() % kMaxTokens);
      const auto reply = static_cast<int>(random() % kMaxTokens);
      if (random() % 2 == 0) round = Reserve(node, "self", prompt, 1).value_or(nullptr);
      if (round == nullptr) continue;
      const auto ended = round->Begin(Phase::kAnswer, prompt);
      if (!ended.ok()) continue;
      billed += prompt;
      if (random() % 4 == 0) continue;  // cancelled
      billed += reply;
      reported += prompt + reply;
      (*ended)(Report(prompt, reply));
    }
  };
  std::vector<std::jthread> threads;
  for (int seed = 0; seed < kNodes; ++seed) threads.emplace_back(run, seed);
  threads.clear();
  EXPECT_GT(billed, 20'000);
  EXPECT_LE(billed, 40'000 + kNodes * 2 * kMaxTokens);
  EXPECT_EQ(Sum().reported.tokens, reported);
  EXPECT_GE(Sum().spent().tokens, billed);
  EXPECT_EQ(Sum().reserved, Amount());
}

}  // namespace
}  // namespace decentd::spending
