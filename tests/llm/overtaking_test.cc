// Which call of a model goes first, and when a silent one gives way.
#include <gtest/gtest.h>

#include <string>

#include "node/llm/backends/call_queue.h"
#include "node/llm/backends/http/silence.h"

namespace decentd::llm {
namespace {

TEST(Overtaking, QuestionsGoBeforeOlderRowsAndStarveNone) {
  CallQueue<int> queue({.running = 1, .waiting = 20}, [] {});
  for (CallId id = 0; id < 12; ++id) {
    ModelCall call;
    call.deadline = Clock::time_point::max();
    call.background = id < 3;
    queue.Submit(id, call, [](const CallResult&) {});
  }
  ASSERT_TRUE(queue.Turn());
  EXPECT_TRUE(queue.IsQueued(0));
  std::string order;
  while (auto* call = queue.StartNext()) {
    EXPECT_FALSE(queue.IsQueued(call->id));
    order += call->call.background ? 'r' : 'Q';
    queue.End(*call, Completion());
  }
  EXPECT_EQ(order, "QQQQrQQQQrQr");
}

TEST(Overtaking, ASlowModelAndAnInterruptedCallGetMoreTime) {
  using std::chrono::seconds;
  Silence silence;
  Silence::Call call;
  const auto limit = [&] { return silence.End(call) - call.heard; };
  EXPECT_EQ(limit(), seconds(60));
  silence.OnReply({.heard = Clock::time_point(seconds(1))});
  EXPECT_EQ(limit(), seconds(30));
  silence.OnInterruption(call);
  EXPECT_EQ(limit(), seconds(120));
  call = {};
  silence.OnReply({.heard = Clock::time_point(seconds(100))});
  EXPECT_EQ(limit(), seconds(500));
}

}  // namespace
}  // namespace decentd::llm
