#include "node/spending/circuit_breaker.h"

#include <algorithm>

#include "node/core/check.h"

namespace decentd::spending {
namespace {

constexpr int kPartsBeforeProbe = 12, kPartsBeforeTrials = 3;
constexpr int64_t kProbeWaitMs = 5'000;

}  // namespace

// If the clock was set back, the pause must not grow.
bool CircuitBreaker::Series::IsDue(int64_t now_ms) const {
  if (!first_ms || now_ms < last_ms) return true;
  return now_ms - last_ms >= std::clamp(last_ms - *first_ms, min_pause_ms, max_pause_ms);
}

void CircuitBreaker::Series::Add(int64_t now_ms) {
  first_ms = first_ms.value_or(now_ms);
  last_ms = now_ms;
}

CircuitBreaker::Step CircuitBreaker::Next(const Allowance& allowance, int64_t now_ms) const {
  if (allowance.ReachesPart(untested_, kPartsBeforeProbe)) {
    if (probes_.IsDue(now_ms)) return Step::kProbe;
    return now_ms - probes_.last_ms < kProbeWaitMs ? Step::kAwaitProbe : Step::kNoReply;
  }
  if (!allowance.ReachesPart(held(), kPartsBeforeTrials)) return Step::kSend;
  // Late requests end on their own, so only lost ones need a trial.
  const bool only_lost = !allowance.ReachesPart(late_, kPartsBeforeTrials);
  return only_lost && trials_.IsDue(now_ms) ? Step::kTrial : Step::kTooMuchHeld;
}

void CircuitBreaker::OnSent(Step step, int64_t now_ms) {
  if (step == Step::kProbe) {
    probes_.min_pause_ms = kProbePauseMs;
    probes_.Add(now_ms);
  }
  if (step == Step::kTrial) trials_.Add(now_ms);
}

void CircuitBreaker::OnLate(const Amount& amount) {
  late_ += amount;
  untested_ += amount;
}

void CircuitBreaker::OnLateEnd(const Amount& amount, bool is_lost) {
  late_ -= amount;
  Require(late_.calls > 0 || late_ == Amount(), "only a late request ends as one");
  if (is_lost) lost_ += amount;
}

void CircuitBreaker::OnBroken(const Amount& amount) {
  lost_ += amount;
  untested_ += amount;
}

void CircuitBreaker::OnProbeReply() {
  untested_ = {};
  probes_.first_ms.reset();
}

void CircuitBreaker::OnProbeLost() { probes_.min_pause_ms = kPauseAfterLostProbeMs; }

void CircuitBreaker::OnReply() {
  OnProbeReply();
  lost_ = {};
  trials_.first_ms.reset();
}

}  // namespace decentd::spending
