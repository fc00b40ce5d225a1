#include "tests/sim/provider.h"

#include <algorithm>
#include <utility>

#include "node/base/text/text.h"
#include "tests/sim/cluster.h"

namespace decentd::sim {
namespace {

constexpr int64_t kMaxThoughtTokens = 100'000;
constexpr int64_t kMoneyPollMs = 50, kLongestClerkMs = 1'000;
constexpr int kThinksPermille = 300, kBreaksPermille = 100;

}  // namespace

absl::Status PaidCalls::SlowLedger::Lock() {
  owner_.callbacks_.waited_for_ledger();
  const int64_t now_ms = owner_.scheduler_.now_ms();
  const bool locked =
      owner_.plan_.locked_from_ms <= now_ms && now_ms < owner_.plan_.locked_until_ms;
  return locked ? absl::UnavailableError("the ledger is locked") : absl::OkStatus();
}

absl::Status PaidCalls::SlowLedger::Update(const spending::Page& page,
                                           const std::function<void(spending::Rows&)>& change) {
  const absl::Status locked = Lock();
  return locked.ok() ? stored_.Update(page, change) : locked;
}

absl::StatusOr<spending::Rows> PaidCalls::SlowLedger::Read(const spending::Page& page) {
  if (const absl::Status locked = Lock(); !locked.ok()) return locked;
  return stored_.Read(page);
}

PaidCalls::PaidCalls(const MoneyPlan& plan, Scheduler& scheduler, Random random,
                     Callbacks callbacks)
    : plan_(plan), scheduler_(scheduler), random_(random), callbacks_(std::move(callbacks)) {
  if (!plan_.reload_ms) return;
  scheduler_.At(*plan_.reload_ms, [this] {
    if (spending_) spending_->SetLimits({.total = {.tokens = plan_.reloaded_tokens}});
  });
}

spending::Spending& PaidCalls::Start() {
  spending::Spending::Options options{.node = "node", .now_unix_ms = [] { return kEpochMs; }};
  options.limits.total.tokens = plan_.TokensAt(scheduler_.now_ms());
  return spending_.emplace(ledger_, std::move(options));
}

void PaidCalls::Crash() {
  ++processes_;
  calls_.clear();
  spending_.reset();
}

void PaidCalls::WakeClerk() {
  if (std::exchange(clerk_is_due_, true)) return;
  scheduler_.In(random_.Between(0, kLongestClerkMs), [this] {
    clerk_is_due_ = false;
    if (spending_) spending_->Flush();
  });
}

void PaidCalls::Call(const RoundId& round, Phase phase, const CallSchedule& schedule,
                     std::optional<Reply> reply) {
  const int64_t needed =
      random_.Between(1, random_.Chance(kThinksPermille) ? kMaxThoughtTokens : 200);
  Running call{round,
               phase,
               schedule.meter,
               scheduler_.now_ms() + schedule.time_limit.count(),
               std::move(reply),
               needed};
  if (phase == Phase::kSheet) call.range.max = random_.Between(1'000, kMaxThoughtTokens);
  call.needed_tokens = std::min(needed, call.range.max);
  calls_.emplace(next_id_, std::move(call));
  Request(next_id_++);
}

// As in the real backend, a late request continues for its report.
void PaidCalls::Cancel(const RoundId& round) {
  std::erase_if(calls_, [&](const auto& one) {
    const Running& call = one.second;
    return call.round == round && call.meter && (!call.cover || call.meter->cancelled());
  });
  for (auto& [id, call] : calls_) {
    if (call.round == round) call.meter = nullptr;
  }
}

void PaidCalls::Request(uint64_t id) {
  const auto found = calls_.find(id);
  if (found == calls_.end()) return;
  Running& call = found->second;
  auto cover = call.meter->Begin({call.phase, kPromptTokens, call.range});
  if (!cover.ok() || (*cover == nullptr && scheduler_.now_ms() >= call.deadline_ms)) {
    return Finish(id, Abstain{AbstainReason::kOverBudget, MessageOf(cover.status())});
  }
  if (*cover == nullptr) return scheduler_.In(kMoneyPollMs, [this, id] { Request(id); });
  call.cover = *std::move(cover);
  // As in the real backend, only a binding cover gives the request a token limit.
  const int64_t limit = call.cover->binds() ? call.cover->reply_tokens() : call.range.max;
  const int64_t written = std::min(call.needed_tokens, limit);
  callbacks_.billed(call.round, kPromptTokens + written);
  if (call.reply)
    scheduler_.In(call.reply->after_ms, [this, id, written] { Receive(id, written); });
}

void PaidCalls::Receive(uint64_t id, int64_t written) {
  const auto found = calls_.find(id);
  if (found == calls_.end()) return;
  Running& call = found->second;
  const bool broken = random_.Chance(kBreaksPermille);
  if (!broken) call.cover->End({kPromptTokens, static_cast<uint64_t>(written), {}, {}}, 0);
  call.cover = nullptr;
  if (call.meter == nullptr) {
    calls_.erase(found);
  } else if (!broken && written == call.needed_tokens) {
    Finish(id, std::move(call.reply->payload));
  } else {
    if (!broken) call.range.cut_at = written;
    call.reply->after_ms /= 4;  // the checkers expect a model to end in about its planned time
    Request(id);
  }
}

void PaidCalls::Finish(uint64_t id, Payload payload) {
  const auto call = calls_.extract(id);
  // Later, because the replica can be in the step that has started the call.
  scheduler_.In(0, [this, round = call.mapped().round, phase = call.mapped().phase,
                    process = processes_, payload = std::move(payload)] {
    if (process == processes_) callbacks_.finished(round, phase, payload);
  });
}

}  // namespace decentd::sim
