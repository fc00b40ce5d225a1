#include "node/questions/client/node_address.h"

#include "absl/strings/str_cat.h"
#include "node/base/text/host_port.h"

namespace decentd {
namespace {

constexpr std::string_view kHttp = "http://", kHttps = "https://";

}  // namespace

absl::StatusOr<NodeAddress> NodeAddress::Parse(std::string_view text) {
  std::string_view rest = text;
  const bool http = rest.starts_with(kHttp), https = rest.starts_with(kHttps);
  if (http) rest.remove_prefix(kHttp.size());
  if (https) rest.remove_prefix(kHttps.size());
  if (rest.ends_with('/')) rest.remove_suffix(1);
  const absl::StatusOr<HostPort> address = ParseHostPort(rest);
  if (!address.ok()) {
    return absl::InvalidArgumentError(
        absl::StrCat("'", std::string(text), "' is not a node's address: expected host:port, ",
                     "http://host:port or https://host:port, such as 127.0.0.1:8400"));
  }
  const bool tls = https || (!http && !decentd::IsLoopback(address->host));
  return NodeAddress{absl::StrCat(tls ? "https://" : "http://", FormatHostPort(*address)), ""};
}

bool NodeAddress::IsLoopback() const {
  const absl::StatusOr<HostPort> address =
      ParseHostPort(std::string_view(url).substr(url.find("//") + 2));
  return !socket.empty() || (address.ok() && decentd::IsLoopback(address->host));
}

}  // namespace decentd
