#include "node/llm/backends/http/retries.h"

#include <algorithm>

#include "node/base/text/text.h"

namespace decentd::llm {

Setback::Kind SetbackOfStatus(long status) {
  using enum Setback::Kind;
  if (status == 429 || status == 529) return kRateLimit;
  if (status == 502 || status == 503) return kUnavailable;
  return status == 408 || status == 504 ? kInterrupted : kOther;
}

std::optional<Clock::time_point> Retries::After(Setback& setback, const ModelCall& call,
                                                Call& state, Clock::time_point now,
                                                uint64_t random) {
  using enum Setback::Kind;
  if (state.setbacks == 0) {
    state.ends = now + retry_time_;
    state.began_in_outage = in_outage();
  }
  Clock::time_point next = now + Delay(setback, state, random);
  if (++state.setbacks > 1)
    Append(setback.failure.abstain.detail, " (", state.setbacks, " attempts)");

  if (Streak* streak = StreakOf(setback, call.round)) {
    // Two single failures are no outage, however long the pause between them is.
    streak->time += std::min<Clock::duration>(now - streak->last.value_or(now), retry_time_ / 2);
    streak->last = now;
    if (now >= state.ends) streak->time = retry_time_;
  }
  if (setback.named_wait) {
    const bool single = state.began_in_outage && setback.kind != kRateLimit;
    if (single || now + *setback.named_wait >= call.deadline) return std::nullopt;
    state.ends += next - now;
  } else if (in_outage()) {
    return std::nullopt;
  }
  if (state.is_covered && (setback.kind == kInterrupted || setback.kind == kTimedOut))
    ++state.kept_covers;
  const bool over =
      (!setback.named_wait && now >= state.ends) || state.kept_covers >= kMaxKeptCovers;
  if (call.max_failures > 0 && !setback.pauses_server() && setback.kind != kUnreachable) {
    state.failures += setback.kind == kTimedOut ? 2 : 1;  // a timeout takes so long
    if (over || state.failures >= call.max_failures) {
      setback.failure.kind = FailureKind::kFailing;
      return std::nullopt;
    }
  }
  if (!setback.named_wait) next = std::min(next, state.ends);
  return over || next >= call.deadline ? std::nullopt : std::optional(next);
}

void Retries::OnSuccess() {
  of_server_ = of_requests_ = {};
  interrupted_round_.reset();
  interrupted_several_ = false;
}

bool Retries::in_outage() const {
  return of_server_.time >= retry_time_ ||
         (interrupted_several_ && of_requests_.time >= retry_time_);
}

// Null for failures that prove no outage. A server with a rate limit and a named wait works.
Retries::Streak* Retries::StreakOf(const Setback& setback, const RoundId& round) {
  using enum Setback::Kind;
  if (!setback.temporary() || (setback.kind == kRateLimit && setback.named_wait)) return nullptr;
  // One long prompt can exceed the tokens per minute, or break the connection.
  if (setback.kind == kUnreachable || setback.kind == kUnavailable) return &of_server_;
  interrupted_several_ |= interrupted_round_.value_or(round) != round;
  interrupted_round_ = round;
  return &of_requests_;
}

Clock::duration Retries::Delay(const Setback& setback, const Call& state, uint64_t random) const {
  using std::chrono::milliseconds;
  constexpr milliseconds kMaxDelay{5'000};
  milliseconds delay = std::min(first_delay_ * (int64_t{1} << std::min(state.setbacks, 16u)),
                                std::max(first_delay_, kMaxDelay));
  delay -= milliseconds(random % (delay.count() / 2 + 1));
  if (setback.named_wait) return std::min(*setback.named_wait, kMaxPause) + delay / 4;
  // By default, the three requests cover half a minute.
  if (setback.kind == Setback::Kind::kLoading) return retry_time_ / (state.setbacks == 0 ? 6 : 3);
  return delay;
}

}  // namespace decentd::llm
