// Whether a model's JSON matches the schema that the client requested. Pure. Debian's library for
// this, valijson, depends on Qt.
#pragma once

#include <string>

#include "nlohmann/json.hpp"

namespace decentd::llm {

// Returns the place and kind of the first violation, such as "/steps/0 lacks title", or an empty
// string. Checks the keywords of draft 2020-12, their older spellings, and `nullable`. Only certain
// violations count. These parts are uncertain: `format`, references other than JSON pointers,
// patterns that RE2 reads differently, and everything beyond a fixed depth and number of steps.
std::string SchemaViolation(const nlohmann::json& schema, const nlohmann::json& value);

// Whether an object may have this member, whatever its other members are. Only types, structure and
// lists of values count, so a number outside its bounds is still recognised as a number.
bool AllowsMember(const nlohmann::json& schema, const std::string& name,
                  const nlohmann::json& value);

}  // namespace decentd::llm
