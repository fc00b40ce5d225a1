#include "node/runtime/patience.h"

#include <algorithm>
#include <cmath>

namespace decentd {
namespace {

// An estimate can become too exact for a member that is sometimes late.
constexpr double kMinWaitMs = 1'000;
constexpr double kMinShareOfPhase = 0.25;

// If the winner is certain, score sheets that arrive together with the last necessary one still
// count.
constexpr double kMomentMs = 1'000;

}  // namespace

double Patience::Retries::DurationMs(const WaitLimits& limits) const {
  return std::min(2 * lateness_ms_, limits.left_ms);
}

double Patience::Retries::AllowedMs(const WaitLimits& limits) const {
  return rounds_to_skip_ == 0 ? DurationMs(limits) : 0;
}

void Patience::Retries::OnDelivery(double late_ms) {
  lateness_ms_ = std::max(late_ms, lateness_ms_ * 7 / 8);
  rounds_to_skip_ = next_pause_rounds_ = 0;
}

void Patience::Retries::OnMissed(const WaitLimits& limits, double waited_ms) {
  // Other nodes can end a retry. If they did not wait, this node's retry stays due until theirs.
  const bool tried = waited_ms >= DurationMs(limits) / 2;
  if (tried && rounds_to_skip_ == 0) {
    rounds_to_skip_ = next_pause_rounds_;
    next_pause_rounds_ = 2 * next_pause_rounds_ + 1;
  } else if (!tried && rounds_to_skip_ > 0) {
    --rounds_to_skip_;
  }
}

double Patience::AllowedMs(Phase phase, const WaitLimits& limits) const {
  return std::max(CreditedMs(phase, limits),
                  retries_[static_cast<size_t>(phase)].AllowedMs(limits));
}

double Patience::CreditedMs(Phase phase, const WaitLimits& limits) const {
  const Pace& pace = paces_[static_cast<size_t>(phase)];
  const double credit_ms = pace.credit * limits.maximum_ms;
  // The time for easy questions does not predict the time for a hard one.
  if (credit_ms >= limits.left_ms) return limits.left_ms;
  // With its usual time, a member can earn its credit again soon after an outage.
  const double usual_ms =
      std::max({pace.mean + 4 * pace.deviation, kMinWaitMs, kMinShareOfPhase * limits.phase_ms});
  return pace.known && credit_ms >= usual_ms ? usual_ms : 0;
}

double Patience::MomentMs(double now_ms) const {
  const double moment_ms = now_ms + kMomentMs;
  return paces_[static_cast<size_t>(Phase::kSheet)].mean <= moment_ms ? moment_ms : 0;
}

void Patience::OnDelivery(Phase phase, double late_ms, const WaitLimits& limits) {
  // No retry would have been long enough for a later delivery.
  if (late_ms <= limits.left_ms) retries_[static_cast<size_t>(phase)].OnDelivery(late_ms);
  Pace& pace = paces_[static_cast<size_t>(phase)];
  if (pace.known) {
    pace.deviation += (std::abs(pace.mean - late_ms) - pace.deviation) / 4;
    pace.mean += (late_ms - pace.mean) / 8;
  } else {
    pace = {pace.credit, /*known=*/true, late_ms, std::max(late_ms, limits.phase_ms) / 2};
  }
  // Only in this phase: answers do not pay for scores that never arrive.
  pace.credit = std::min(kFullCredit, pace.credit + kCreditOfDelivery);
}

void Patience::OnMissed(Phase phase, const WaitLimits& limits, double allowed_ms, double waited_ms,
                        bool certain_winner) {
  // The rest of the time, this node waited for other members.
  const double in_vain_ms = std::min(waited_ms, allowed_ms);
  retries_[static_cast<size_t>(phase)].OnMissed(limits, in_vain_ms);
  if (in_vain_ms == 0) return;
  for (Pace& pace : paces_) {
    pace.credit = std::max(0.0, pace.credit - in_vain_ms / limits.maximum_ms);
  }
  Pace& pace = paces_[static_cast<size_t>(phase)];
  // A member that is new or silent has no second moment, even if other nodes ended the first one.
  if (certain_winner) pace.mean = std::max(pace.mean, 2 * kMomentMs);
  if (waited_ms < std::floor(allowed_ms) || allowed_ms >= limits.left_ms) return;
  if (allowed_ms < kMinWaitMs) return;  // only a retry for a fast member
  // The usual time was too short. At least twice as long next time, as after a lost packet.
  pace.deviation = std::min(limits.maximum_ms, std::max(2 * pace.deviation, in_vain_ms / 2));
}

void Patience::Recover(double elapsed_ms, double maximum_ms) {
  for (Pace& pace : paces_) {
    pace.credit = std::min(kFullCredit, pace.credit + elapsed_ms / (kRecovery * maximum_ms));
  }
}

}  // namespace decentd
