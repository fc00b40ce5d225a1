#include "node/transport/sockets.h"

#include <linux/tcp.h>
#include <netdb.h>
#include <netinet/in.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <string_view>
#include <system_error>

#include "node/base/text/text.h"

namespace decentd {
namespace {

std::string PlainHost(std::string host) {
  constexpr std::string_view kMapped = "::ffff:";
  std::erase_if(host, [](char c) { return c == '[' || c == ']'; });
  if (host.starts_with(kMapped)) host.erase(0, kMapped.size());
  return host.substr(0, host.find('%'));
}

}  // namespace

RemoteEnd RemoteEnd::OfAddress(const std::string& address) {
  const size_t colon = address.rfind(':');
  return {PlainHost(address.substr(0, colon)), address.substr(colon + 1)};
}

std::optional<RemoteEnd> RemoteEnd::OfSocket(int socket) {
  sockaddr_storage address{};
  auto* any = reinterpret_cast<sockaddr*>(&address);
  socklen_t size = sizeof address;
  std::array<char, NI_MAXHOST> host{};
  std::array<char, NI_MAXSERV> port{};
  if (getpeername(socket, any, &size) != 0 ||
      getnameinfo(any, size, host.data(), host.size(), port.data(), port.size(),
                  NI_NUMERICHOST | NI_NUMERICSERV) != 0) {
    return std::nullopt;
  }
  return RemoteEnd{PlainHost(host.data()), port.data()};
}

std::vector<int> SocketsTo(const RemoteEnd& end) {
  using Entries = std::filesystem::directory_iterator;
  std::vector<int> sockets;
  std::error_code error;
  for (Entries it("/proc/self/fd", error); !error && it != Entries(); it.increment(error)) {
    int socket = -1;
    if (ParseNumber(it->path().filename().string(), socket) && RemoteEnd::OfSocket(socket) == end) {
      sockets.push_back(socket);
    }
  }
  return sockets;
}

bool IsRetransmittingTo(const RemoteEnd& end) {
  return std::ranges::any_of(SocketsTo(end), [](int socket) {
    tcp_info info{};
    socklen_t size = sizeof info;
    return getsockopt(socket, IPPROTO_TCP, TCP_INFO, &info, &size) == 0 &&
           info.tcpi_retransmits > 0;
  });
}

bool HasUnreadBytesFrom(const RemoteEnd& end) {
  return std::ranges::any_of(SocketsTo(end), [](int socket) {
    int bytes = 0;
    return ioctl(socket, FIONREAD, &bytes) == 0 && bytes > 0;
  });
}

}  // namespace decentd
