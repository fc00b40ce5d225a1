#include "node/base/text/host_port.h"

#include <gtest/gtest.h>

namespace decentd {
namespace {

TEST(HostPortText, IsAHostAndAPort) {
  EXPECT_EQ(ParseHostPort("node.example.org:7400")->port, 7400);
  EXPECT_EQ(ParseHostPort("[::1]:80")->host, "::1");
  EXPECT_EQ(FormatHostPort(*ParseHostPort("[::1]:80")), "[::1]:80");
  EXPECT_TRUE(ParseHostPort("a:0", /*allow_any_port=*/true).ok());
  for (const char* text : {"", "a", ":1", "a:", "a:0", "a:65536", "a:-1", "a:+1", "a:080", "a b:1",
                           "http://a:1", "[a]:1", "[]:1", "::1:80", "a/b:1", "a,b:1"}) {
    EXPECT_FALSE(ParseHostPort(text).ok()) << text;
  }
}

TEST(Loopback, IsThisMachineOnly) {
  for (const char* host : {"localhost", "127.0.0.1", "127.8.8.8", "::1"}) {
    EXPECT_TRUE(IsLoopback(host)) << host;
  }
  for (const char* host : {"0.0.0.0", "::", "10.0.0.1", "127.evil.example", "localhost.example"}) {
    EXPECT_FALSE(IsLoopback(host)) << host;
  }
}

}  // namespace
}  // namespace decentd
