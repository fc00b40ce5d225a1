// Reads the part of a URL behind the question mark. Pure, and needs no server.
#pragma once

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "node/text/text.h"

namespace decentd {

struct QueryParameter {
  std::string name{}, value{};
  friend bool operator==(const QueryParameter&, const QueryParameter&) = default;
};

// In their order, with the escapes of RFC 3986 decoded into any bytes. A plus and an incomplete
// escape stay, because clients send the names of models unencoded.
inline std::vector<QueryParameter> QueryParameters(std::string_view query) {
  const auto decoded = [](std::string_view text) {
    std::string plain;
    while (!text.empty()) {
      uint8_t byte = 0;
      const bool is_escape =
          text.size() >= 3 && text[0] == '%' &&
          std::from_chars(text.data() + 1, text.data() + 3, byte, 16).ptr == text.data() + 3;
      plain += is_escape ? static_cast<char>(byte) : text[0];
      text.remove_prefix(is_escape ? 3 : 1);
    }
    return plain;
  };
  std::vector<QueryParameter> parameters;
  for (const std::string_view pair : Split(query, '&')) {
    if (pair.empty()) continue;
    const std::string_view name = pair.substr(0, pair.find('='));
    parameters.push_back(
        {decoded(name), decoded(pair.substr(std::min(pair.size(), name.size() + 1)))});
  }
  return parameters;
}

}  // namespace decentd
