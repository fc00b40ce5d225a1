#include "node/base/http/connection_owner.h"

#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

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

// See sock_diag(7). Without such a connection, the kernel returns a socket that listens at `from`.
std::optional<inet_diag_msg> LookUpSocket(const TcpEnd& from, const TcpEnd& to) {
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
  return reply.body;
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
  const std::optional<inet_diag_msg> found = LookUpSocket(*other, *own);
  // A closed socket has no inode, and the kernel reports root as its owner.
  if (!found || found->idiag_inode == 0 || CanBeUnmapped(found->idiag_uid)) return std::nullopt;
  const inet_diag_sockid& id = found->id;
  if (MakeTcpEnd(found->idiag_family, id.idiag_src, id.idiag_sport) != other ||
      MakeTcpEnd(found->idiag_family, id.idiag_dst, id.idiag_dport) != own) {
    return std::nullopt;
  }
  // After a reset, another user's connection can have got the same ports.
  if (EndOfSocket(socket, getpeername) != other) return std::nullopt;
  return found->idiag_uid;
}

}  // namespace decentd
