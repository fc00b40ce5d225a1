#include "node/transport/resolver.h"

#include <netdb.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <system_error>
#include <thread>
#include <utility>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "node/base/text/host_port.h"

namespace decentd {
namespace {

constexpr size_t kMaxLookUps = 8;  // of one peer, whose addresses can change at any time

// The errors of getaddrinfo(3) that depend on the machine or on the name.
std::string WhyUnresolved(int error) {
  if (error == EAI_SYSTEM) return std::system_category().message(errno);
  const char* remedy = "";
  if (error == EAI_AGAIN || error == EAI_FAIL) {
    remedy = "; check the network, and the name servers in /etc/resolv.conf";
  } else if (error == EAI_NONAME || error == EAI_NODATA || error == EAI_ADDRFAMILY) {
    remedy = "; check the address in the roster, and its entry in DNS or /etc/hosts";
  }
  return absl::StrCat(gai_strerror(error), remedy);
}

Endpoints GetAddresses(const std::string& address, int flags) {
  const absl::StatusOr<HostPort> parsed = ParseHostPort(address);
  if (!parsed.ok()) return parsed.status();
  addrinfo wanted{};
  wanted.ai_socktype = SOCK_STREAM;
  wanted.ai_flags = flags;
  addrinfo* found = nullptr;
  if (const int error = getaddrinfo(parsed->host.c_str(), nullptr, &wanted, &found); error != 0) {
    return absl::UnavailableError(
        absl::StrCat("cannot resolve ", parsed->host, ": ", WhyUnresolved(error)));
  }
  std::vector<std::string> endpoints;
  for (const addrinfo* one = found; one != nullptr; one = one->ai_next) {
    std::array<char, NI_MAXHOST> host{};
    if (getnameinfo(one->ai_addr, one->ai_addrlen, host.data(), host.size(), nullptr, 0,
                    NI_NUMERICHOST) != 0) {
      continue;
    }
    std::string endpoint = FormatHostPort({host.data(), parsed->port});
    if (std::ranges::count(endpoints, endpoint) == 0) endpoints.push_back(std::move(endpoint));
  }
  freeaddrinfo(found);
  if (endpoints.empty()) return absl::UnavailableError(parsed->host + " has no IP address");
  return endpoints;
}

bool HasEnded(const std::future<Endpoints>& look_up) {
  return look_up.wait_for(std::chrono::seconds(0)) == std::future_status::ready;
}

}  // namespace

Endpoints LookUpWithSystem(const std::string& address) { return GetAddresses(address, 0); }

Resolver::Resolver(LookUp look_up) : look_up_(look_up ? std::move(look_up) : LookUpWithSystem) {}

std::optional<Endpoints> Resolver::Poll(const std::string& address) {
  if (Endpoints numeric = GetAddresses(address, AI_NUMERICHOST); numeric.ok()) return numeric;
  if (const auto found = running_.find(address); found != running_.end()) {
    if (!HasEnded(found->second)) return std::nullopt;
    return running_.extract(found).mapped().get();
  }
  if (running_.size() == kMaxLookUps &&
      std::erase_if(running_, [](const auto& one) { return HasEnded(one.second); }) == 0) {
    return std::nullopt;
  }
  std::packaged_task<Endpoints(const std::string&)> task(look_up_);
  std::future<Endpoints> result = task.get_future();
  try {
    // Detached, because a lookup cannot be cancelled, and must not delay the end of the process.
    std::thread(std::move(task), address).detach();
  } catch (const std::system_error& error) {
    return absl::UnavailableError(absl::StrCat("cannot start a lookup: ", error.what()));
  }
  running_.emplace(address, std::move(result));
  return std::nullopt;
}

}  // namespace decentd
