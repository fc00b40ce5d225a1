// Remembers the error of each model until its next success. Thread-safe.
#pragma once

#include <mutex>
#include <string>
#include <utility>

#include "node/llm/answering.h"
#include "node/llm/compose/make_models.h"

namespace decentd::llm {

class LatestErrors {
 public:
  explicit LatestErrors(ModelRetried on_retry) : on_retry_(std::move(on_retry)) {}

  // `local`: as in CallSchedule.
  void OnRetry(Phase phase, const Abstain& why, bool local) {
    const Abstain bounded = Bounded(why);
    const bool first = Exchange(phase, bounded, local).empty();
    if (first && on_retry_) on_retry_(phase == Phase::kAnswer ? "answer" : "judge", bounded);
  }

  // `abstain` is null after a success.
  void OnEnd(Phase phase, const Abstain* abstain, bool local) {
    if (abstain == nullptr) return OnSuccess(phase);
    if (IsModelError(*abstain)) Exchange(phase, *abstain, local);
  }

  void OnSuccess(Phase phase) { Exchange(phase, Abstain{}, /*local=*/false); }

  ModelErrors Get() const {
    const std::lock_guard lock(mutex_);
    return errors_;
  }

 private:
  std::string Exchange(Phase phase, const Abstain& error, bool local) {
    const std::lock_guard lock(mutex_);
    (phase == Phase::kAnswer ? errors_.answer_is_local : errors_.judge_is_local) = local;
    (phase == Phase::kAnswer ? errors_.answer_cause : errors_.judge_cause) = error.cause;
    return std::exchange(phase == Phase::kAnswer ? errors_.answer : errors_.judge, error.detail);
  }

  const ModelRetried on_retry_;
  mutable std::mutex mutex_;
  ModelErrors errors_;
};

}  // namespace decentd::llm
