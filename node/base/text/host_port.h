// Network addresses as people write them. Pure functions, thread-safe.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"

namespace decentd {

struct HostPort {
  std::string host;  // without the brackets of an IPv6 address
  uint16_t port = 0;
};

// Reads "host:port" or "[IPv6]:port". Port 0 (any free port) is valid only with `allow_any_port`.
absl::StatusOr<HostPort> ParseHostPort(std::string_view text, bool allow_any_port = false);
std::string FormatHostPort(const HostPort& address);

// Whether only this machine can reach the host: localhost, 127.0.0.0/8 or ::1. Other names return
// false, because they can resolve to any address.
bool IsLoopback(const std::string& host);

}  // namespace decentd
