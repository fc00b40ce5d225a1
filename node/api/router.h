// Finds the route of a request. Immutable, thread-safe.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/signer.h"
#include "node/base/http/http.h"

namespace decentd {

struct Call {
  std::shared_ptr<HttpExchange> exchange;
  std::string argument;  // the part of the path that matches {...} in the pattern
  PublicKey client;      // the digest of its API key, or zeros
};

// Who may use a route. Without API keys, each client has the scope `all`.
enum class Access : uint8_t {
  kOpen,      // without an API key
  kKey,       // the reply can describe all rounds, so the key must be allowed to read them
  kMetrics,   // the same, or the scope `metrics`
  kClient,    // keys that ask or read; the route itself omits the rounds that MayRead hides
  kAsk,       // keys that ask
  kRound,     // keys that may read the round that the argument names
  kCancel,    // both of the last two
  kDelete,    // the scope `all`
  kOperator,  // only on the operator's socket
};

struct Route {
  std::string method;   // "GET"
  std::string pattern;  // "/v1/rounds/{id}/events": {...} is one part; a last {...*} the whole rest
  Access access = Access::kKey;
  bool slow = false;  // runs on a worker, because it reads the store
  std::function<void(const Call&)> run;
};

class Router {
 public:
  explicit Router(std::vector<Route> routes) : routes_(std::move(routes)) {}

  // Returns null if there is no such route. `from_operator`: whether kOperator routes exist.
  const Route* Find(std::string_view method, std::string_view path, bool from_operator,
                    std::string* argument) const;
  // The methods of the path, as "GET, POST". Empty for an unknown path.
  std::string Allowed(std::string_view path, bool from_operator) const;

  const std::vector<Route>& routes() const { return routes_; }

 private:
  std::vector<Route> routes_;
};

}  // namespace decentd
