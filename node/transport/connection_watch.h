// Closes accepted connections that make gRPC buffer too much. gRPC may check the size of a message
// or of a header only when all of it has arrived, so either could fill the memory. Its own quota
// would cancel the calls of honest peers too. This class instead compares the bytes that the system
// has received on each socket with the progress of its streams. Thread-safe.
#pragma once

#include <sys/types.h>

#include <atomic>
#include <cstdint>
#include <list>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

namespace decentd {

// Counts each begin and each end of a read of one stream, so it is odd while a read waits.
using ReadCount = std::atomic<uint64_t>;

class ConnectionWatch {
 public:
  // Call it before gRPC owns the socket. Returns false if the socket cannot be watched.
  bool Add(int socket);
  // A member's stream uses the connection from this address ("host:port").
  void AddStream(const std::string& address, const std::shared_ptr<const ReadCount>& reads);
  // Must be called often. Returns the hosts whose connections it closed for their bytes.
  std::vector<std::string> Check();
  bool empty() const;

 private:
  struct Reader {
    std::weak_ptr<const ReadCount> reads;
    uint64_t seen = 0;   // the value of `reads` at the latest check
    uint64_t since = 0;  // the bytes that the connection had received before the waiting read
  };
  struct Connection {
    int socket;
    ino_t inode;  // gRPC closes the socket, and its number is used again
    std::string host, port;
    std::vector<Reader> readers{};
    uint64_t received = 0;   // at the latest check
    uint64_t delivered = 0;  // received bytes that no read waits behind
    uint64_t buffered = 0;   // the rest
  };

  static bool Measure(Connection& connection);  // false: it is closed
  static void Close(const Connection& connection);

  mutable std::mutex mutex_;
  std::list<Connection> connections_;  // the oldest first
};

}  // namespace decentd
