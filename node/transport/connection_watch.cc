#include "node/transport/connection_watch.h"

#include <fcntl.h>
#include <linux/tcp.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstddef>
#include <optional>

#include "node/core/limits.h"
#include "node/transport/sockets.h"

namespace decentd {
namespace {

// While one read waits: the largest frame, and room for those that follow if this node is slow.
constexpr uint64_t kMaxBufferedBytes = 4 * limits::kMaxFrameBytes;
// Connections without a member's stream. An honest one has only sent its handshake and its headers.
constexpr size_t kMaxUnlinked = 4 * limits::kMaxNodes;
constexpr uint64_t kHandshakeBytes = 64 << 10;

ino_t InodeOf(int socket) {
  struct stat status {};
  return fstat(socket, &status) == 0 && S_ISSOCK(status.st_mode) ? status.st_ino : 0;
}

}  // namespace

bool ConnectionWatch::Add(int socket) {
  const std::optional<RemoteEnd> end = RemoteEnd::OfSocket(socket);
  if (!end) return false;
  const Connection added{socket, InodeOf(socket), end->host, end->port};
  const std::lock_guard lock(mutex_);
  // Streams are found by the caller's address, so only its newest connection stays.
  std::erase_if(connections_, [&](const Connection& one) {
    const bool same = one.port == added.port && one.host == added.host;
    if (same) Close(one);
    return same;
  });
  connections_.push_back(added);
  return true;
}

void ConnectionWatch::AddStream(const std::string& address,
                                const std::shared_ptr<const ReadCount>& reads) {
  const auto [host, port] = RemoteEnd::OfAddress(address);
  const std::lock_guard lock(mutex_);
  for (Connection& one : connections_) {
    if (one.port == port && one.host == host) one.readers.push_back({reads, *reads, one.delivered});
  }
}

bool ConnectionWatch::empty() const {
  const std::lock_guard lock(mutex_);
  return connections_.empty();
}

std::vector<std::string> ConnectionWatch::Check() {
  const std::lock_guard lock(mutex_);
  size_t unlinked = 0;
  uint64_t unlinked_bytes = 0;
  for (auto it = connections_.begin(); it != connections_.end();) {
    if (!Measure(*it)) {
      it = connections_.erase(it);
      continue;
    }
    if (it->readers.empty()) {
      ++unlinked;
      unlinked_bytes += it->buffered;
    }
    ++it;
  }
  std::vector<std::string> hosts;
  std::erase_if(connections_, [&](const Connection& one) {
    const bool linked = !one.readers.empty();
    const bool too_much = (linked ? one.buffered : unlinked_bytes) > kMaxBufferedBytes &&
                          one.buffered > kHandshakeBytes;
    if (!too_much && (linked || unlinked <= kMaxUnlinked)) return false;
    if (too_much) hosts.push_back(one.host);
    if (!linked) --unlinked;
    Close(one);
    return true;
  });
  return hosts;
}

bool ConnectionWatch::Measure(Connection& connection) {
  tcp_info info{};
  socklen_t size = sizeof info;
  if (getsockopt(connection.socket, IPPROTO_TCP, TCP_INFO, &info, &size) != 0) return false;
  const uint64_t received = info.tcpi_bytes_received;
  // Most checks find an idle link, and save the second system call.
  const bool idle = received == connection.received && !connection.readers.empty();
  if (!idle && InodeOf(connection.socket) != connection.inode) return false;
  connection.received = received;
  std::erase_if(connection.readers, [](const Reader& one) { return one.reads.expired(); });
  for (Reader& reader : connection.readers) {
    const std::shared_ptr<const ReadCount> reads = reader.reads.lock();
    const uint64_t count = reads ? reads->load() : reader.seen;
    if (count != reader.seen || count % 2 == 0) reader.since = received;
    reader.seen = count;
  }
  if (!connection.readers.empty()) {
    connection.delivered = std::ranges::min(connection.readers, {}, &Reader::since).since;
  }
  connection.buffered = received - connection.delivered;
  return true;
}

// With a copy of the descriptor, because gRPC may close its own at any time.
void ConnectionWatch::Close(const Connection& connection) {
  const int copy = fcntl(connection.socket, F_DUPFD_CLOEXEC, 0);
  if (copy < 0) return;
  if (InodeOf(copy) == connection.inode) shutdown(copy, SHUT_RDWR);
  close(copy);
}

}  // namespace decentd
