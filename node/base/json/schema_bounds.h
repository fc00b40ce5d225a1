// The keywords of JSON Schema that limit numbers, sizes and texts. For json_schema.cc. Pure.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "nlohmann/json.hpp"

namespace re2 {
class RE2;
}

namespace decentd::llm {

// The first bound that the value violates, such as "violates maximum 5", or an empty string.
std::string ViolatedBound(const nlohmann::json& schema, const nlohmann::json& value);

// Regular expressions of ECMA-262, evaluated in linear time. Not thread-safe.
class SchemaPatterns {
 public:
  // No value if RE2 lacks the syntax, could give another result, or needs more than `steps`.
  // Subtracts its work from `steps`.
  std::optional<bool> Matches(const std::string& pattern, const std::string& text,
                              ptrdiff_t& steps);

 private:
  std::map<std::string, std::shared_ptr<const re2::RE2>> compiled_;  // null: not supported
};

}  // namespace decentd::llm
