// The JSON reader of all programs. Copying or printing deep JSON exhausts the stack, and large
// ordered objects need quadratic time, so each text is checked against limits while its value is
// built. tools/lint/json_readers.py rejects other calls of the library's parser. Thread-safe.
#pragma once

#include <cstddef>
#include <string_view>

#include "absl/status/status.h"
#include "nlohmann/json.hpp"

namespace decentd {

struct JsonLimits {
  size_t max_depth = 128;         // nested objects and lists
  size_t max_members = 5'000;     // of one object
  size_t max_names = 1'000'000;   // members of all objects together
  size_t max_values = 2'000'000;  // limits the memory of the value
  bool unique_names = false;      // rejects an object with two members of the same name
};

// Whether the text, as it is, is one value of RFC 8259 within the limits. Builds no value. The
// error names the cause, and for INVALID_ARGUMENT the position. OUT_OF_RANGE: a limit is exceeded.
absl::Status CheckJson(std::string_view text, const JsonLimits& limits = {});

// The value of the text, or the error of CheckJson. Half a pair of surrogates becomes U+FFFD,
// because JavaScript and Python write it when they cut a text. `Json` is nlohmann::json or
// nlohmann::ordered_json.
template <class Json>
absl::Status ReadJson(std::string_view text, Json& value, const JsonLimits& limits = {});

// For callers that need no cause: after an error, is_discarded() of the result is true.
template <class Json>
Json ParseJson(std::string_view text, const JsonLimits& limits = {}) {
  Json value(Json::value_t::discarded);
  ReadJson(text, value, limits).IgnoreError();
  return value;
}

}  // namespace decentd
