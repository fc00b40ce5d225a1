// Only LinkTimes decides when a silent link ends. gRPC has timers of its own, which must come
// later.
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <thread>

#include "node/core/check.h"
#include "tests/transport/nodes.h"

namespace decentd::testing {
namespace {

// Forwards one connection to a port on loopback, and can delay its bytes.
class StallingPath {
 public:
  explicit StallingPath(int port) {
    socklen_t size = sizeof(own_);
    auto* own = reinterpret_cast<sockaddr*>(&own_);
    Require(bind(listener_, own, size) == 0 && listen(listener_, 1) == 0 &&
                getsockname(listener_, own, &size) == 0,
            "the path listens");
    thread_ = std::thread([this, port] { Serve(port); });
  }
  StallingPath(const StallingPath&) = delete;
  StallingPath& operator=(const StallingPath&) = delete;
  ~StallingPath() {
    ended_ = true;
    shutdown(listener_, SHUT_RDWR);
    thread_.join();
    close(listener_);
  }

  std::string address() const { return absl::StrCat("127.0.0.1:", ntohs(own_.sin_port)); }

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
  static bool Forward(const pollfd& from, const pollfd& to) {
    if (from.revents == 0) return true;
    std::array<char, 4096> bytes{};
    const ssize_t size = read(from.fd, bytes.data(), bytes.size());
    return size > 0 && send(to.fd, bytes.data(), static_cast<size_t>(size), MSG_NOSIGNAL) == size;
  }

  void Serve(int port) {
    std::array ends = {pollfd{accept(listener_, nullptr, nullptr), POLLIN, 0},
                       pollfd{socket(AF_INET, SOCK_STREAM, 0), POLLIN, 0}};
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
  std::thread thread_;
};

TEST(StalledPath, ALinkOutlastsTheLongestSilenceOfALargeCouncil) {
  const std::vector<Identity> identities = NewIdentities(2);
  const Roster roster = MakeRoster(identities);
  const auto alice = StartNode(roster, identities[0], 0), bob = StartNode(roster, identities[1], 1);
  StallingPath path(bob->server->port());
  alice->links->SetAddresses(kBob, {path.address()});
  ASSERT_TRUE(alice->recorder.WaitUp(kBob) && bob->recorder.WaitUp(kAlice));
  path.StallFor(std::chrono::seconds(35));
  ASSERT_EQ(bob->recorder.seen(kAlice).downs, 0);
  alice->links->Send(kBob, WantFrame("1"));
  EXPECT_TRUE(
      bob->recorder.WaitFor(kAlice, [](const Recorder::Seen& seen) { return seen.frames == 1; }));
}

}  // namespace
}  // namespace decentd::testing
