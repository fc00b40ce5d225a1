// Combines the findings about single answers (SPEC.md, section 7).
#pragma once

#include <functional>
#include <mutex>
#include <utility>

#include "node/llm/judge/judge_run.h"

namespace decentd::llm {

// Thread-safe.
class JudgementParts {
 public:
  // `done` receives the findings of all parts, in their order, without usage.
  JudgementParts(size_t parts, std::function<void(const Findings&)> done)
      : whole_{std::vector<Finding>(parts)}, missing_(parts), done_(std::move(done)) {}

  void Take(size_t part, const Findings& one_answer);

 private:
  std::mutex mutex_;
  Findings whole_;
  size_t missing_;
  const std::function<void(const Findings&)> done_;
};

}  // namespace decentd::llm
