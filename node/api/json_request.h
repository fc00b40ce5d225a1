// Reading a request's JSON member by member, up to the first problem. For the readers of bodies
// only.
#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <utility>

#include "node/api/error_reply.h"
#include "node/core/limits.h"
#include "node/json/reader.h"

namespace decentd {

// Keeps the order of members: models write properties in the order of the schema.
using RequestJson = nlohmann::ordered_json;

inline constexpr JsonLimits kRequestLimits{.max_depth = limits::kMaxResponseFormatDepth + 2,
                                           .max_members = 1'000};

// Thrown by readers, caught where the body was parsed.
struct Refused {
  ApiError error;
};

[[noreturn]] inline void Refuse(std::string param, std::string message,
                                std::string code = "invalid_value") {
  throw Refused{
      {.message = std::move(message), .param = std::move(param), .code = std::move(code)}};
}

// The member, or null where it is absent or null: OpenAI's clients send both.
inline const RequestJson* Find(const RequestJson& object, const std::string& key) {
  const auto found = object.find(key);
  return found == object.end() || found->is_null() ? nullptr : &*found;
}

// The member's text, or empty.
inline std::string TextOf(const RequestJson& object, const std::string& key) {
  const RequestJson* text = Find(object, key);
  return text != nullptr && text->is_string() ? text->get<std::string>() : "";
}

}  // namespace decentd
