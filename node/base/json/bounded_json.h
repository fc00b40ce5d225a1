// JSON of clients and models. Copies of deep JSON need much stack, and large ordered objects much
// time. Pure.
#pragma once

#include <string>

#include "nlohmann/json.hpp"

namespace decentd::llm {

// Whether the JSON has at most limits::kMaxResponseFormatDepth levels and
// kMaxResponseFormatProperties members.
bool IsBounded(const std::string& text);

// The object in the text, with its members in the same order. Null if the text is not a JSON
// object, or not bounded.
nlohmann::ordered_json BoundedObject(const std::string& text);

}  // namespace decentd::llm
