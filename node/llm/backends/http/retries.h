// Decides when a failed request is repeated, and when its call ends (PROVIDERS.md, "Failures").
// The bounds depend on statuses and named waits, and never on other words. Pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>

#include "node/llm/backend.h"

namespace decentd::llm {

inline constexpr uint32_t kMaxEqualRequests = 3;  // after errors that are not temporary
// An interrupted request keeps its reserved cost, so the repetitions of one call could spend a
// whole budget.
inline constexpr uint32_t kMaxKeptCovers = 3;
inline constexpr std::chrono::milliseconds kMaxPause{300'000};

// A failure after which an equal request can succeed.
struct Setback {
  enum class Kind : uint8_t {
    // Temporary:
    kUnreachable,
    kRateLimit,    // 429 and 529
    kUnavailable,  // 502 and 503
    kInterrupted,  // 408, 504 or a lost connection, which the request itself can cause
    kTimedOut,     // likewise
    // At most kMaxEqualRequests:
    kOther,
    kLoading,  // the words promise a model that is ready soon
  };
  Kind kind;
  CallFailure failure;
  std::optional<std::chrono::milliseconds> named_wait{};

  bool temporary() const { return kind < Kind::kOther; }
  // Rejected requests count against a rate limit too, so all calls of the server wait.
  bool pauses_server() const { return kind == Kind::kRateLimit || named_wait.has_value(); }
};

Setback::Kind SetbackOfStatus(long status);

// For all calls of one model. Not thread-safe.
class Retries {
 public:
  // The state of one call.
  struct Call {
    uint32_t setbacks = 0;
    uint32_t failures = 0;  // for ModelCall::max_failures
    Clock::time_point ends{};
    bool began_in_outage = false;
    bool is_covered = false;  // a budget counts the latest request; the backend sets it
    uint32_t kept_covers = 0;
  };

  Retries(std::chrono::milliseconds first_delay, std::chrono::milliseconds retry_time)
      : first_delay_(first_delay), retry_time_(retry_time) {}

  // The time of the call's next request, or no value if the call ends with `setback.failure`.
  // `random` keeps nodes from repeating their requests at the same time.
  std::optional<Clock::time_point> After(Setback& setback, const ModelCall& call, Call& state,
                                         Clock::time_point now, uint64_t random);
  void OnSuccess();
  // Temporary failures have lasted for the retry time, so each call gets a single attempt.
  bool in_outage() const;

 private:
  struct Streak {
    Clock::duration time{};
    std::optional<Clock::time_point> last{};
  };

  Streak* StreakOf(const Setback& setback, const RoundId& round);
  Clock::duration Delay(const Setback& setback, const Call& state, uint64_t random) const;

  const std::chrono::milliseconds first_delay_, retry_time_;
  Streak of_server_, of_requests_;
  std::optional<RoundId> interrupted_round_;
  bool interrupted_several_ = false;  // so the cause is not one client's request
};

}  // namespace decentd::llm
