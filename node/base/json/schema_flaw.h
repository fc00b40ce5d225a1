// Finds the keywords of a user's schema that SchemaViolation would skip because of their type.
// Pure.
#pragma once

#include <string>

#include "nlohmann/json.hpp"

namespace decentd::llm {

// Returns the first such keyword, as in `/properties/age/maximum is "5", but must be a number`, or
// an empty string. Null counts as absent, and the booleans of drafts 3 and 4 are valid.
// REQUIRES: the depth of the schema is bounded.
std::string SchemaFlaw(const nlohmann::json& schema);

}  // namespace decentd::llm
