// Counts the one-way delays of a round in each topology (PERFORMANCE.md). Time is virtual.
#include <gtest/gtest.h>

#include <cstdint>
#include <iostream>
#include <utility>
#include <vector>

#include "tests/sim/world.h"

namespace decentd::sim {
namespace {

using MissingLinks = std::vector<std::pair<int, int>>;

constexpr int64_t kDelayMs = 100, kAskedAtMs = 6'000;

class Stopwatch final : public Observer {
 public:
  Stopwatch(const World& world, int asker) : world_(world), asker_(asker) {}
  void OnPublished(const Node& node, const RoundId&, const RoundEvent& event) override {
    if (node.self().value == asker_ && event.last()) ms = world_.now_ms() - kAskedAtMs;
  }
  int64_t ms = 0;

 private:
  const World& world_;
  const int asker_;
};

double DelaysOfRound(const MissingLinks& missing, int asker) {
  Plan plan;
  plan.longest_sync_ms = 0;
  plan.links = {kDelayMs, kDelayMs, 0, 0};
  plan.models = {.shortest_ms = 0, .longest_ms = 0};
  plan.missing_links = missing;
  plan.questions = {{.at_ms = kAskedAtMs, .node = asker}};
  World world(plan);
  Stopwatch stopwatch(world, asker);
  world.Watch(stopwatch);
  world.Run();
  return static_cast<double>(stopwatch.ms) / kDelayMs;
}

void CheckDelays(const MissingLinks& missing, int max_delays) {
  constexpr int kSteps = 8;
  for (int asker = 0; asker < 4; ++asker) {
    const double delays = DelaysOfRound(missing, asker);
    std::cout << "node " << asker << " asks: " << delays << " one-way delays\n";
    EXPECT_GE(delays, kSteps);
    EXPECT_LT(delays, max_delays + 0.5);
  }
}

TEST(Delays, AllLinks) { CheckDelays({}, 8); }
TEST(Delays, TwoBehindNat) { CheckDelays({{2, 3}}, 9); }
TEST(Delays, ThreeBehindNat) { CheckDelays({{1, 2}, {1, 3}, {2, 3}}, 12); }
TEST(Delays, Line) { CheckDelays({{0, 2}, {0, 3}, {1, 3}}, 14); }

}  // namespace
}  // namespace decentd::sim
