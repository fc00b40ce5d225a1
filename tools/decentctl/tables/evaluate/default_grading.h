// The grading and the instruction that follow from a row. Pure.
#pragma once

#include <string>

#include "tools/decentctl/tables/grading/grading.h"

namespace decentd::evaluation {

// `boxed`: the accepted answers come from \boxed{}.
Grading GradingFor(const Reference& reference, bool boxed);

// The sentence after the question, or empty.
std::string InstructionFor(const Reference& reference);

}  // namespace decentd::evaluation
