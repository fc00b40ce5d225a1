// Runs a program to its end, within limits. Thread-safe; blocks the calling thread.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"

namespace decentd {

struct ProgramLimits {
  std::chrono::seconds time{};
  size_t output_bytes = 0;
  size_t memory_bytes = 0;            // 0 = no limit
  std::function<bool()> cancelled{};  // optional; called several times a second
};

struct ProgramResult {
  std::string output;
  std::string errors;   // the last bytes only
  std::string failure;  // "exit status 3" or "signal 9", or empty after a success
};

// UNAVAILABLE if the program cannot start. After DEADLINE_EXCEEDED, RESOURCE_EXHAUSTED (the output)
// and CANCELLED, the program has been killed.
absl::StatusOr<ProgramResult> RunProgram(const std::vector<std::string>& argv, std::string input,
                                         const ProgramLimits& limits);

}  // namespace decentd
