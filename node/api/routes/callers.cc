#include "node/api/routes/callers.h"

#include <openssl/crypto.h>
#include <unistd.h>

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "node/api/routes/formats.h"
#include "node/base/text/host_port.h"

namespace decentd {
namespace {

// Of each key that `decentctl access add` creates.
constexpr std::string_view kIssuedKeyPrefix = "sk-decent-";

// Some agents send both headers, one of them with a placeholder.
std::vector<std::string> KeysOf(const HttpRequest& request) {
  std::vector<std::string> keys;
  const auto header = request.headers.find(VendorOf(request).key_header);
  if (header != request.headers.end() && !header->second.empty()) keys.push_back(header->second);
  const std::string scheme = "bearer ";
  if (absl::StartsWithIgnoreCase(request.authorization, scheme)) {
    keys.emplace_back(absl::StripAsciiWhitespace(request.authorization.substr(scheme.size())));
  }
  return keys;
}

PublicKey AsCaller(const Digest& digest) {
  PublicKey caller;
  caller.bytes = digest.bytes;
  return caller;
}

bool IsLocalName(std::string_view host) {
  const size_t port = host.rfind(':');
  if (port != std::string_view::npos && host.back() != ']') host = host.substr(0, port);
  if (host.size() > 2 && host.front() == '[') host = host.substr(1, host.size() - 2);
  return IsLoopback(absl::AsciiStrToLower(std::string(host)));
}

}  // namespace

void Callers::Replace(ApiKeys api_keys, ClientLimits limits, bool needs_key) {
  const std::lock_guard lock(mutex_);
  if (needs_key || !api_keys.empty()) needs_key_ = true;
  api_keys_ = std::move(api_keys);
  limits_ = std::move(limits);
}

std::optional<PublicKey> Callers::CallerOf(const HttpRequest& request) const {
  if (request.from_operator) return PublicKey{};
  if (ByOtherAccount(request)) return std::nullopt;
  const std::vector<std::string> keys = KeysOf(request);
  const auto is_issued = [](const std::string& key) { return key.starts_with(kIssuedKeyPrefix); };
  if (!needs_key_ && std::ranges::none_of(keys, is_issued)) return PublicKey{};
  for (const std::string& key : keys) {
    if (const std::optional<PublicKey> caller = OwnerOf(key)) return caller;
  }
  return std::nullopt;
}

std::optional<PublicKey> Callers::OwnerOf(const std::string& key) const {
  const Digest digest = Sha256(key);
  // Compared with all keys in constant time, so that the time reveals nothing about them.
  bool found = false;
  const std::lock_guard lock(mutex_);
  for (const auto& [known, limits] : api_keys_) {
    found |= CRYPTO_memcmp(known.bytes.data(), digest.bytes.data(), Digest::kSize) == 0;
  }
  return found ? std::optional(AsCaller(digest)) : std::nullopt;
}

bool Callers::ByForeignName(const HttpRequest& request) const {
  return !needs_key_ && !request.from_operator && !IsLocalName(request.host);
}

bool Callers::ByOtherAccount(const HttpRequest& request) const {
  constexpr uid_t kRoot = 0;
  return !needs_key_ && !request.from_operator && request.user != geteuid() && request.user != kRoot;
}

ClientLimits Callers::LimitsOf(const PublicKey& caller) const {
  const std::lock_guard lock(mutex_);
  const auto own = api_keys_.find(Digest{caller.bytes});
  return own == api_keys_.end() ? limits_ : own->second;
}

std::map<PublicKey, ClientLimits> LimitsByCaller(const ApiKeys& api_keys) {
  std::map<PublicKey, ClientLimits> all;
  for (const auto& [digest, limits] : api_keys) all[AsCaller(digest)] = limits;
  return all;
}

std::shared_ptr<const void> Callers::Begin(const PublicKey& caller) const {
  // Without API keys, the number of connections is the only limit.
  const uint32_t most = caller == PublicKey{} ? 0 : LimitsOf(caller).max_concurrent_requests;
  const std::lock_guard lock(concurrent_->mutex);
  uint32_t& count = concurrent_->requests[caller];
  if (most != 0 && count >= most) return nullptr;
  ++count;
  return {concurrent_.get(), [all = concurrent_, caller](const void*) {
            const std::lock_guard ending(all->mutex);
            if (--all->requests[caller] == 0) all->requests.erase(caller);
          }};
}

}  // namespace decentd
