// One blocking HTTP request to a node.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "node/questions/client/node_address.h"

namespace decentd {

inline constexpr absl::Duration kCallTimeout = absl::Seconds(5);
// Begins the errors of a node that runs, but whose TLS does not fit. They have their own advice.
inline constexpr char kTlsFailure[] = "TLS failed: ";

struct HttpCall {
  std::string method = "GET";
  std::string path;                       // "/v1/rounds?limit=20"
  std::string body = {};                  // empty = none
  std::string content_type = "application/json";
  std::vector<std::string> headers = {};  // "Name: value"
  absl::Duration timeout = kCallTimeout;
  size_t max_reply_bytes = 64 << 20;
  // If set, receives the body of a successful reply in pieces instead of HttpResponse.
  std::function<void(std::string_view)> on_data = nullptr;
  // If set, it is called about ten times a second, and ends the call by returning true.
  std::function<bool()> cancelled = nullptr;
};

struct HttpResponse {
  int status = 0;
  std::string body;
};

struct HttpClientOptions {
  std::string tls_authority = {};  // PEM file of the certificate's authority; empty = the system's
  std::string api_key = {};        // empty = none
  std::function<bool()> cancelled = nullptr;  // for calls without their own
  std::vector<std::string> headers = {};      // of each call
};

// Thread-safe. Loopback addresses never use a proxy; others use the proxy of the environment.
// UNAVAILABLE if there is no connection, DEADLINE_EXCEEDED if the reply is late, and RESOURCE_EXHAUSTED
// if it is too long. Each HTTP status is a success here.
absl::StatusOr<HttpResponse> Perform(const NodeAddress& node, const HttpClientOptions& options,
                                     const HttpCall& call);

}  // namespace decentd
