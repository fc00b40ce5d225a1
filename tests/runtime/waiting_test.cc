// When a phase stops waiting (SPEC.md, section 6). patience_test.cc covers series of rounds.
#include "node/runtime/waiting.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "tests/codec/test_cluster.h"
#include "tests/runtime/scripted_waiting.h"

namespace decentd {
namespace {

NodeSet Members(std::initializer_list<uint16_t> indexes) {
  NodeSet members;
  for (const uint16_t index : indexes) members.Add(NodeIndex{index});
  return members;
}

// The state of a phase at one time, and the expected end of its wait.
struct Moment {
  int64_t now_ms = 0;
  std::optional<int64_t> end_ms{};
  NodeSet awaited = Members({3}), usable = Members({0, 1, 2});
  bool wait_for_all = false, others_gave_up = false, certain = false, enough = true;
};

struct Case {
  std::string name;
  std::vector<Moment> moments;
  bool started = true;  // at time 0
};

// The default patience is 30 s, or three times the duration of the phase.
std::vector<Case> Cases() {
  const NodeSet two = Members({0, 1}), other_two = Members({2, 3});
  return {
      {"the gate does not hold", {{.now_ms = 5'000, .awaited = {}}}},
      {"the minimum", {{5'000, 35'000}, {20'000, 35'000}}},
      {"the factor", {{60'000, 240'000}}},
      {"the start is unknown after a restart", {{60'000, 90'000}}, false},
      {"the member delivers", {{5'000, 35'000}, {.now_ms = 6'000, .awaited = {}}}},
      {"wait_for_all", {{.now_ms = 5'000, .wait_for_all = true}}},
      {"wait_for_all outweighs the others",
       {{.now_ms = 5'000, .wait_for_all = true, .others_gave_up = true}}},
      {"the others gave up",
       {{5'000, 35'000}, {.now_ms = 7'000, .end_ms = 7'000, .others_gave_up = true}}},
      {"a certain winner", {{.now_ms = 5'000, .end_ms = 6'000, .certain = true}}},
      {"the winner becomes certain with a further sheet",
       {{5'000, 35'000, other_two, two}, {.now_ms = 9'000, .end_ms = 10'000, .certain = true}}},
      {"a certain winner does not prolong the wait",
       {{5'000, 35'000, other_two, two}, {.now_ms = 34'500, .end_ms = 35'000, .certain = true}}},
      {"too few sheets, until a further one arrives",
       {{.now_ms = 5'000, .awaited = other_two, .usable = two, .enough = false}, {9'000, 35'000}}},
      {"too few sheets outweigh a certain winner",
       {{.now_ms = 5'000, .certain = true, .enough = false}}},
      {"the others outweigh too few sheets",
       {{.now_ms = 5'000, .end_ms = 5'000, .others_gave_up = true, .enough = false}}},
  };
}

class WaitingTest : public ::testing::Test {
 protected:
  const testing::TestCluster cluster_{4};
  const RoundId first_{Sha256("first")}, second_{Sha256("second")};
  testing::ScriptedWaiting waiting_{cluster_.roster()};
};

TEST_F(WaitingTest, EachStateHasItsEnd) {
  for (const Case& one : Cases()) {
    testing::ScriptedWaiting waiting(cluster_.roster());
    if (one.started) waiting.OnStarted(first_, Phase::kSheet, 0);
    for (const Moment& moment : one.moments) {
      waiting.Update({first_, Phase::kSheet, Members({0, 1, 2, 3}), moment.usable, moment.awaited,
                      moment.wait_for_all, moment.others_gave_up, [&] { return moment.certain; },
                      [&] { return moment.enough; }},
                     moment.now_ms);
      EXPECT_EQ(waiting.NextEndMs(), moment.end_ms) << one.name << ", at " << moment.now_ms;
    }
  }
}

TEST_F(WaitingTest, BothPhasesShareOneMaximum) {
  waiting_.OnStarted(first_, Phase::kAnswer, 0);
  EXPECT_EQ(waiting_.EndMs(first_, Phase::kAnswer, Members({3}), 1'000), 31'000);
  waiting_.OnDelivery(first_, Phase::kAnswer, NodeIndex{3}, 21'000);
  waiting_.OnEnded(first_, Phase::kAnswer, /*in_vain=*/false, 21'000);
  waiting_.OnStarted(first_, Phase::kSheet, 21'000);
  EXPECT_EQ(waiting_.EndMs(first_, Phase::kSheet, Members({3}), 22'000), 32'000);
}

TEST_F(WaitingTest, AnAbstentionDoesNotChangeTheUsualTime) {
  const NodeIndex member{3};
  waiting_.OnStarted(first_, Phase::kAnswer, 0);
  waiting_.OnDelivery(first_, Phase::kAnswer, member, 800);
  waiting_.OnStarted(second_, Phase::kAnswer, 1'000);
  waiting_.OnNotice({second_, Phase::kAnswer},
                    {.type = Notice::Type::kAnswerReceived, .node = member, .abstained = true},
                    1'001);
  waiting_.OnDelivery(second_, Phase::kAnswer, member, 1'002);
  EXPECT_EQ(waiting_.PaceOf(member).answer_ms, 800);
}

TEST_F(WaitingTest, EachWaitEndsOnce) {
  using Ended = std::vector<std::pair<RoundId, Phase>>;
  waiting_.Update({.round = first_, .phase = Phase::kSheet, .awaited = Members({3})}, 1'000);
  waiting_.Update({.round = second_, .phase = Phase::kAnswer, .awaited = Members({3})}, 2'000);
  EXPECT_EQ(waiting_.NextEndMs(), 31'000);
  EXPECT_EQ(waiting_.TakeEnded(30'999), Ended{});
  EXPECT_EQ(waiting_.TakeEnded(31'000), (Ended{{first_, Phase::kSheet}}));
  EXPECT_EQ(waiting_.NextEndMs(), 32'000);
  waiting_.Forget(second_);
  EXPECT_EQ(waiting_.TakeEnded(99'000), Ended{});
}

TEST_F(WaitingTest, TheAggregationRunsOnlyAfterAChange) {
  int calls = 0;
  PhaseProgress progress{first_, Phase::kSheet, {}, Members({0, 1}), Members({2, 3})};
  progress.is_winner_certain = progress.has_enough_sheets = [&] { return ++calls < 0; };
  for (const int64_t now_ms : {0, 1, 2}) waiting_.Update(progress, now_ms);
  EXPECT_EQ(calls, 2);
}

}  // namespace
}  // namespace decentd
