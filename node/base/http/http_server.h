// Listens for HTTP/1.1, with or without TLS, and limits what clients can cost: connections, bytes,
// and the time until a request has arrived.
#pragma once

#include <chrono>
#include <cstddef>
#include <memory>
#include <string>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "node/base/http/http.h"
#include "node/base/text/host_port.h"

namespace decentd {

class ServerTls;

struct HttpLimits {
  size_t connections = 128;                       // concurrent; further ones receive 503
  size_t header_bytes = 16 * 1024;                // longer headers: 431
  size_t queue_bytes = 4 * 1024 * 1024;           // waiting for a slow client
  size_t own_body_bytes = 3 << 20;                // of each body, which are always available
  size_t shared_body_bytes = 256 << 20;           // for the rest of all bodies; then 503
  std::chrono::milliseconds header_time{10'000};  // until all headers have arrived; then 408
  std::chrono::milliseconds body_time{30'000};    // likewise for the body
  std::chrono::milliseconds write_time{30'000};   // without progress
  // For a client that has closed its sending side and may still read the reply.
  std::chrono::milliseconds half_closed_time{60'000};
  std::chrono::milliseconds filler_every{10'000};  // in a silent stream
};

// Thread-safe. Runs on two threads of its own.
class HttpServer {
 public:
  // `tls`: null for plain HTTP. UNAVAILABLE names the address if it cannot be bound.
  static absl::StatusOr<std::unique_ptr<HttpServer>> Start(const HostPort& address,
                                                           std::shared_ptr<ServerTls> tls,
                                                           const HttpLimits& limits,
                                                           HttpHandler handler);
  ~HttpServer();  // as Shutdown

  // Also listens on a Unix socket with mode 0600, without TLS. Its requests are `from_operator`. An
  // old file at `path` is replaced. UNAVAILABLE if the socket cannot be created. At most once.
  absl::Status AddOperatorSocket(const std::string& path);

  // With the port in use.
  const HostPort& address() const;

  // Accepts no more connections, and closes the open ones after at most two seconds.
  void Shutdown();

 private:
  struct Impl;
  explicit HttpServer(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace decentd
