#include "node/transport/peer_listener.h"

#include <linux/tcp.h>
#include <netdb.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <chrono>
#include <span>
#include <stop_token>
#include <utility>

#include "absl/strings/numbers.h"
#include "node/transport/work_timer.h"

namespace decentd {
namespace {

constexpr int kReservedDescriptors = 256;  // for the database, models, clients and own calls
constexpr int kUnacknowledgedMs = 10'000;  // then the system closes the connection
constexpr std::chrono::milliseconds kAcceptPause{10};
constexpr std::chrono::milliseconds kIdleCheckInterval{500};

void SetOption(int socket, int level, int name, int value) {
  setsockopt(socket, level, name, &value, sizeof value);
}

void AcceptOne(int listener, const std::function<void(int, int)>& serve) {
  const int socket = accept4(listener, nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC);
  if (socket < 0) {
    std::this_thread::sleep_for(kAcceptPause);
  } else if (socket >= sysconf(_SC_OPEN_MAX) - kReservedDescriptors) {
    close(socket);  // the system assigns the lowest free number, so all lower ones are in use
  } else {
    SetOption(socket, IPPROTO_TCP, TCP_NODELAY, 1);
    SetOption(socket, IPPROTO_TCP, TCP_USER_TIMEOUT, kUnacknowledgedMs);
    serve(listener, socket);
  }
}

}  // namespace

int PeerListener::Listen(const std::string& address) {
  const size_t colon = address.rfind(':');
  if (!absl::SimpleAtoi(address.substr(colon + 1), &port_)) return 0;
  std::string host = address.substr(0, colon);
  std::erase_if(host, [](char c) { return c == '[' || c == ']'; });
  const bool bound = host == "0.0.0.0" || host == "::" ? Bind("::") || Bind("0.0.0.0") : Bind(host);
  return bound ? port_ : 0;
}

bool PeerListener::Bind(const std::string& host) {
  addrinfo wanted{};
  wanted.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (getaddrinfo(host.c_str(), nullptr, &wanted, &found) != 0) return false;
  for (addrinfo* one = found; one != nullptr; one = one->ai_next) {
    const int listener = socket(one->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (listener < 0) continue;
    SetOption(listener, SOL_SOCKET, SO_REUSEADDR, 1);
    SetOption(listener, IPPROTO_IPV6, IPV6_V6ONLY, 0);
    // Both families have the port at the same offset.
    in_port_t& port = reinterpret_cast<sockaddr_in*>(one->ai_addr)->sin_port;
    port = htons(static_cast<in_port_t>(port_));
    if (bind(listener, one->ai_addr, one->ai_addrlen) == 0 && listen(listener, SOMAXCONN) == 0 &&
        getsockname(listener, one->ai_addr, &one->ai_addrlen) == 0) {
      port_ = ntohs(port);
      sockets_.push_back({listener, POLLIN, 0});
    } else {
      close(listener);
    }
  }
  freeaddrinfo(found);
  return !sockets_.empty();
}

void PeerListener::Start(std::function<void(int, int)> serve, std::function<bool()> check,
                         std::chrono::milliseconds interval) {
  thread_ = std::jthread([sockets = sockets_, serve = std::move(serve), check = std::move(check),
                          interval](const std::stop_token& stop) mutable {
    const WorkTimer work(interval);
    const std::chrono::milliseconds longest = work.running() ? kIdleCheckInterval : interval;
    sockets.push_back({work.descriptor(), POLLIN, 0});
    std::chrono::steady_clock::time_point check_at;
    bool checks = false;
    while (!stop.stop_requested()) {
      poll(sockets.data(), sockets.size(), checks ? static_cast<int>(longest.count()) : -1);
      if (const auto now = std::chrono::steady_clock::now(); work.TakeExpiry() || now >= check_at) {
        checks = check();
        check_at = now + longest;
      }
      for (const pollfd& listener : std::span(sockets).first(sockets.size() - 1)) {
        if ((listener.revents & POLLIN) == 0) continue;
        AcceptOne(listener.fd, serve);
        checks = true;
      }
    }
  });
}

void PeerListener::Stop() {
  thread_.request_stop();
  for (const pollfd& listener : sockets_) shutdown(listener.fd, SHUT_RDWR);  // ends the poll
  if (thread_.joinable()) thread_.join();
  for (const pollfd& listener : std::exchange(sockets_, {})) close(listener.fd);
}

}  // namespace decentd
