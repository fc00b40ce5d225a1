// Accepts the connections of peers. The listener of gRPC 1.51 stops permanently after one failed
// accept, and lets strangers use all file descriptors of the process.
#pragma once

#include <poll.h>

#include <chrono>
#include <functional>
#include <string>
#include <thread>
#include <vector>

namespace decentd {

class PeerListener {
 public:
  PeerListener() = default;
  PeerListener(const PeerListener&) = delete;
  PeerListener& operator=(const PeerListener&) = delete;
  ~PeerListener() { Stop(); }

  // Listens at all addresses of host:port. Both 0.0.0.0 and [::] mean IPv4 and IPv6. Returns the
  // port, or 0 if no address can be used.
  int Listen(const std::string& address);
  // Passes each new socket to `serve`, on another thread. The sockets do not block. This thread
  // also calls `check` whenever the process has used `interval` of CPU time. An idle process calls
  // it about twice a second, until it returns false and again after the next socket.
  void Start(std::function<void(int listener, int socket)> serve, std::function<bool()> check,
             std::chrono::milliseconds interval);
  // Afterwards, `serve` is not running, and the port is free.
  void Stop();

 private:
  bool Bind(const std::string& host);

  int port_ = 0;
  std::vector<pollfd> sockets_;
  std::jthread thread_;
};

}  // namespace decentd
