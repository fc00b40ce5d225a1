#include "node/base/text/host_port.h"

#include <arpa/inet.h>

#include <algorithm>

#include "absl/strings/ascii.h"
#include "node/base/text/text.h"

namespace decentd {
namespace {

constexpr size_t kMaxHostBytes = 253;  // of a DNS name

bool IsHostCharacter(char c) { return absl::ascii_isalnum(c) || c == '-' || c == '.' || c == '_'; }
bool IsIpv6Character(char c) { return absl::ascii_isxdigit(c) || c == ':' || c == '.'; }

}  // namespace

absl::StatusOr<HostPort> ParseHostPort(std::string_view text, bool allow_any_port) {
  const size_t colon = std::min(text.rfind(':'), text.size());
  std::string_view host = text.substr(0, colon);
  const bool ipv6 = host.starts_with('[') && host.ends_with(']');
  if (ipv6) host = host.substr(1, host.size() - 2);
  if (colon == text.size() || host.empty() || host.size() > kMaxHostBytes ||
      ipv6 != (host.find(':') != std::string_view::npos) ||
      !std::all_of(host.begin(), host.end(), ipv6 ? IsIpv6Character : IsHostCharacter)) {
    return InvalidArgument("'", OneLine(text, 80), "' is not an address; expected host:port or ",
                           "[IPv6]:port, such as node.example.org:7400");
  }
  const std::string_view digits = text.substr(colon + 1);
  uint16_t port = 0;
  if (!ParseNumber(digits, port) || (digits.size() > 1 && digits[0] == '0') ||
      (port == 0 && !allow_any_port)) {
    return InvalidArgument("'", OneLine(text, 300), "' has no valid port; expected ",
                           allow_any_port ? 0 : 1, " to 65535");
  }
  return HostPort{std::string(host), port};
}

std::string FormatHostPort(const HostPort& address) {
  const bool ipv6 = address.host.find(':') != std::string::npos;
  return Concat(ipv6 ? "[" : "", address.host, ipv6 ? "]" : "", ":", address.port);
}

bool IsLoopback(const std::string& host) {
  in_addr ipv4{};
  if (inet_pton(AF_INET, host.c_str(), &ipv4) == 1) return (ntohl(ipv4.s_addr) >> 24) == 127;
  in6_addr ipv6{};
  if (inet_pton(AF_INET6, host.c_str(), &ipv6) == 1) return IN6_IS_ADDR_LOOPBACK(&ipv6);
  return host == "localhost";
}

}  // namespace decentd
