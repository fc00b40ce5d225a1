// Identifies the client of a request by its API key, and knows the client's limits.
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>

#include "crypto/signer.h"
#include "node/api/http_options.h"
#include "node/base/http/http.h"
#include "node/core/ids.h"

namespace decentd {

std::map<PublicKey, ClientLimits> LimitsByCaller(const ApiKeys& api_keys);

// Thread-safe.
class Callers {
 public:
  // Without keys and `needs_key`, `limits` applies to all clients together.
  Callers(ApiKeys api_keys, ClientLimits limits, bool needs_key = false) {
    Replace(std::move(api_keys), std::move(limits), needs_key);
  }
  // If a key was needed, this stays so. A deleted file thus admits no strangers.
  void Replace(ApiKeys api_keys, ClientLimits limits, bool needs_key);

  // The client: the digest of its API key, or zeros if the request needs none. Nothing if the key is
  // missing or wrong. A node without keys rejects other accounts, and issued keys, whose limits it
  // cannot apply.
  std::optional<PublicKey> CallerOf(const HttpRequest& request) const;
  // Without API keys, requests must be for a loopback name. Otherwise a web page whose name resolves
  // to this machine could send requests (DNS rebinding).
  bool ByForeignName(const HttpRequest& request) const;
  // Without API keys, requests must be known to come from this node's user or from root.
  bool ByOtherAccount(const HttpRequest& request) const;
  // Any of the three. Such clients can only use open routes.
  bool IsStranger(const HttpRequest& request) const {
    return ByForeignName(request) || !CallerOf(request);
  }

  bool needs_key() const { return needs_key_; }
  ClientLimits LimitsOf(const PublicKey& caller) const;

  // Counts a request until the returned object is destroyed, which may be after this object. Null if
  // the caller has reached its limit.
  std::shared_ptr<const void> Begin(const PublicKey& caller) const;

 private:
  struct Concurrent {
    std::mutex mutex;
    std::map<PublicKey, uint32_t> requests;  // without zeros
  };

  std::optional<PublicKey> OwnerOf(const std::string& key) const;

  std::atomic<bool> needs_key_ = false;
  mutable std::mutex mutex_;  // for the next two
  ApiKeys api_keys_;
  ClientLimits limits_;
  const std::shared_ptr<Concurrent> concurrent_ = std::make_shared<Concurrent>();
};

}  // namespace decentd
