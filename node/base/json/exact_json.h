// JSON whose numbers keep their spelling. A double would round an id of 30 digits, and turn 19.90
// into 19.9. Thread-safe.
#pragma once

#include <string>
#include <string_view>

#include "node/base/json/reader.h"

namespace decentd {

// Like ParseJson, but each number that is no integer of 64 bits becomes a binary value with its
// text. Only DumpExactJson prints it as a number. reader.cc defines this function.
template <class Json>
Json ParseExactJson(std::string_view text, const JsonLimits& limits = {});

// On one line. Bytes that are not UTF-8 become U+FFFD.
template <class Json>
std::string DumpExactJson(const Json& value) {
  if (value.is_binary()) return {value.get_binary().begin(), value.get_binary().end()};
  if (!value.is_structured()) return value.dump(-1, ' ', false, Json::error_handler_t::replace);
  std::string text = value.is_object() ? "{" : "[";
  for (const auto& item : value.items()) {
    if (text.size() > 1) text += ',';
    if (value.is_object()) text += DumpExactJson(Json(item.key())) + ':';
    text += DumpExactJson(item.value());
  }
  return text + (value.is_object() ? '}' : ']');
}

}  // namespace decentd
