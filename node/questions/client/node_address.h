// The address of a node's HTTP API, as users write it.
#pragma once

#include <string>
#include <string_view>

#include "absl/status/statusor.h"

namespace decentd {

struct NodeAddress {
  std::string url;     // "https://host:port", without a path
  std::string socket;  // path of a Unix socket to use instead of TCP; empty = none

  // "http://host:port", "https://host:port", or "host:port", which means http for loopback and https
  // for other machines. INVALID_ARGUMENT states the expected forms.
  static absl::StatusOr<NodeAddress> Parse(std::string_view text);

  bool IsLoopback() const;
};

}  // namespace decentd
