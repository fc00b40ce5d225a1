#include "node/config/stored_keys.h"

#include <algorithm>
#include <random>

#include "absl/strings/ascii.h"
#include "gtest/gtest.h"
#include "node/base/text/text.h"
#include "node/base/text/url.h"

namespace decentd {
namespace {

// The function that has named the files of keys up to release 0.12.
std::string StoredOwnerOfUrl(std::string_view url) {
  const std::string lower = LowerCase(url);
  if (!lower.starts_with("http://") && !lower.starts_with("https://")) return "";
  const size_t start = lower.find("//") + 2;
  std::string address = lower.substr(start, lower.find_first_of("/?#", start) - start);
  if (address.ends_with(lower.starts_with("https") ? ":443" : ":80")) {
    address.resize(address.rfind(':'));
  }
  const bool valid = !address.empty() && std::ranges::all_of(address, [](char c) {
    return absl::ascii_isalnum(c) || std::string_view(".-_:[]").find(c) != std::string_view::npos;
  });
  return valid ? lower.substr(0, start) + address : "";
}

TEST(StoredKeys, KeepTheirOwnersAndGoOnlyToThem) {
  std::mt19937 random(1);
  const auto any = [&](std::initializer_list<const char*> parts) {
    return parts.begin()[random() % parts.size()];
  };
  int owned = 0;
  for (int i = 0; i < 20'000; ++i) {
    std::string url = any({"http://", "https://", "HTTPS://", "http:/", "ftp://", ""});
    url += any({"", "", "", "", "me@", "a:b@", "/", "a\\@"});
    url += any({"a.example", "A.Example.", "my_host", "127.1", "0x7f.0.0.1", "127.0.0.1", "[::1]",
                "[0:0::1]", "[fe80::1%25lo]", "a%2Eb", "bü.example", ""});
    url += any({"", "", ":80", ":443", ":8080", ":080", ":", ":99999", ":80:80"});
    url += any({"", "/", "/v1", "?a=b://c", "#@b", "/a@b", " "});
    const std::string owner = KeyOwnerOfUrl(url);
    ASSERT_EQ(owner, StoredOwnerOfUrl(url)) << url;
    const std::optional<Url> reached = ParseUrl(url);
    if (owner.empty() || !reached) continue;
    ++owned;
    EXPECT_EQ(reached->host, ParseUrl(owner).value_or(Url()).host) << url;
  }
  EXPECT_GT(owned, 1'000);
}

}  // namespace
}  // namespace decentd
