// Three nodes with one ledger work through seeded questions, at unequal speeds and in virtual time.
#include <gtest/gtest.h>

#include <list>
#include <random>
#include <utility>

#include "node/spending/spending.h"

namespace decentd::spending {
namespace {

class NotingLedger final : public Ledger {
 public:
  absl::Status Update(const Page&, const std::function<void(Rows&)>& change) override {
    change(rows_);
    return absl::OkStatus();
  }
  absl::Status Sync(const Page&) override { return absl::OkStatus(); }
  absl::StatusOr<Rows> Read(const Page&) override { return rows_; }
  absl::StatusOr<std::vector<int64_t>> Days(Book) override { return std::vector<int64_t>{0}; }
  void AddNotes(const Page&, const std::string& subject, const Notes& notes) override {
    for (const std::string& note : notes) notes_[subject].push_back(note);
  }
  Notes ReadNotes(const Page&, const std::string& subject) override { return notes_[subject]; }
  void WriteRates(const std::string& node, const ModelRates& rates) override {
    rates_[node] = rates;
  }
  RatesByNode ReadRates() override { return rates_; }

 private:
  Rows rows_;
  std::map<std::string, Notes> notes_;
  RatesByNode rates_;
};

// A phase needs two members, and ends when all three have ended their calls.
class SharingCouncil {
 public:
  struct Result {
    int64_t billed = 0;
    int decided = 0, complete = 0;
    bool stalled = false;  // a call has waited while none ran
  };

  enum class Work : uint8_t { kMixed, kDisputedRows };

  SharingCouncil(unsigned seed, int64_t budget, Work work = Work::kMixed)
      : work_(work), random_(seed) {
    for (size_t i = 0; i < kNodes; ++i) {
      const auto price = static_cast<double>(Between(1, 5));
      Node& node = nodes_[i];
      node.rates = {price, 5 * price};
      node.call_time = Between(1, 30);
      const Tariff tariff([rates = node.rates](int64_t) { return rates; });
      node.spending.emplace(ledger_, Spending::Options{.node = std::to_string(i),
                                                       .limits = {.total = {.micro_usd = budget}},
                                                       .now_unix_ms = [] { return 0; },
                                                       .tariffs = {tariff, tariff},
                                                       .shares_ledger = true});
    }
  }

  Result Run(int questions, size_t concurrent) {
    while (questions > 0 || !rounds_.empty()) {
      for (Node& node : nodes_) node.spending->Flush();
      for (; questions > 0 && rounds_.size() < concurrent; --questions) Ask(questions);
      for (size_t i = 0; i < kNodes; ++i) StartCalls(i);
      if (result_.stalled) break;
      EndNextCall();
      rounds_.remove_if([this](Round& round) { return Advance(round); });
    }
    return result_;
  }

 private:
  static constexpr size_t kNodes = 3;
  static constexpr int kConcurrency = 4;
  struct Node {
    Rates rates;
    int64_t call_time = 0;
    int running = 0;
    std::optional<Spending> spending;
  };
  struct Call {
    std::shared_ptr<RoundBudget> budget{};
    std::unique_ptr<ReservedCost> reserved{};
    int64_t ends = 0, cut_at = 0;
    std::optional<bool> succeeded{};
  };
  struct Round {
    bool is_row = false, needs_judges = true, complete = true;
    Phase phase = Phase::kAnswer;
    int64_t prompt = 0, reply = 0;
    std::array<Call, kNodes> calls{};
  };

  int64_t Between(int64_t min, int64_t max) {
    return min + static_cast<int64_t>(random_()) % (max - min + 1);
  }

  void Ask(int number) {
    Round& round = rounds_.emplace_back();
    round.is_row = Between(0, 2) > 0 || work_ == Work::kDisputedRows;
    round.prompt = Between(100, 3'000);
    if (round.is_row && work_ == Work::kMixed) round.needs_judges = round.prompt % 4 == 0;
    round.reply = round.is_row ? 10 : Between(100, Between(100, 15'000));
    Query query;
    query.messages = {{"user", std::string(static_cast<size_t>(round.prompt) * 10 / 7, 'A')}};
    query.judges_optional = round.is_row;
    if (round.is_row) query.sampling.response_format = "{}";
    for (size_t i = 0; i < kNodes; ++i) {
      RoundCalls calls{query, true, kNodes, RoundId{Sha256(std::to_string(number))}, {}, 1};
      for (const size_t other : {(i + 1) % kNodes, (i + 2) % kNodes}) {
        calls.others.push_back({std::to_string(other), true, true});
      }
      round.calls[i].budget =
          nodes_[i].spending->Reserve({{"a", "a"}, true}, calls).value_or(nullptr);
    }
  }

  // In the order of a model's queue: sheets first, and no call overtakes a waiting one.
  void StartCalls(size_t i) {
    for (const Phase phase : {Phase::kSheet, Phase::kAnswer}) {
      for (Round& round : rounds_) {
        Call& call = round.calls[i];
        if (call.budget == nullptr) call.succeeded = false;
        if (round.phase != phase || call.succeeded || call.reserved) continue;
        if (nodes_[i].running == kConcurrency || !TryCall(nodes_[i], round, call)) return;
      }
    }
  }

  // False if the call waits.
  bool TryCall(Node& node, const Round& round, Call& call) {
    const ReplyRange range{.max = round.phase == Phase::kSheet ? 4'500 : INT32_MAX,
                           .cut_at = call.cut_at};
    auto begun = call.budget->Begin({round.phase, round.prompt, range, round.is_row});
    if (!begun.ok()) {
      call.succeeded = false;
    } else if (*begun == nullptr) {
      result_.stalled |= std::ranges::max_element(nodes_, {}, &Node::running)->running == 0;
      return false;
    } else {
      call.reserved = *std::move(begun);
      call.ends = now_ + node.call_time;
      ++node.running;
    }
    return true;
  }

  void EndNextCall() {
    Round* round = nullptr;
    size_t node = 0;
    for (Round& one : rounds_) {
      for (size_t i = 0; i < kNodes; ++i) {
        if (one.calls[i].reserved == nullptr) continue;
        if (round != nullptr && round->calls[node].ends <= one.calls[i].ends) continue;
        round = &one;
        node = i;
      }
    }
    if (round == nullptr) return;
    Call& call = round->calls[node];
    now_ = call.ends;
    call.cut_at = std::min(round->reply, call.reserved->reply_tokens());
    std::exchange(call.reserved, nullptr)->End({round->prompt, call.cut_at, {}, {}}, 0);
    result_.billed += nodes_[node].rates.Of(round->prompt, call.cut_at).micro_usd;
    --nodes_[node].running;
    if (call.cut_at == round->reply) call.succeeded = true;
  }

  // Whether the round has ended.
  bool Advance(Round& round) {
    int usable = 0;
    for (const Call& call : round.calls) {
      if (!call.succeeded) return false;
      usable += *call.succeeded;
    }
    if (usable < 2) return true;
    round.complete &= std::cmp_equal(usable, kNodes);
    if (round.phase == Phase::kSheet || !round.needs_judges) {
      ++result_.decided;
      result_.complete += round.complete;
      return true;
    }
    round.phase = Phase::kSheet;
    round.prompt += 1'500;
    round.reply = 150;
    for (Call& call : round.calls) call = {call.budget};
    return false;
  }

  Work work_;
  std::mt19937 random_;
  NotingLedger ledger_;
  std::array<Node, kNodes> nodes_;
  std::list<Round> rounds_;
  int64_t now_ = 0;
  Result result_;
};

TEST(SharedLedger, NoCallWaitsWhileNoCallRuns) {
  constexpr int kQuestions = 32, kSeeds = 12;
  for (const int percent : {10, 50, 90, 150}) {
    int decided = 0, complete = 0;
    for (unsigned seed = 0; seed < kSeeds; ++seed) {
      const size_t concurrent = size_t{1} << seed % 6;
      const int64_t price = SharingCouncil(seed, INT32_MAX).Run(kQuestions, concurrent).billed;
      const int64_t budget = price * percent / 100;
      const auto result = SharingCouncil(seed, budget).Run(kQuestions, concurrent);
      ASSERT_FALSE(result.stalled) << "seed " << seed << " with " << percent << " %";
      ASSERT_LE(result.billed, budget) << "seed " << seed << " with " << percent << " %";
      decided += result.decided;
      complete += result.complete;
    }
    if (percent > 100) {
      EXPECT_EQ(complete, kQuestions * kSeeds);
    } else {
      EXPECT_GT(decided, kQuestions * kSeeds * percent / 100 * 9 / 10) << percent << " %";
    }
  }
}

TEST(SharedLedger, NewRowsLeaveTheMoneyForTheJudgesOfOpenOnes) {
  constexpr int kRows = 32;
  constexpr auto kWork = SharingCouncil::Work::kDisputedRows;
  for (unsigned seed = 0; seed < 24; ++seed) {
    const int64_t price = SharingCouncil(seed, INT32_MAX, kWork).Run(kRows, kRows).billed;
    const int64_t budget = price * (2 + seed % 7) / 10;
    const auto together = SharingCouncil(seed, budget, kWork).Run(kRows, kRows);
    const auto in_turn = SharingCouncil(seed, budget, kWork).Run(kRows, 1);
    EXPECT_FALSE(together.stalled) << seed;
    EXPECT_GE(together.decided, in_turn.decided - 1) << seed;
  }
}

}  // namespace
}  // namespace decentd::spending
