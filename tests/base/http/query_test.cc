#include "node/base/http/query.h"

#include <random>

#include "gtest/gtest.h"

namespace decentd {
namespace {

TEST(QueryParameters, KeepsWhatIsNoEscape) {
  const std::vector<QueryParameter> expected = {{"a", "r+=%-1%4"}, {"b", ""}, {"a", "%41/"}};
  EXPECT_EQ(QueryParameters("&a=r+=%-1%4&&b&%61=%2541%2f"), expected);
}

TEST(QueryParameters, DecodesAnyBytes) {
  constexpr char kDigits[] = "0123456789ABCDEF";
  std::mt19937 random(1);
  std::string plain, encoded;
  while (plain.size() < 300) {
    const size_t byte = random() % 256;
    plain += static_cast<char>(byte);
    encoded += {'%', kDigits[byte / 16], kDigits[byte % 16]};
    const std::vector<QueryParameter> expected = {{plain, plain}};
    ASSERT_EQ(QueryParameters(Concat(encoded, "=", encoded)), expected);
  }
}

}  // namespace
}  // namespace decentd
