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
  // The request of a round that has been admitted.
  static auto Begin(RoundBudget& round, int64_t prompt, ReplyRange range = {},
                    Phase phase = Phase::kAnswer) {
    return round.Begin({phase, prompt, range});
  }
  static void Spend(Spending& node, const std::string& member, uint64_t tokens) {
    (*Begin(**Reserve(node, member, 1), 1))->End(Report(1, tokens - 1), 0);
  }
  static Usage Report(uint64_t prompt, uint64_t reply) { return {prompt, reply, {}, {}}; }
  Row Sum() {
    Row sum;
    for (const Row& row : ledger_->Read({Book::kMembers, now_ / kDayMs}).value_or(Rows())) {
      sum.reported += row.reported;
      sum.estimated += row.estimated;
      sum.pending.forecast += row.pending.forecast;
      sum.pending.running += row.pending.running;
    }
    return sum;
  }

  std::string folder_ = ::testing::TempDir() + "ledger-XXXXXX";
  std::unique_ptr<FolderLedger> ledger_;
  int64_t now_ = 0;
  const Limits limits_{.total = {.tokens = 40'000}};
};

TEST_F(SpendingTest, EachKindOfSponsorHasItsAllowance) {
  Limits limits = limits_;
  limits.members = {{"carol", {.tokens = 20'000}}, {"dave", {.tokens = 0}}};
  Spending node = Node("a", limits);
  for (const auto& [member, tokens] :
       {std::pair("self", 40'000), {"bob", 10'000}, {"carol", 20'000}, {"", 2'500}}) {
    EXPECT_TRUE(Reserve(node, member, tokens - kShortReplyTokens - 50).ok()) << member;
    EXPECT_FALSE(Reserve(node, member, tokens - kShortReplyTokens + 50).ok()) << member;
  }
  EXPECT_TRUE(absl::IsResourceExhausted(Reserve(node, "dave", 1).status()));
}

TEST_F(SpendingTest, ALimitByNameLeavesTheOtherMembersRequestsUnchanged) {
  Spending node = Node("a", {.members = {{"dave", {.tokens = 1'000}}}});
  EXPECT_TRUE((*Begin(**Reserve(node, "dave", 1), 1))->binds());
  EXPECT_FALSE((*Begin(**Reserve(node, "bob", 1), 1))->binds());
}

TEST_F(SpendingTest, AFreeModelNeedsNoDollars) {
  Spending node = Node("a", {.total = {.micro_usd = 0}});
  EXPECT_FALSE((*Begin(**Reserve(node, "bob", 1, 4), 1))->binds());
}

TEST_F(SpendingTest, ALimitBeginsModestlyAndGrowsAfterACut) {
  Spending node = Node("a", {.total = {.tokens = 1'280'000}});
  const auto limit = [&](const std::string& member, ReplyRange range) {
    const auto cover = Begin(**Reserve(node, member, 1), 0, range);
    if (!cover.ok()) return int64_t{0};
    (*cover)->End({0, 0, 0, {}}, 0);
    return (*cover)->reply_tokens();
  };
  EXPECT_EQ(limit("self", {}), 8'192);
  EXPECT_EQ(limit("bob", {}), 8'192);
  EXPECT_EQ(limit("bob", {.max = 100}), 100);
  EXPECT_EQ(limit("bob", {.thoughts = 10'000}), 18'192);
  EXPECT_EQ(limit("bob", {.cut_at = 8'192}), 65'536);
  EXPECT_EQ(limit("bob", {.cut_at = 65'536}), 320'000) << "what the share can pay";
  EXPECT_EQ(limit("bob", {.cut_at = 320'000}), 0);
}

TEST_F(SpendingTest, AReplyThatIsReadLiveGetsATenthOfTheMoneyAndMoreAfterACut) {
  Spending node = Node("a", {});
  const auto limit = [&](int64_t budget, ReplyRange range = {}, bool is_cut = false) {
    node.Flush();
    node.SetLimits({.total = {.tokens = Sum().spent().tokens + budget}});
    const auto cover = *(*Reserve(node, "self", 1))->Begin({.reply = range, .is_read_live = true});
    cover->End(Report(1, is_cut ? cover->reply_tokens() : 1), 0);
    return cover->reply_tokens();
  };
  EXPECT_EQ(limit(500'000), 32'768);
  EXPECT_EQ(limit(200'000), 20'000);
  EXPECT_EQ(limit(20'000), 8'192) << "never less than for other replies";
  EXPECT_EQ(limit(500'000, {.max = 30'000}, /*is_cut=*/true), 30'000);
  EXPECT_EQ(limit(100'000, {}, /*is_cut=*/true), 10'000) << "the client's own limit was no cut";
  EXPECT_EQ(limit(100'000), 20'000);
  EXPECT_EQ((*Begin(**Reserve(node, "self", 1), 1))->reply_tokens(), 8'192);
}

TEST_F(SpendingTest, ARefusalBeginsWithItsSums) {
  Spending node = Node("a", {.total = {.tokens = 100}});
  const std::string message(Reserve(node, "self", 1).status().message());
  EXPECT_TRUE(message.starts_with("over ")) << "peers rely on this word";
  EXPECT_LT(message.find("100 tokens"), message.find("spending.max_tokens_per_day"));
}

TEST_F(SpendingTest, ACallWaitsForRunningOnesAndIsRefusedForSpentOnes) {
  Spending node = Node("a", limits_), other = Node("b", limits_);
  const auto first = *Reserve(node, "bob", 10), second = *Reserve(other, "bob", 10);
  auto running = *Begin(*first, 1'700);
  EXPECT_EQ(*Begin(*second, 10), nullptr);
  running->End(Report(1'700, 10), 0);
  running = *Begin(*first, 10);
  EXPECT_EQ(*Begin(*second, 10), nullptr);
  running = nullptr;  // cancelled
  node.Flush();
  EXPECT_TRUE(absl::IsResourceExhausted(Begin(*second, 10).status()));
}

TEST_F(SpendingTest, NobodyWaitsLongForTheCallsOfADeadProcess) {
  Spending dead = Node("a", limits_), other = Node("b", limits_);
  const auto running = *Begin(**Reserve(dead, "bob", 10), 10);
  const auto round = *Reserve(other, "bob", 10);
  EXPECT_EQ(*Begin(*round, 10), nullptr);
  now_ += 20'000;
  EXPECT_EQ((*Begin(*round, 10))->reply_tokens(), 10'000 - 8'202 - 10);
}

TEST_F(SpendingTest, NobodyWaitsLongForALateCall) {
  Spending slow = Node("a", limits_), other = Node("b", limits_);
  const auto late = *Begin(**Reserve(slow, "bob", 10), 10);
  const auto round = *Reserve(other, "bob", 10);
  late->Abandon();
  EXPECT_EQ(*Begin(*round, 10), nullptr) << "its report can be close";
  now_ += 5'000;
  slow.Flush();
  EXPECT_EQ((*Begin(*round, 10))->reply_tokens(), 10'000 - 8'202 - 10);
}

TEST_F(SpendingTest, NobodyWaitsForAStoppedStream) {
  Spending node = Node("a", limits_);
  const auto stream = *Begin(**Reserve(node, "bob", 10), 10);
  const auto round = *Reserve(node, "bob", 10);
  stream->Abandon();
  stream->OnStoppedStream();
  EXPECT_NE(*Begin(*round, 10), nullptr);
}

class CircuitBreakerTest : public SpendingTest {
 protected:
  auto Call(const std::string& member = "self") {
    return (*Reserve(node_, member, 1))->Begin({.reply = ReplyRange(), .probe_prompt_tokens = 10});
  }
  // Returns whether the call has begun with a probe, which gets a reply.
  bool MissRound() {
    std::unique_ptr<ReservedCost> request = *Call();
    const bool is_probe = request->is_probe();
    if (is_probe) {
      request->End(Report(10, kProbeReplyTokens), 0);
      request = *Call();
    }
    late_.emplace_back(std::move(request))->Abandon();
    return is_probe;
  }

  Spending node_ = Node("a", {.total = {.tokens = 490'000}});  // about 60 requests
  std::vector<std::unique_ptr<ReservedCost>> late_;
};

TEST_F(CircuitBreakerTest, AThinkerMissesNoQuestionUntilItHoldsAThird) {
  int probes = 0;
  for (int question = 0; question < 20; ++question) probes += MissRound();
  EXPECT_EQ(probes, 3);
  (*Call())->End(Report(10, kProbeReplyTokens), 0);
  EXPECT_TRUE(absl::IsResourceExhausted(Call().status()));
  EXPECT_FALSE((*Call("bob"))->is_probe()) << "each payer has its own bound";
  late_.front()->End(Report(1, 100), 0);
  EXPECT_FALSE(MissRound());
}

TEST_F(CircuitBreakerTest, StoppedStreamsAreNotSilentAndDelayNoCall) {
  for (int stop = 0; stop < 20; ++stop) {
    const auto round = *Reserve(node_, "self", 1);
    const auto& stream = late_.emplace_back(
        *round->Begin({.reply = ReplyRange(), .probe_prompt_tokens = 10, .is_read_live = true}));
    ASSERT_TRUE(stream != nullptr && !stream->is_probe()) << stop;
    stream->Abandon();
    stream->OnStoppedStream();
    stream->OnStoppedStream();
  }
  EXPECT_EQ((*Call())->reply_tokens(), 8'192);
  for (int broken = 0; broken < 2; ++broken) late_[broken]->EndBroken(0);
  EXPECT_TRUE((*Call())->is_probe());
}

TEST_F(CircuitBreakerTest, CallsAwaitAFreshProbeAndAbstainUntilTheNextOne) {
  for (int question = 0; question < 5; ++question) EXPECT_FALSE(MissRound());
  const auto probe = *Call();
  EXPECT_EQ(probe->reply_tokens(), kProbeReplyTokens);
  EXPECT_EQ(*Call(), nullptr);
  now_ += 5'000;
  EXPECT_TRUE(absl::IsDeadlineExceeded(Call().status()));
  now_ += 7'200'000;
  EXPECT_TRUE((*Call())->is_probe());
  now_ -= 3'600'000;
  EXPECT_TRUE((*Call())->is_probe()) << "the clock was set back";
  late_.front()->End(Report(1, 100), 0);
  EXPECT_FALSE((*Call())->is_probe());
}

TEST_F(CircuitBreakerTest, BrokenProbesAreRepeatedAfterGrowingPauses) {
  for (int question = 0; question < 5; ++question) EXPECT_FALSE(MissRound());
  (*Call())->EndBroken(kProbeReplyTokens);
  for (const int64_t pause_ms : {1'000, 1'000, 2'000, 4'000}) {
    now_ += pause_ms - 1;
    EXPECT_EQ(*Call(), nullptr) << "the call waits, and does not abstain";
    now_ += 1;
    const auto probe = *Call();
    ASSERT_TRUE(probe != nullptr && probe->is_probe());
    probe->EndBroken(kProbeReplyTokens);
  }
  now_ += 5'000;
  EXPECT_TRUE(absl::IsDeadlineExceeded(Call().status()));
}

TEST_F(SpendingTest, AnAnswerLeavesTheMoneyOfItsSheet) {
  Spending node = Node("a", limits_);
  EXPECT_FALSE(Reserve(node, "bob", 4'500, 4).ok());
  const auto round = *Reserve(node, "bob", 3'000, 4), next = *Reserve(node, "bob", 2'000);
  const auto answer = *Begin(*round, 3'000);
  answer->End(Report(3'000, answer->reply_tokens()), 0);
  EXPECT_FALSE(Begin(*next, 2'000).ok());
  EXPECT_NE(*Begin(*round, 4'700, {}, Phase::kSheet), nullptr);
}

TEST_F(SpendingTest, ANewRoundNeverWaitsForForecasts) {
  Spending node = Node("a", {.total = {.tokens = 400'000}});
  std::vector<std::shared_ptr<RoundBudget>> rounds;
  for (;;) {
    const auto reserved = Begin(*rounds.emplace_back(*Reserve(node, "bob", 10, 4)), 10);
    if (!reserved.ok()) break;
    ASSERT_NE(*reserved, nullptr);
    (*reserved)->End(Report(10, 10), 0);
  }
  EXPECT_GT(rounds.size(), 16U);
  rounds.erase(rounds.begin());
  EXPECT_NE(*Begin(*rounds.back(), 10), nullptr);
}

TEST_F(SpendingTest, TheFirstLimitFollowsWholeRepliesOfItsPayerAndKind) {
  Spending node = Node("a", {.total = {.tokens = 1'000'000'000}});
  const auto limit = [&](const std::string& member, bool label, int64_t needed) {
    const auto reserved =
        *(*Reserve(node, member, 1))->Begin({Phase::kAnswer, 1, ReplyRange(), label});
    reserved->End(Report(1, std::min(needed, reserved->reply_tokens())), 0);
    return reserved->reply_tokens();
  };
  EXPECT_EQ(limit("bob", false, 1'000'000), 8'192);
  EXPECT_EQ(limit("bob", false, 7'000), 8'192);
  EXPECT_EQ(limit("bob", false, 100), 28'000);
  EXPECT_EQ(limit("carol", false, 100), 8'192);
  EXPECT_EQ(limit("bob", true, 900), 1'024);
  EXPECT_EQ(limit("bob", true, 900), 3'600);
  for (int i = 0; i < 15; ++i) EXPECT_GE(limit("bob", false, 100), 14'000);
  EXPECT_EQ(limit("bob", false, 100), 8'192);
}

TEST_F(SpendingTest, NotesAndRatesSurviveDamagedLines) {
  std::ofstream(folder_ + "/rates") << "a\tnan\t1\t1\t1\nb\t-1\t1\t1\t1\nc\t1\n";
  const ModelRates rates{Rates{0.1, 1.0 / 3}, Rates{0, 1e-7}};
  ledger_->WriteRates("d", {});
  ledger_->WriteRates("d", rates);
  EXPECT_EQ(ledger_->ReadRates(), (RatesByNode{{"d", rates}}));
  ledger_->AddNotes({}, "round", {"first", "second"});
  EXPECT_TRUE(ledger_->ClaimBill({}, "bill", "a"));
  EXPECT_FALSE(ledger_->ClaimBill({}, "bill", "b"));
  std::ofstream(folder_ + "/1970-01-01.members.claims", std::ios::app) << "round\tthi";
  EXPECT_EQ(ledger_->ReadNotes({}, "round"), (Notes{"first", "second"}));
}

TEST_F(SpendingTest, OneLongReplyRefusesNoShortQuestion) {
  Spending node = Node("a", {.total = {.tokens = 400'000}});
  const auto round = *Reserve(node, "bob", 10, 4);
  (*Begin(*round, 10))->End(Report(10, 8'000), 0);
  (*Begin(*round, 9'000, {.max = 40'000}, Phase::kSheet))->End(Report(9'000, 30'000), 0);
  std::vector<std::shared_ptr<RoundBudget>> rounds;
  for (int i = 0; i < 8; ++i) {
    EXPECT_TRUE(Begin(*rounds.emplace_back(*Reserve(node, "bob", 10, 4)), 10, {.max = 300}).ok());
  }
}

TEST_F(SpendingTest, AFurtherSponsorPaysIfTheFirstExhaustsItself) {
  Spending node = Node("a", limits_);
  const auto honest = *Reserve(node, "dave", 100);
  Spend(node, "dave", 10'000);
  EXPECT_FALSE(Begin(*honest, 100).ok());
  honest->AddPayer(Member("bob"));
  EXPECT_NE(*Begin(*honest, 100), nullptr);
}

TEST_F(SpendingTest, ARequestCountsForTheDayOnWhichItBegan) {
  Spending node = Node("a", limits_);
  const auto round = *Reserve(node, "bob", 100, 4);
  const auto cover = *Begin(*round, 100);
  now_ += kDayMs;
  cover->End(Report(100, 50'000), 0);
  EXPECT_NE(*Begin(*round, 100, {}, Phase::kSheet), nullptr);
  EXPECT_EQ(ledger_->Read({})->front().spent().tokens, 50'100);
  EXPECT_EQ(Sum().reported.tokens, 0);
}

TEST_F(SpendingTest, ARestartFreesReservationsAndKeepsRunningCalls) {
  Spending killed = Node("a", limits_);
  const auto round = *Reserve(killed, "self", 4'000, 4);
  const auto cover = *Begin(*round, 4'000);
  Node("b", limits_);
  EXPECT_GT(Sum().pending.forecast.tokens, 4'000);
  Node("a", limits_);
  EXPECT_EQ(Sum().pending, Pending());
  EXPECT_EQ(Sum().estimated.tokens, 4'000 + 8'192);
}

TEST_F(SpendingTest, ARowOfTheEarlierReleaseOpens) {
  std::string line = "a\tbob\tbob\t1\t9000\t0\t1\t900\t0\t5000\t0\t2\t";
  line.resize(511, ' ');
  std::ofstream(folder_ + "/1970-01-01.members") << line << "\n";
  Spending node = Node("b", limits_);
  EXPECT_EQ(Sum().spent().tokens, 9'900);
  EXPECT_FALSE(Reserve(node, "bob", 1).ok());
  EXPECT_NE(node.SpentLimit({Member("self"), Member("bob")}), "");
  node.SetLimits({.total = {.tokens = 80'000}});
  EXPECT_EQ(node.SpentLimit({Member("self"), Member("bob")}), "");
}

TEST_F(SpendingTest, ADamagedFileStopsOnlyLimitedCallsAndLosesNoReport) {
  const std::string file = folder_ + "/1970-01-01.members";
  std::ofstream(file) << std::string(512, '\0');
  Spending limited = Node("a", limits_), unlimited = Node("b", {});
  const auto round = *Reserve(limited, "bob", 10);
  ASSERT_TRUE(limited.ReadToday().ok()) << "an appended row that a power cut has lost";
  std::ofstream(file) << std::string(700, 'x');
  EXPECT_TRUE(absl::IsUnavailable(Begin(*round, 10).status()));
  Spend(unlimited, "bob", 77);
  EXPECT_EQ(std::filesystem::file_size(file), 700U);
  std::filesystem::remove(file);
  unlimited.Flush();
  EXPECT_EQ(Sum().spent(), (Amount{1, 77, 0}));
}

TEST_F(SpendingTest, AnOlderCopyChangesNothingAndANewerOneReplacesIt) {
  std::mt19937 random(74);
  Spending node = Node("a", {});
  MemoryLedger copy;
  std::array<std::unique_ptr<ReservedCost>, 3> running;
  for (int step = 0; step < 200; ++step) {
    std::unique_ptr<ReservedCost>& call = running[random() % running.size()];
    if (call) {
      std::exchange(call, nullptr)->End(Report(1 + random() % 500, random() % 500), 0);
    } else {
      call = *Begin(**Reserve(node, "bob", 10), 300);
    }
    const Rows present = *node.ReadToday();
    ASSERT_TRUE(MergeLedger(copy, *ledger_).ok());
    ASSERT_EQ(*node.ReadToday(), present);
    if (random() % 4 != 0) continue;
    ASSERT_TRUE(MergeLedger(*ledger_, copy).ok());
    ASSERT_EQ(*copy.Read({}), present);
  }
}

TEST_F(SpendingTest, TestsSpendFromTheTotal) {
  Spending node = Node("a", limits_), tests = Node(kTests, limits_);
  Spend(node, "self", 30'000);
  EXPECT_FALSE(Begin(*tests.ForTests(), 20'000).ok());
  EXPECT_NE(*Begin(**Reserve(tests, "bob", 5'000), 5'000), nullptr);
  EXPECT_EQ(SumSince(*ledger_, Book::kMembers, 0)->back().account.name, kTests);
}

TEST_F(SpendingTest, NodesThatShareALedgerStayWithinItsLimit) {
  constexpr int kNodes = 4;
  constexpr int64_t kLimit = 300'000;
  std::atomic<int64_t> billed = 0, reported = 0;
  const auto run = [&](int seed) {
    std::mt19937 random(seed);
    Spending node = Node(std::to_string(seed), {.total = {.tokens = kLimit}});
    std::array<std::shared_ptr<RoundBudget>, 3> rounds;
    for (int step = 0; step < 150; ++step) {
      auto& round = rounds[random() % rounds.size()];
      const auto prompt = static_cast<int64_t>(1 + random() % 500);
      if (random() % 2 == 0) round = Reserve(node, "self", prompt, 1).value_or(nullptr);
      if (round == nullptr) continue;
      const Phase phase = random() % 2 == 0 ? Phase::kAnswer : Phase::kSheet;
      const auto cover = Begin(*round, prompt, {.max = 20'000}, phase);
      if (!cover.ok() || *cover == nullptr) continue;
      const auto reply = std::min<int64_t>((*cover)->reply_tokens(), random() % 100'000);
      billed += prompt + reply;
      if (random() % 4 == 0) continue;  // cancelled
      reported += prompt + reply;
      (*cover)->End(Report(prompt, reply), 0);
    }
    rounds = {};
    node.Flush();
  };
  std::vector<std::jthread> threads;
  for (int seed = 0; seed < kNodes; ++seed) threads.emplace_back(run, seed);
  threads.clear();
  EXPECT_GT(billed, kLimit * 8 / 10);
  EXPECT_LE(billed, kLimit);
  EXPECT_EQ(Sum().reported.tokens, reported);
  EXPECT_GE(Sum().spent().tokens, billed);
  EXPECT_EQ(Sum().pending, Pending());
}

// The counts are those of OpenAI's tokenizer cl100k_base.
TEST(PromptTokens, CoverScriptsThatATokenizerSpellsInBytes) {
  const std::pair<std::string, int64_t> counts[] = {{"The capital is Canberra.", 5},
                                                    {"დედაქალაქი არის კანბერა.", 45},
                                                    {"రాజధాని కాన్బెర్రా.", 35},
                                                    {"မြို့တော်သည် ကင်ဘာရာ", 39},
                                                    {"រាជធានីគឺកង់បេរ៉ា", 29},
                                                    {"🦘🐨🦜", 9}};
  for (const auto& [text, count] : counts) {
    EXPECT_GE(PromptTokens(text), count) << text;
    EXPECT_LE(PromptTokens(text), 2 * count) << text;
  }
}

}  // namespace
}  // namespace decentd::spending
