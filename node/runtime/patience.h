// How long this node waits for one missing member (docs/internals/adr/0019-patience.md). It learns from
// earlier rounds whether the member delivers, and when. Not thread-safe.
#pragma once

#include <array>
#include <cstdint>

#include "node/core/ids.h"

namespace decentd {

// Fixed when the gate of a phase holds.
struct WaitLimits {
  double phase_ms = 0;    // the duration of the phase until then
  double maximum_ms = 0;  // for a phase of this duration
  double left_ms = 0;     // of the maximum, after the wait in the previous phase
};

class Patience {
 public:
  double AllowedMs(Phase phase, const WaitLimits& limits) const;
  // The same if the winner is certain `now_ms` after the gate. Only a fast judge has a moment.
  double MomentMs(double now_ms) const;

  // The member's answer or score sheet is certified, `late_ms` after the gate.
  // Before the gate, `limits` has only the duration of the phase so far.
  void OnDelivery(Phase phase, double late_ms, const WaitLimits& limits);
  // The phase has ended without the member, `waited_ms` after the gate.
  void OnMissed(Phase phase, const WaitLimits& limits, double allowed_ms, double waited_ms,
                bool certain_winner);
  void Recover(double elapsed_ms, double maximum_ms);

 private:
  // In units of the maximum wait: what a new member may cost, what a delivery returns, and how long
  // it takes until a silent member is waited for again. Silent members thus cost 5 % of the time at
  // most.
  static constexpr double kFullCredit = 2, kCreditOfDelivery = 0.25, kRecovery = 20;

  // The end of a round cancels a late call, so a slow member earns credit only if nodes wait for it.
  // They do so without credit in the 1st, 2nd, 4th, 8th ... round after its last delivery.
  class Retries {
   public:
    double AllowedMs(const WaitLimits& limits) const;
    void OnDelivery(double late_ms);
    void OnMissed(const WaitLimits& limits, double waited_ms);

   private:
    double DurationMs(const WaitLimits& limits) const;

    double lateness_ms_ = 0;  // the longest of the recent deliveries
    int64_t rounds_to_skip_ = 0, next_pause_rounds_ = 0;
  };

  struct Pace {
    double credit = kFullCredit;  // the number of unsuccessful maximum waits that are left
    bool known = false;
    double mean = 0, deviation = 0;  // of the time after the gate, smoothed as in RFC 6298
  };

  double CreditedMs(Phase phase, const WaitLimits& limits) const;

  std::array<Pace, 2> paces_;       // by phase
  std::array<Retries, 2> retries_;  // by phase
};

}  // namespace decentd
