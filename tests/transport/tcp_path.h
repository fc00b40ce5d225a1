// The network between two nodes of a test.
#pragma once

#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <thread>

#include "absl/strings/str_cat.h"
#include "node/core/check.h"

namespace decentd::testing {

// Forwards one connection to a port on loopback. It counts the bytes, and can delay them.
class TcpPath {
 public:
  explicit TcpPath(int port) {
    socklen_t size = sizeof(own_);
    auto* own = reinterpret_cast<sockaddr*>(&own_);
    Require(bind(listener_, own, size) == 0 && listen(listener_, 1) == 0 &&
                getsockname(listener_, own, &size) == 0,
            "the path listens");
    thread_ = std::thread([this, port] { Serve(port); });
  }
  TcpPath(const TcpPath&) = delete;
  TcpPath& operator=(const TcpPath&) = delete;
  ~TcpPath() {
    ended_ = true;
    shutdown(listener_, SHUT_RDWR);
    thread_.join();
    close(listener_);
  }

  std::string address() const { return absl::StrCat("127.0.0.1:", ntohs(own_.sin_port)); }
  size_t mebibytes() const { return bytes_ >> 20U; }  // in both directions

  void StallFor(std::chrono::seconds time) {
    stalled_ = true;
    std::this_thread::sleep_for(time);
    stalled_ = false;
    stalled_.notify_all();
  }

 private:
  static sockaddr_in Loopback(int port) {
    return {AF_INET, htons(static_cast<uint16_t>(port)), {htonl(INADDR_LOOPBACK)}, {}};
  }

  // False if the connection has ended.
  bool Forward(const pollfd& from, const pollfd& to) {
    if (from.revents == 0) return true;
    std::array<char, 4096> bytes{};
    const ssize_t size = read(from.fd, bytes.data(), bytes.size());
    if (size <= 0) return false;
    bytes_ += static_cast<size_t>(size);
    return send(to.fd, bytes.data(), static_cast<size_t>(size), MSG_NOSIGNAL) == size;
  }

  void Serve(int port) {
    std::array ends = {pollfd{accept(listener_, nullptr, nullptr), POLLIN, 0},
                       pollfd{socket(AF_INET, SOCK_STREAM, 0), POLLIN, 0}};
    const timeval limit{60, 0};  // a receiver that stops reading must not hang the test
    for (const pollfd& end : ends) {
      setsockopt(end.fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
    }
    sockaddr_in target = Loopback(port);
    bool open = connect(ends[1].fd, reinterpret_cast<sockaddr*>(&target), sizeof(target)) == 0;
    while (open && !ended_) {
      poll(ends.data(), ends.size(), 100);
      stalled_.wait(true);
      open = Forward(ends[0], ends[1]) && Forward(ends[1], ends[0]);
    }
    for (const pollfd& end : ends) close(end.fd);
  }

  const int listener_ = socket(AF_INET, SOCK_STREAM, 0);
  sockaddr_in own_ = Loopback(0);
  std::atomic<bool> stalled_ = false, ended_ = false;
  std::atomic<size_t> bytes_ = 0;
  std::thread thread_;
};

}  // namespace decentd::testing
