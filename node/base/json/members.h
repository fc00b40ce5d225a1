// Reads members of untrusted JSON without exceptions. A value of the wrong type counts as missing.
// `Json` is nlohmann::json or nlohmann::ordered_json.
#pragma once

#include <cmath>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>

#include "node/base/text/text.h"

namespace decentd {

using JsonPath = std::initializer_list<const char*>;

// The member at the end of the path, or null if it is missing or has the value null.
template <class Json>
const Json* MemberAt(const Json& json, JsonPath path) {
  const Json* at = &json;
  for (const char* name : path) {
    const auto member = at->find(name);
    if (member == at->end() || member->is_null()) return nullptr;
    at = &*member;
  }
  return at;
}

// The value null if the member is missing.
template <class Json>
const Json& ValueAt(const Json& json, JsonPath path) {
  static const Json kMissing;
  const Json* at = MemberAt(json, path);
  return at != nullptr ? *at : kMissing;
}

template <class Json>
std::string TextAt(const Json& json, JsonPath path) {
  const Json& at = ValueAt(json, path);
  return at.is_string() ? at.template get<std::string>() : std::string();
}

// The list, or a value without items.
template <class Json>
const Json& ItemsAt(const Json& json, JsonPath path) {
  static const Json kNoItems;
  const Json& at = ValueAt(json, path);
  return at.is_array() ? at : kNoItems;
}

// A count below 10^15, also in the spelling "120". Estimates such as 37.25 are rounded up.
template <class Json>
std::optional<uint64_t> CountAt(const Json& json, JsonPath path) {
  const Json& at = ValueAt(json, path);
  double count = at.is_number() ? at.template get<double>() : -1;
  if (at.is_string() && !ParseNumber(TextAt(at, {}), count)) return std::nullopt;
  if (!(count >= 0 && count < 1e15)) return std::nullopt;
  return static_cast<uint64_t>(std::ceil(count));
}

}  // namespace decentd
