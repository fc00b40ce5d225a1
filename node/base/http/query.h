// Reads the part of a URL behind the question mark. Pure, and needs no server.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "node/base/text/text.h"
#include "node/base/text/url.h"

namespace decentd {

struct QueryParameter {
  std::string name{}, value{};
  friend bool operator==(const QueryParameter&, const QueryParameter&) = default;
};

// In their order, with the escapes of RFC 3986 decoded into any bytes. A plus and an incomplete
// escape stay, because clients send the names of models unencoded.
inline std::vector<QueryParameter> QueryParameters(std::string_view query) {
  std::vector<QueryParameter> parameters;
  for (const std::string_view pair : Split(query, '&')) {
    if (pair.empty()) continue;
    const std::string_view name = pair.substr(0, pair.find('='));
    const std::string_view value = pair.substr(std::min(pair.size(), name.size() + 1));
    parameters.push_back({PercentDecoded(name), PercentDecoded(value)});
  }
  return parameters;
}

}  // namespace decentd
