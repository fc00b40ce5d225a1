// Calls as large and as concurrent as those of a round, and the assessment of their times. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "node/core/message.h"
#include "node/core/roster.h"
#include "tools/decentctl/base/finding.h"

namespace decentd::doctor {

// English sentences with at least `words` words. Texts with different seeds differ from the
// beginning, because servers cache the beginnings of prompts.
std::string LongText(size_t words, uint64_t seed);

// Concurrent calls of one model.
struct Load {
  Phase phase = Phase::kAnswer;
  std::string size;                     // of one call: "a prompt of 3000 words"
  std::vector<double> seconds{};        // of successful calls
  std::vector<std::string> failures{};  // errors of the other calls
  bool shortened = false;  // the prompt was too long, so the judge needed several requests
};

// REQUIRES: at least one call.
Finding JudgeLoad(const Load& load, const PhaseDeadlines& deadlines);

}  // namespace decentd::doctor
