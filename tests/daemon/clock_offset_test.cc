// The clock offset of a node if some peers are faulty or not linked.
#include "node/daemon/clock_offset.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>

namespace decentd {
namespace {

constexpr double kHours = 10'800'000;

TEST(ClockOffsetTest, IsTheMedianIfMostPeersAreHonest) {
  EXPECT_EQ(ClockOffset({kHours, -2, 3}, 1), 3);
  EXPECT_EQ(ClockOffset({-kHours, -2, 3}, 1), -2);
  EXPECT_EQ(ClockOffset({kHours, kHours + 1, 3}, 1), kHours) << "this node's own clock is wrong";
  EXPECT_EQ(ClockOffset({7}, 0), 7) << "a council of two tolerates no faulty node";
  EXPECT_EQ(ClockOffset({1, 2, 3, 4, kHours, kHours}, 2), 4);
}

TEST(ConfirmedTimeTest, MostPeersAndAnHonestOneHaveReachedIt) {
  EXPECT_EQ(ConfirmedTime({}, 0), std::nullopt);
  std::mt19937 random(1);
  for (int run = 0; run < 2'000; ++run) {
    const size_t f = random() % 4;
    std::vector<int64_t> clocks(1 + random() % 10);
    for (int64_t& clock : clocks) clock = static_cast<int64_t>(random() % 20);
    const int64_t time = ConfirmedTime(clocks, f).value();
    const auto confirms = [&](int64_t claim) {
      const auto count = static_cast<size_t>(
          std::ranges::count_if(clocks, [&](int64_t clock) { return clock >= claim; }));
      return 2 * count > clocks.size() && count >= std::min(f + 1, clocks.size());
    };
    EXPECT_TRUE(confirms(time));
    EXPECT_FALSE(confirms(time + 1));
  }
}

TEST(ClockOffsetTest, IsUnknownIfAllPeersCanBeFaulty) {
  EXPECT_EQ(ClockOffset({}, 0), std::nullopt);
  EXPECT_EQ(ClockOffset({kHours}, 1), std::nullopt);
  EXPECT_EQ(ClockOffset({kHours, kHours}, 2), std::nullopt);
}

TEST(ClockOffsetTest, IsTheSmallestOffsetThatAnHonestPeerConfirms) {
  EXPECT_EQ(ClockOffset({kHours, 5}, 1), 5);
  EXPECT_EQ(ClockOffset({5, -kHours}, 1), 0);
  EXPECT_EQ(ClockOffset({kHours, kHours - 4}, 1), kHours - 4);
  EXPECT_EQ(ClockOffset({-kHours, 4 - kHours}, 1), 4 - kHours);
  EXPECT_EQ(ClockOffset({-3, kHours, kHours}, 2), 0);
  EXPECT_EQ(ClockOffset({3, kHours, kHours, kHours + 1}, 2), kHours);
}

}  // namespace
}  // namespace decentd
