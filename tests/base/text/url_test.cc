#include "node/base/text/url.h"

#include <gtest/gtest.h>

#include <random>

namespace decentd {
namespace {

TEST(PercentEscapes, AnyBytesSurvive) {
  std::mt19937 random(1);
  for (int i = 0; i < 500; ++i) {
    std::string bytes(random() % 12, '%');
    for (char& byte : bytes) byte = static_cast<char>(random() % 3 == 0 ? '%' : random());
    for (const HexCase letters : {HexCase::kUpper, HexCase::kLower}) {
      EXPECT_EQ(PercentDecoded(PercentEncoded(bytes, IsPlainInUrl, letters)), bytes);
    }
  }
  EXPECT_EQ(PercentEncoded("a-ü/", IsPlainInUrl), "a-%C3%BC%2F");
  EXPECT_EQ(PercentEncoded("a-ü/", IsPlainInUrl, HexCase::kLower), "a-%c3%bc%2f");
}

TEST(PercentEscapes, AnIncompleteOneStays) {
  for (const char* text : {"", "%", "%4", "50%off", "%4g", "a+b", "%%"}) {
    EXPECT_EQ(PercentDecoded(text), text);
  }
  EXPECT_EQ(PercentDecoded(std::string_view("%41").substr(0, 2)), "%4");
  EXPECT_EQ(PercentDecoded(std::string_view("%41").substr(0, 0)), "");
}

TEST(Url, HasThePartsToWhichLibcurlConnects) {
  const Url url = ParseUrl("HTTPS://a.example:1@B.example:8443/v1?x=/y#z").value_or(Url());
  EXPECT_EQ(url.scheme + " " + url.host + " " + url.port + " " + url.path,
            "https b.example 8443 /v1");
  EXPECT_TRUE(url.has_credentials);
  EXPECT_FALSE(ParseUrl("a.example/v1").has_value());
  EXPECT_EQ(WithUrlPath("http://[::1]:1/a?b#c", "/v1"), "http://[::1]:1/v1?b");
  EXPECT_EQ(AuthorityOf("http://Host:01?a/b"), "Host:01");
}

}  // namespace
}  // namespace decentd
