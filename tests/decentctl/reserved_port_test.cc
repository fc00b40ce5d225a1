#include <gtest/gtest.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>

#include "tools/decentctl/cluster/loopback.h"

namespace decentd {
namespace {

using Tcp = boost::asio::ip::tcp;

// Returns the error of a server that listens on this port of 127.0.0.1.
boost::system::error_code Listen(int port, bool reuse_address) {
  boost::asio::io_context context;
  const Tcp::endpoint address(boost::asio::ip::address_v4::loopback(), static_cast<uint16_t>(port));
  Tcp::acceptor server(context, Tcp::v4());
  server.set_option(Tcp::acceptor::reuse_address(reuse_address));
  boost::system::error_code error;
  if (server.bind(address, error)) return error;
  server.listen(Tcp::acceptor::max_listen_connections, error);
  return error;
}

TEST(ReservedPort, OnlyDaemonsCanListenUntilItEnds) {
  int port = 0;
  {
    auto reserved = ReservedPort::Find(2);
    ASSERT_TRUE(reserved.ok()) << reserved.status();
    EXPECT_NE(reserved->front().number(), reserved->back().number());
    port = reserved->front().number();
    const std::vector<ReservedPort> moved = *std::move(reserved);
    EXPECT_EQ(Listen(port, false), boost::system::errc::address_in_use);
    EXPECT_FALSE(Listen(port, true));
  }
  EXPECT_FALSE(Listen(port, false));
}

}  // namespace
}  // namespace decentd
