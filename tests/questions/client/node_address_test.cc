#include "node/questions/client/node_address.h"

#include <gtest/gtest.h>

namespace decentd {
namespace {

TEST(NodeAddress, OtherMachinesNeedTlsUnlessTheUserWritesHttp) {
  const std::pair<const char*, const char*> cases[] = {
      {"127.0.0.1:8400", "http://127.0.0.1:8400"},
      {"localhost:1", "http://localhost:1"},
      {"10.0.0.1:8400", "https://10.0.0.1:8400"},
      {"http://10.0.0.1:8400/", "http://10.0.0.1:8400"},
      {"https://127.0.0.1:8400", "https://127.0.0.1:8400"},
      {"[::1]:8400", "http://[::1]:8400"}};
  for (const auto& [text, url] : cases) {
    const auto address = NodeAddress::Parse(text);
    ASSERT_TRUE(address.ok()) << address.status();
    EXPECT_EQ(address->url, url);
  }
}

TEST(NodeAddress, OtherTextsAreErrors) {
  for (const char* text : {"", "node", "node:", ":8400", "127.0.0.1:0", "ftp://a:1", "http://a",
                           "http://a:1/v1", "tls://a:1"}) {
    EXPECT_FALSE(NodeAddress::Parse(text).ok()) << text;
  }
}

}  // namespace
}  // namespace decentd
