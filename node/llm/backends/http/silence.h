// Decides when a silent request gives its place to a waiting question. A server that has recovered
// often never replies to its earlier requests. The interrupted call is repeated later. Pure.
#pragma once

#include <algorithm>
#include <chrono>
#include <optional>

#include "node/llm/backend.h"

namespace decentd::llm {

// For all calls of one server. Not thread-safe.
class Silence {
 public:
  struct Call {
    Clock::time_point sent{}, heard{};  // of its last request
    int factor = 1;
  };

  Clock::time_point End(const Call& call) const {
    const Clock::duration limit = usual_ ? std::max(kMinimum, kTimesUsual * *usual_) : kAtFirst;
    return call.heard + std::max(call.factor, factor_) * limit;
  }

  // A long answer without a stream is silent too. The limits grow, so that it can finish, and so
  // that several such answers do not interrupt each other.
  void OnInterruption(Call& call) {
    call.factor *= 4;
    factor_ = 2;
  }

  // The usual time follows a slow reply immediately, and fast ones gradually.
  void OnReply(const Call& call) {
    usual_ = std::max(call.heard - call.sent, usual_.value_or(Clock::duration()) * 9 / 10);
    factor_ = 1;
  }

 private:
  // A healthy model is silent while it thinks, however fast its earlier replies were.
  static constexpr Clock::duration kMinimum = std::chrono::seconds(30);
  static constexpr Clock::duration kAtFirst = std::chrono::seconds(60);  // the model may be loading
  static constexpr int kTimesUsual = 5;

  std::optional<Clock::duration> usual_;
  int factor_ = 1;
};

}  // namespace decentd::llm
