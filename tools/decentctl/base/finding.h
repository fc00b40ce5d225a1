// The results of decentctl doctor.
#pragma once

#include <string>
#include <vector>

namespace decentd::doctor {

enum class State { kOk, kWarning, kFailure, kSkipped };

struct Finding {
  State state = State::kOk;
  std::string subject;  // "disk", "link to bob", ...
  std::string detail;
  std::string advice;   // the next step; can be empty
  bool timed_out = false;  // a model has neither replied nor failed within the test's limit
};
using Findings = std::vector<Finding>;

}  // namespace decentd::doctor
