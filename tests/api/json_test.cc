// A client can read what a node writes.
#include "node/questions/report/json.h"

#include <gtest/gtest.h>

namespace decentd {
namespace {

TEST(ApiJson, ARoundIsTheSameAfterWritingAndReading) {
  RoundSummary round;
  round.id = RoundId{Sha256("round")};
  round.cluster_id = Sha256("cluster");
  round.epoch = 3;
  round.state = RoundSummary::State::kDecided;
  round.started_unix_ms = 1'700'000'000'000;
  round.question = "Why \"not\"?";
  round.outcome = "decided";
  round.winner = NodeIndex{2};
  round.answers = 4;
  round.workers.Add(NodeIndex{1});
  round.bundle_bytes = 5'000'000'000;
  const Json json = ToJson(round);
  const absl::StatusOr<RoundSummary> read = FromJson<RoundSummary>(json);
  ASSERT_TRUE(read.ok()) << read.status();
  EXPECT_EQ(ToJson(*read), json);
  EXPECT_EQ(read->winner, round.winner);
  EXPECT_EQ(read->workers, round.workers);
  EXPECT_EQ(read->finished_unix_ms, 0);
}

TEST(ApiJson, EachEventIsTheSameAfterWritingAndReading) {
  for (int type = 1; type <= 11; ++type) {
    RoundEvent event;
    event.seq = 7;
    event.type = static_cast<RoundEvent::Type>(type);
    event.phase = Phase::kSheet;
    event.closed = Closed::kAbsent;
    event.node = NodeIndex{0};
    event.abstained = true;
    event.detail = "rate limit";
    const auto read = FromJson<RoundEvent>(ToJson(event));
    ASSERT_TRUE(read.ok()) << read.status();
    EXPECT_EQ(read->type, event.type);
    EXPECT_EQ(read->node, event.node);
    EXPECT_TRUE(read->abstained);
    EXPECT_EQ(ToJson(*read), ToJson(event));
  }
}

TEST(ApiJson, AStatusHasItsRostersAndPeersHaveTheirFaults) {
  NodeStatus status;
  status.name = "ada";
  status.clock_offset_ms = -1.5;
  status.rosters.resize(2);
  status.rosters[1].reached = {"ada", "bob"};
  const auto read = FromJson<NodeStatus>(ToJson(status));
  ASSERT_TRUE(read.ok()) << read.status();
  EXPECT_EQ(read->clock_offset_ms, -1.5);
  ASSERT_EQ(read->rosters.size(), 2u);
  EXPECT_EQ(read->rosters[1].reached, status.rosters[1].reached);

  PeerInfo peer;
  peer.faults = {{"bad_signature", 2}};
  EXPECT_EQ(FromJson<PeerInfo>(ToJson(peer))->faults, peer.faults);
}

// A node may send anything.
TEST(ApiJson, AFieldOfAnotherTypeIsAnError) {
  for (const char* text : {R"({"answers": "many"})", R"({"question": 7})", R"({"workers": [-1, {}]})"}) {
    EXPECT_EQ(FromJson<RoundSummary>(Json::parse(text)).status().code(),
              absl::StatusCode::kInternal)
        << text;
  }
  EXPECT_TRUE(FromJson<RoundSummary>(Json::array()).ok()) << "missing fields keep their defaults";
}

}  // namespace
}  // namespace decentd
