// Reads the system's state of the sockets that gRPC owns. gRPC has no interface for this.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace decentd {

// The other end of a connection, in one form for the system's and gRPC's names. The host has no
// brackets, zone or prefix of IPv4 in IPv6.
struct RemoteEnd {
  std::string host, port;

  static RemoteEnd OfAddress(const std::string& address);  // numeric "host:port"
  static std::optional<RemoteEnd> OfSocket(int socket);
  friend bool operator==(const RemoteEnd&, const RemoteEnd&) = default;
};

// The sockets of this process that are connected to `end`. Visits all file descriptors.
std::vector<int> SocketsTo(const RemoteEnd& end);

// Whether TCP has repeated a packet to `end` after a timeout, and still has no acknowledgement.
// The system of a busy or paused peer acknowledges packets, so this indicates a faulty path.
bool IsRetransmittingTo(const RemoteEnd& end);

// Whether the system holds bytes from `end` that this process has not read yet.
bool HasUnreadBytesFrom(const RemoteEnd& end);

}  // namespace decentd
