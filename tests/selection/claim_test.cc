#include "node/llm/judge/claim.h"

#include <gtest/gtest.h>

#include <string>

namespace decentd::llm {
namespace {

TEST(ComparableClaim, DropsOnlyWordsThatCannotChangeTheResult) {
  for (const char* same :
       {"1648", "year 1648", "In the year 1648.", "Answer: **1648**", "1648.0"}) {
    EXPECT_EQ(ComparableClaim(same), "1648") << same;
  }
  for (const char* other : {"1648 BC", "not 1648", "before 1648", "-1648", "1648.000", "16.48"}) {
    EXPECT_NE(ComparableClaim(other), "1648") << other;
  }
  EXPECT_EQ(ComparableClaim("Option (B)"), "b");
  EXPECT_EQ(ComparableClaim("New York"), "new york");
}

TEST(ComparableClaim, IsEmptyWithoutAResult) {
  for (const char* none : {"", "N/A", "The answer is correct.", "no claim", "The answer"}) {
    EXPECT_EQ(ComparableClaim(none), "") << none;
  }
  EXPECT_EQ(ComparableClaim(std::string(129, 'x')), "");
}

}  // namespace
}  // namespace decentd::llm
