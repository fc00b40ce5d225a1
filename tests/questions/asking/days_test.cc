// The user's day in a query's nonce.
#include "node/questions/asking/days.h"

#include <gtest/gtest.h>

#include <chrono>
#include <random>
#include <string>

#include "absl/time/time.h"
#include "node/core/limits.h"
#include "tests/codec/test_cluster.h"

namespace decentd {
namespace {

Query SignedAt(absl::Time now, UtcOffset offset, std::string nonce = "") {
  constexpr int64_t kLifetimeMs = 60'000;
  Query query;
  query.nonce = std::move(nonce);
  query.nonce.resize(limits::kNonceBytes);
  MarkLifetime(query, kLifetimeMs);
  query.expiry_unix_ms = absl::ToUnixMillis(now) + kLifetimeMs;
  MarkUserDay(query, absl::ToChronoTime(now), offset);
  return query;
}

TEST(Days, TheUsersDayIsThatOfTheirTimeZone) {
  const testing::TestCluster cluster(4);
  std::mt19937 random(140);
  for (int run = 0; run < 2'000; ++run) {
    const absl::Time now = absl::FromUnixSeconds(1'700'000'000 + random() % 2'000'000'000);
    const int minutes = static_cast<int>(random() % 105) * 15 - 12 * 60;
    const Query query =
        SignedAt(now, std::chrono::minutes(minutes), NonceWithMinimum(ConfidenceLevel::kHigh));
    ASSERT_EQ(UserDay(query, cluster.roster()),
              absl::FormatTime("%a, %Y-%m-%d", now, absl::FixedTimeZone(minutes * 60)));
    ASSERT_EQ(SigningDay(query, cluster.roster()),
              absl::FormatTime("%a, %Y-%m-%d", now, absl::UTCTimeZone()));
    ASSERT_EQ(MinConfidenceOf(query), ConfidenceLevel::kHigh);
  }
}

TEST(Days, RandomBytesNeverStateADay) {
  const testing::TestCluster cluster(4);
  const absl::Time now = absl::FromUnixSeconds(1'800'000'000);
  for (int number = 0; number <= 0xffff; ++number) {
    std::string nonce(kLifetimeMarkEnd, '\0');
    nonce += {static_cast<char>(number >> 8), static_cast<char>(number & 0xff)};
    ASSERT_EQ(UserDay(SignedAt(now, std::nullopt, nonce), cluster.roster()), "") << number;
  }
}

}  // namespace
}  // namespace decentd
