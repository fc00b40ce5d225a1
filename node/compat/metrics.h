// The metrics of release 31b3fe3, and their separate listener.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "node/http/http_server.h"

namespace decentd {

// Returns Prometheus' text format. Thread-safe.
using MetricsSource = std::function<std::string()>;

MetricsSource WithOldMetrics(MetricsSource present);

// Serves only GET /metrics, without TLS and API keys.
absl::StatusOr<std::unique_ptr<HttpServer>> ServeMetrics(const std::string& listen,
                                                         const MetricsSource& metrics);

}  // namespace decentd
