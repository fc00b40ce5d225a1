#include "tools/decentctl/view/round_progress.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/codec/test_cluster.h"
#include "tools/decentctl/base/terminal_text.h"

namespace decentd {
namespace {

using ::testing::AllOf;
using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::StartsWith;
using Type = RoundEvent::Type;

RoundEvent MakeEvent(uint64_t seq, Type type, std::optional<uint16_t> node = std::nullopt) {
  RoundEvent event;
  event.seq = seq;
  event.type = type;
  if (node) event.node = NodeIndex{*node};
  return event;
}

TEST(RoundProgress, ShowsTheStateOfEachNode) {
  const testing::TestCluster cluster(4);
  RoundProgress progress(&cluster.roster());
  progress.Apply(MakeEvent(1, Type::kPhaseStarted));
  progress.Apply(MakeEvent(2, Type::kAnswerReceived, 0));
  progress.Apply(MakeEvent(3, Type::kAnswerCertified, 0));
  progress.Apply(MakeEvent(4, Type::kAnswerReceived, 1));
  RoundEvent abstained = MakeEvent(5, Type::kAnswerReceived, 2);
  abstained.abstained = true;
  progress.Apply(abstained);
  const auto lines = progress.Picture(absl::Seconds(3), 200);
  EXPECT_THAT(lines[0], HasSubstr("3.0 s"));
  EXPECT_THAT(lines[1], HasSubstr("2 of 4 "));
  EXPECT_THAT(lines[1], HasSubstr("● node-0  ◐ node-1  ✗ node-2  · node-3"));
  EXPECT_EQ(progress.last_seq(), 5u);
}

TEST(RoundProgress, LinesFitTheTerminal) {
  const testing::TestCluster cluster(40);
  RoundProgress progress(&cluster.roster());
  for (size_t width : {1u, 20u, 79u}) {
    for (const std::string& line : progress.Picture(absl::Seconds(1), width)) {
      EXPECT_LE(DisplayWidth(line), width);
    }
  }
}

TEST(RoundProgress, IgnoresInvalidIndicesOfAFaultyNode) {
  RoundProgress progress(nullptr);
  for (uint16_t i = 0; i < 10'000; ++i) {
    progress.Apply(MakeEvent(i, Type::kAnswerReceived, static_cast<uint16_t>(i == 0 ? 0 : limits::kMaxNodes + i)));
  }
  EXPECT_THAT(progress.Picture(absl::Seconds(1), 500)[1], HasSubstr("  1 "));
}

TEST(RoundProgress, DescribesEventsAndEscapesTheirText) {
  const testing::TestCluster cluster(4);
  const RoundProgress progress(&cluster.roster());
  RoundEvent event = MakeEvent(1, Type::kAnswerReceived, 2);
  event.abstained = true;
  event.detail = "model\x1b[31m failed";
  EXPECT_THAT(progress.Describe(event),
              AllOf(StartsWith("node-2 "), EndsWith("model␛[31m failed")));
  RoundEvent closed = MakeEvent(2, Type::kPhaseClosed);
  closed.phase = Phase::kSheet;
  closed.closed = Closed::kHard;
  EXPECT_THAT(progress.Describe(closed), HasSubstr(ClosedInWords(Closed::kHard)));
  RoundEvent given_up = MakeEvent(3, Type::kGivenUp);
  given_up.detail = "answers of node-2";
  EXPECT_THAT(progress.Describe(given_up), EndsWith("answers of node-2"));
}

}  // namespace
}  // namespace decentd
