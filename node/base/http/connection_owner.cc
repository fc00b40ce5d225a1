#include "node/base/http/connection_owner.h"

#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>
#include <sstream>
#include <string>

#include <array>
#include <cstdint>
#include <cstring>
#include <fstream>
#include <limits>

namespace decentd {
namespace {

// One end of a TCP connection, in network byte order. An IPv4 address has only its first word.
struct TcpEnd {
  uint8_t family = AF_INET;
  std::array<uint32_t, 4> address{};
  uint16_t port = 0;
  bool operator==(const TcpEnd&) const = default;
};

// An IPv6 socket can have a mapped IPv4 address, while its other end is an IPv4 socket.
TcpEnd MakeTcpEnd(int family, const void* address, uint16_t port) {
  TcpEnd end{.port = port};
  if (family == AF_INET) {
    std::memcpy(end.address.data(), address, sizeof(in_addr));
    return end;
  }
  in6_addr wide{};
  std::memcpy(&wide, address, sizeof wide);
  if (IN6_IS_ADDR_V4MAPPED(&wide)) return MakeTcpEnd(AF_INET, &wide.s6_addr[12], port);
  end.family = AF_INET6;
  std::memcpy(end.address.data(), &wide, sizeof wide);
  return end;
}

// `get`: getsockname or getpeername.
std::optional<TcpEnd> EndOfSocket(int socket, int (*get)(int, sockaddr*, socklen_t*)) {
  union {
    sockaddr any;
    sockaddr_in v4;
    sockaddr_in6 v6;
  } name{};
  socklen_t size = sizeof name;
  if (get(socket, &name.any, &size) != 0) return std::nullopt;
  if (name.any.sa_family == AF_INET)
    return MakeTcpEnd(AF_INET, &name.v4.sin_addr, name.v4.sin_port);
  if (name.any.sa_family != AF_INET6) return std::nullopt;
  return MakeTcpEnd(AF_INET6, &name.v6.sin6_addr, name.v6.sin6_port);
}

// A socket as the kernel lists it.
struct ListedSocket {
  TcpEnd from, to;
  uid_t user = 0;
  uint64_t inode = 0;  // 0 after a close, and the kernel then reports root as its user

  bool IsOpen(const TcpEnd& own, const TcpEnd& other) const {
    return inode != 0 && from == own && to == other;
  }
};

// See sock_diag(7). Without such a connection, the kernel returns a socket that listens at `from`.
std::optional<ListedSocket> AskSockDiag(const TcpEnd& from, const TcpEnd& to) {
  constexpr uint32_t kLoopbackInterface = 1;  // also matches sockets that are bound to none
  struct {
    nlmsghdr header;
    inet_diag_req_v2 body;
  } request{};
  request.header.nlmsg_len = sizeof request;
  request.header.nlmsg_type = SOCK_DIAG_BY_FAMILY;
  request.header.nlmsg_flags = NLM_F_REQUEST;
  request.body.sdiag_family = from.family;
  request.body.sdiag_protocol = IPPROTO_TCP;
  inet_diag_sockid& id = request.body.id;
  id.idiag_sport = from.port;
  id.idiag_dport = to.port;
  std::memcpy(id.idiag_src, from.address.data(), sizeof id.idiag_src);
  std::memcpy(id.idiag_dst, to.address.data(), sizeof id.idiag_dst);
  id.idiag_if = kLoopbackInterface;
  id.idiag_cookie[0] = id.idiag_cookie[1] = INET_DIAG_NOCOOKIE;

  struct {
    nlmsghdr header;
    inet_diag_msg body;
  } reply{};
  const int kernel = socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG);
  if (kernel < 0) return std::nullopt;
  // The kernel queues its reply before `send` returns.
  const bool replied = send(kernel, &request, sizeof request, 0) == sizeof request &&
                       recv(kernel, &reply, sizeof reply, MSG_DONTWAIT) == sizeof reply;
  close(kernel);
  if (!replied || reply.header.nlmsg_type != SOCK_DIAG_BY_FAMILY) return std::nullopt;
  const inet_diag_msg& found = reply.body;
  return ListedSocket{MakeTcpEnd(found.idiag_family, found.id.idiag_src, found.id.idiag_sport),
                      MakeTcpEnd(found.idiag_family, found.id.idiag_dst, found.id.idiag_dport),
                      found.idiag_uid, found.idiag_inode};
}

// "0100007F:1CE9". Each eight digits are one word of the address, in the machine's byte order.
std::optional<TcpEnd> ParseListedEnd(const std::string& text) {
  constexpr size_t kDigits = 8;
  std::array<uint32_t, 4> address{};
  const size_t words = text.find(':') / kDigits;
  if (words != 1 && words != address.size()) return std::nullopt;
  for (size_t i = 0; i < words; ++i) {
    std::istringstream(text.substr(i * kDigits, kDigits)) >> std::hex >> address[i];
  }
  uint16_t port = 0;
  std::istringstream(text.substr(words * kDigits + 1)) >> std::hex >> port;
  return MakeTcpEnd(words == 1 ? AF_INET : AF_INET6, address.data(), htons(port));
}

// See proc_net(5). The first line has the titles, which are no addresses.
std::optional<ListedSocket> FindInTable(const char* path, const TcpEnd& from, const TcpEnd& to) {
  std::ifstream table(path);
  for (std::string line; std::getline(table, line);) {
    std::string local, remote, unused;
    ListedSocket listed;
    std::istringstream(line) >> unused >> local >> remote >> unused >> unused >> unused >> unused >>
        listed.user >> unused >> listed.inode;
    listed.from = ParseListedEnd(local).value_or(TcpEnd{});
    listed.to = ParseListedEnd(remote).value_or(TcpEnd{});
    if (listed.IsOpen(from, to)) return listed;
  }
  return std::nullopt;
}

bool IsLoopbackEnd(const TcpEnd& end) {
  if (end.family == AF_INET) return ntohl(end.address[0]) >> 24 == IN_LOOPBACKNET;
  return end == MakeTcpEnd(AF_INET6, &in6addr_loopback, end.port);
}

// Sandboxes such as gVisor lack sock_diag. Their tables are slow to read, so only a client on
// loopback causes this. A node without API keys has no others.
std::optional<ListedSocket> LookUpSocket(const TcpEnd& from, const TcpEnd& to) {
  // A reader can miss a line while other sockets close.
  constexpr int kReadings = 3;
  std::optional<ListedSocket> found = AskSockDiag(from, to);
  for (int i = 0; i < kReadings && !found && IsLoopbackEnd(from); ++i) {
    found = FindInTable("/proc/net/tcp", from, to);
    if (!found) found = FindInTable("/proc/net/tcp6", from, to);
  }
  return found;
}

// The kernel reports each user outside this user namespace as `nobody`.
bool CanBeUnmapped(uid_t user) {
  constexpr uid_t kNobody = 65'534;
  if (user != kNobody) return false;
  uid_t inside = 0, outside = 0, count = 0;
  std::ifstream("/proc/self/uid_map") >> inside >> outside >> count;
  return count != std::numeric_limits<uid_t>::max();
}

}  // namespace

std::optional<uid_t> OwnerOfOtherEnd(int socket) {
  const std::optional<TcpEnd> own = EndOfSocket(socket, getsockname);
  const std::optional<TcpEnd> other = EndOfSocket(socket, getpeername);
  if (!own || !other) return std::nullopt;
  const std::optional<ListedSocket> found = LookUpSocket(*other, *own);
  if (!found || !found->IsOpen(*other, *own) || CanBeUnmapped(found->user)) return std::nullopt;
  // After a reset, another user's connection can have got the same ports.
  if (EndOfSocket(socket, getpeername) != other) return std::nullopt;
  return found->user;
}

}  // namespace decentd
