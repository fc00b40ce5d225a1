#include "node/base/http/connection_owner.h"

#include <gtest/gtest.h>
#include <netdb.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <string>
#include <vector>

namespace decentd {
namespace {

// The addresses at which the server listens, and to which the client connects.
struct Addresses {
  const char *server, *client;
};

class ConnectionOwner : public ::testing::TestWithParam<Addresses> {
 protected:
  void SetUp() override {
    const int listener = Open(GetParam().server, 0, bind);
    ASSERT_EQ(listen(listener, 1), 0);
    client_ = Open(GetParam().client, PortOf(listener), connect);
    accepted_ = accept(listener, nullptr, nullptr);
    sockets_.push_back(accepted_);
  }
  void TearDown() override {
    for (const int socket : sockets_) close(socket);
  }

  int Open(const char* host, int port, int (*use)(int, const sockaddr*, socklen_t)) {
    addrinfo* found = nullptr;
    EXPECT_EQ(getaddrinfo(host, std::to_string(port).c_str(), nullptr, &found), 0);
    sockets_.push_back(socket(found->ai_family, SOCK_STREAM, 0));
    EXPECT_EQ(use(sockets_.back(), found->ai_addr, found->ai_addrlen), 0) << host;
    freeaddrinfo(found);
    return sockets_.back();
  }
  static int PortOf(int socket) {
    sockaddr_in6 name{};  // IPv4 has its port in the same place
    socklen_t size = sizeof name;
    getsockname(socket, reinterpret_cast<sockaddr*>(&name), &size);
    return ntohs(name.sin6_port);
  }
  void CloseClient() {
    std::erase(sockets_, client_);
    close(client_);
    pollfd ended{accepted_, POLLIN, 0};
    ASSERT_EQ(poll(&ended, 1, /*timeout=*/120'000), 1);
  }

  std::vector<int> sockets_;
  int client_ = -1, accepted_ = -1;
};

TEST_P(ConnectionOwner, IsKnownWhileTheClientCanRead) {
  EXPECT_EQ(OwnerOfOtherEnd(accepted_), geteuid());
  shutdown(client_, SHUT_WR);
  EXPECT_EQ(OwnerOfOtherEnd(accepted_), geteuid());
}

TEST_P(ConnectionOwner, IsUnknownAfterAClose) {
  CloseClient();
  EXPECT_EQ(OwnerOfOtherEnd(accepted_), std::nullopt);
}

TEST_P(ConnectionOwner, IsUnknownAfterAReset) {
  const linger reset{1, 0};
  ASSERT_EQ(setsockopt(client_, SOL_SOCKET, SO_LINGER, &reset, sizeof reset), 0);
  CloseClient();
  EXPECT_EQ(OwnerOfOtherEnd(accepted_), std::nullopt);
}

INSTANTIATE_TEST_SUITE_P(Loopback, ConnectionOwner,
                         ::testing::Values(Addresses{"127.0.0.1", "127.0.0.1"},
                                           Addresses{"127.0.0.2", "127.0.0.2"},
                                           Addresses{"::1", "::1"},
                                           Addresses{"127.0.0.1", "::ffff:127.0.0.1"},
                                           Addresses{"::ffff:127.0.0.1", "127.0.0.1"}));

}  // namespace
}  // namespace decentd
