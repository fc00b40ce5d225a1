// Reads the assertions that promptfoo's files have in the column __expected. Pure.
#pragma once

#include <optional>
#include <string>

#include "tools/decentctl/tables/grading/grading.h"

namespace decentd::evaluation {

// No value for a plain answer. Throws BadRow for an assertion that no grading can apply.
std::optional<Reference> ReadAssertion(const std::string& cell);

}  // namespace decentd::evaluation
