// Two daemons with one key differ from restarts.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>

#include "node/transport/link_policy.h"

namespace decentd {
namespace {

TEST(DaemonTurnsTest, RestartsAndOneLateHelloAreNoSecondDaemon) {
  DaemonTurns turns;
  const SteadyTime now = std::chrono::steady_clock::now();
  for (uint64_t process = 1; process <= 100; ++process) {
    turns.OnSignOfLife(process, now);
    turns.OnSignOfLife(process, now);
  }
  turns.OnSignOfLife(99, now);
  turns.OnSignOfLife(100, now);
  EXPECT_FALSE(turns.HasSecondDaemon(now));
}

TEST(DaemonTurnsTest, CopiesAreReportedUntilOneHasStopped) {
  for (const uint64_t copies : {2, 3, 5}) {
    DaemonTurns turns;
    SteadyTime now = std::chrono::steady_clock::now();
    for (uint64_t turn = 0; turn < 10; ++turn) {
      now += std::chrono::seconds(3);
      turns.OnSignOfLife(turn % copies, now);
    }
    EXPECT_TRUE(turns.HasSecondDaemon(now));
    now += DaemonTurns::kWindow;
    turns.OnSignOfLife(9 % copies, now);
    EXPECT_FALSE(turns.HasSecondDaemon(now));
  }
}

}  // namespace
}  // namespace decentd
