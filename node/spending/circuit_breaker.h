// A circuit breaker, which bounds the money that one model's requests hold without a report. A
// silent server would otherwise cost each question its highest price, until the budget is gone.
// Pure.
//
// A model that thinks is silent too, so a tiny request, the probe, tells the two apart:
//
// - If the requests since the last reply hold 1/12 of a limit, a call sends a probe first. Between
//   two probes, it abstains.
// - If they hold 1/3 although probes get replies, most calls abstain. Trials become rarer.
//
// Each payer has its own, so that one member's cancellations do not stop the calls of another.
#pragma once

#include <cstdint>
#include <optional>

#include "node/spending/allowance.h"

namespace decentd::spending {

class CircuitBreaker {
 public:
  enum class Step : uint8_t {
    kSend,
    kTrial,  // as kSend
    kProbe,
    kAwaitProbe,
    kNoReply,  // the call abstains, because the latest probe has no reply
    kTooMuchHeld,
  };
  Step Next(const Allowance& allowance, int64_t now_ms) const;
  void OnSent(Step step, int64_t now_ms);

  // The amounts are reserved costs, and never those of probes.

  // A request continues although its call has ended. OnLateEnd must follow.
  void OnLate(const Amount& amount);
  void OnLateEnd(const Amount& amount, bool is_lost);
  // A request has broken or timed out before its call has ended.
  void OnBroken(const Amount& amount);
  void OnProbeReply();
  // One broken connection says little about the server, so the next probe follows sooner.
  void OnProbeLost();
  // Of the model. A server's error does not count.
  void OnReply();

  // The reserved costs of late requests, and of those that were lost since the model's last reply.
  Amount held() const { return late_ + lost_; }

 private:
  static constexpr int64_t kProbePauseMs = 10'000, kPauseAfterLostProbeMs = 1'000;

  // Each pause is as long as all earlier ones together, within its bounds.
  struct Series {
    int64_t min_pause_ms, max_pause_ms;
    std::optional<int64_t> first_ms{};
    int64_t last_ms = 0;

    bool IsDue(int64_t now_ms) const;
    void Add(int64_t now_ms);
  };

  Amount late_, lost_;
  Amount untested_;  // has become late or lost since the last reply, also to a probe
  Series probes_{kProbePauseMs, 120'000};
  Series trials_{60'000, 3'600'000};
};

}  // namespace decentd::spending
