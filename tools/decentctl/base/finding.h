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
};
using Findings = std::vector<Finding>;

}  // namespace decentd::doctor
