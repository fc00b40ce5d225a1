// The unit tests' part of the precompiled header. See cmake/precompiled.h.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#ifdef __clang__
namespace decentd::precompiled {

template <typename Value>
void UseComparisons(const Value& value) {
  EXPECT_EQ(value, value);
  EXPECT_NE(value, value);
  EXPECT_LT(value, value);
  EXPECT_LE(value, value);
  EXPECT_GT(value, value);
  EXPECT_GE(value, value);
}

inline void UseAssertions(const std::string& text, const std::vector<std::string>& texts) {
  UseComparisons(1);
  UseComparisons(1.0);
  UseComparisons(int64_t{1});
  UseComparisons(size_t{1});
  UseComparisons(text);
  EXPECT_EQ(text.size(), 1U) << text << text.size() << 1;
  EXPECT_EQ(texts, texts);
  EXPECT_THAT(text, testing::HasSubstr(text));
  EXPECT_THAT(text, testing::Not(testing::HasSubstr(text)));
  EXPECT_THAT(text, testing::StartsWith(text));
  EXPECT_THAT(texts, testing::IsEmpty());
}

}  // namespace decentd::precompiled
#endif
