// The paid calls of one simulated node. Its provider thinks for long, bills abandoned requests in
// full, and breaks replies. Its ledger is slow, and sometimes locked.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>

#include "node/spending/spending.h"
#include "tests/sim/models.h"
#include "tests/sim/scheduler.h"

namespace decentd::sim {

inline constexpr int64_t kPromptTokens = 1'000;

class PaidCalls {
 public:
  struct Callbacks {
    std::function<void(const RoundId&, int64_t tokens)> billed;  // when a request arrives
    std::function<void(const RoundId&, Phase, Payload)> finished;
    std::function<void()> waited_for_ledger;
  };

  // REQUIRES: the plan has a limit.
  PaidCalls(const MoneyPlan& plan, Scheduler& scheduler, Random random, Callbacks callbacks);

  // A new process with the stored ledger. REQUIRES: Crash since the previous one.
  spending::Spending& Start();
  // REQUIRES: the replica has ended.
  void Crash();

  // Without a reply, the model never ends.
  void Call(const RoundId& round, Phase phase, const CallSchedule& schedule,
            std::optional<Reply> reply);
  void Cancel(const RoundId& round);
  // The clerk writes the replica's changes some time later.
  void WakeClerk();

 private:
  class SlowLedger final : public spending::Ledger {
   public:
    explicit SlowLedger(PaidCalls& owner) : owner_(owner) {}
    absl::Status Update(const spending::Page& page,
                        const std::function<void(spending::Rows&)>& change) override;
    absl::Status Sync(const spending::Page&) override { return Lock(); }
    absl::StatusOr<spending::Rows> Read(const spending::Page& page) override;
    absl::StatusOr<std::vector<int64_t>> Days(spending::Book book) override {
      return stored_.Days(book);
    }

   private:
    absl::Status Lock();

    PaidCalls& owner_;
    spending::MemoryLedger stored_;
  };

  struct Running {
    RoundId round;
    Phase phase;
    std::shared_ptr<spending::Meter> meter;  // null once the call is late
    int64_t deadline_ms;
    std::optional<Reply> reply;
    int64_t needed_tokens;  // with the thoughts
    spending::ReplyRange range{};
    std::unique_ptr<spending::ReservedCost> cover{};
  };

  void Request(uint64_t id);
  void Receive(uint64_t id, int64_t written);
  void Finish(uint64_t id, Payload payload);

  const MoneyPlan plan_;
  Scheduler& scheduler_;
  Random random_;
  const Callbacks callbacks_;
  SlowLedger ledger_{*this};
  std::optional<spending::Spending> spending_;
  std::map<uint64_t, Running> calls_;
  uint64_t next_id_ = 0, processes_ = 0;
  bool clerk_is_due_ = false;
};

}  // namespace decentd::sim
