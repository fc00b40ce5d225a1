// The listeners of the sections `clients` and `metrics` of release 31b3fe3.
#pragma once

#include <atomic>
#include <memory>

#include "node/api/routes/http_api.h"
#include "node/config/node_config.h"
#include "storage/mem_store.h"

namespace decentd {

class GrpcClientServer;
class HttpServer;

class OldListeners {
 public:
  OldListeners();
  ~OldListeners();

  // As HttpApi::Start, and starts the old listeners of the configuration. At most once.
  absl::StatusOr<std::unique_ptr<HttpApi>> StartWithApi(const NodeConfig& config, ApiKeys api_keys,
                                                        ApiNode node);
  // Call it before HttpApi::Reload. The section `clients` admits readers without an API key. This
  // ends when the node has keys with a scope, whose holders could otherwise read all rounds there.
  void Reload(const HttpOptions& http, const ApiKeys& api_keys);
  // REQUIRES: the result of StartWithApi is destroyed.
  void Stop();

 private:
  absl::StatusOr<std::unique_ptr<HttpApi>> StartClients(const HttpOptions& options,
                                                        ApiKeys api_keys, ApiNode node,
                                                        bool checks_keys);

  std::atomic<bool> has_keys_ = false, has_scopes_ = false;
  // `clients_` has no budgets. With the database, it would bill the other API's rounds again.
  MemStore no_budgets_;
  std::unique_ptr<GrpcClientServer> grpc_;
  std::unique_ptr<HttpApi> clients_;  // null if `http` has the same address
  HttpOptions clients_options_;
  std::unique_ptr<HttpServer> metrics_;
};

}  // namespace decentd
