// The mistakes of SPEC.md, section 14, that need whole nodes, one suite for each item. The
// others are in tests/core/mistakes_test.cc.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <random>

#include "tests/runtime/lone_replica.h"
#include "tests/runtime/tampering.h"
#include "tests/runtime/world.h"

namespace decentd::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

using Mistake07 = LoneReplica;

// The batch has an input that causes votes, and then a vote of the node that its database lacks.
TEST_F(Mistake07, NothingIsSaidInTheBatchThatShowsForgottenVotes) {
  Join();
  Step({From(1, signed_.Answered(1, id_)), Votes1(0, 9, {vote::Enter{Phase::kAnswer}}),
        From(2, signed_.Answered(2, id_))});
  EXPECT_THAT(said_, IsEmpty());
  NodeStatus status;
  replica_->FillStatus(Time(), &status);
  EXPECT_FALSE(status.voting);
  EXPECT_NE(status.not_voting_because, "");
  Start();
  Step({From(3, signed_.Answered(3, id_))});
  EXPECT_THAT(said_, IsEmpty()) << "the halt is durable";
}

TEST(Mistake07World, ANodeThatForgotItsVotesHalts) {
  World world({.n = 4});
  world.Run(100);
  const auto copy = world.node(2).store->Clone();
  const RoundId round = world.Submit(0, "Do you remember?");
  world.RunUntil(
      [&] {
        const auto& events = world.node(0).events;
        return std::ranges::any_of(events, [](const RoundEvent& e) {
          return e.type == RoundEvent::Type::kAnswerCertified && e.node == NodeIndex{2};
        });
      },
      5'000);
  world.Crash(2);
  world.node(2).store = copy->Clone();  // an old copy that the binding did not detect
  world.Start(2);
  ASSERT_TRUE(world.RunUntil([&] { return world.AllHaveRecord(round); }, 300'000));
  NodeStatus status;
  world.node(2).replica->FillStatus(world.now(), &status);
  EXPECT_FALSE(status.voting);
  ExpectDecided(world, round, 4);
}

// The comparison with peers restores dropped messages.
TEST(Mistake08, WhatIsDroppedIsAskedForAgain) {
  for (uint64_t seed = 1; seed <= 5; ++seed) {
    World world({.n = 4, .seed = seed});
    world.Run(100);
    std::mt19937_64 random(seed);
    world.tamper = [&](int, int, Frame frame) -> std::optional<Frame> {
      if (random() % 2) return std::nullopt;
      return frame;
    };
    const RoundId round = world.Submit(0, "Did you hear?");
    ASSERT_TRUE(world.RunUntil([&] { return world.AllHaveRecord(round); }, 600'000)) << seed;
    std::optional<Verdict> verdict;
    for (int i = 0; i < 4; ++i) {
      const auto proof = world.Proof(i, round);
      ASSERT_TRUE(proof);
      if (!verdict) verdict = proof->verdict;
      EXPECT_EQ(*verdict, proof->verdict);
    }
  }
}

// A node keeps the journal after its own decision, so that slower nodes can collect q Decisions.
TEST(Mistake09, ARoundIsServedUntilAQuorumOfDecisionsIsHeld) {
  World world({.n = 4});
  world.tamper = Without(
      [](int, int, const types::v1::Envelope& e) { return e.kind() == types::v1::KIND_DECISION; });
  world.Run(100);
  const RoundId round = world.Submit(0, "Decided, and then?");
  world.Run(20'000);
  for (int i = 0; i < 4; ++i) {
    ASSERT_FALSE(world.Proof(i, round));
    const auto open = world.node(i).replica->OpenSummary(round, world.now());
    ASSERT_TRUE(open);
    EXPECT_EQ(open->sheets, 4) << "only the decisions are missing";
  }
  for (int i = 0; i < 4; ++i) world.Crash(i);
  world.tamper = nullptr;
  for (int i = 0; i < 4; ++i) world.Start(i);
  ASSERT_TRUE(world.RunUntil([&] { return world.AllHaveRecord(round); }, 60'000));
  ExpectDecided(world, round, 4);
}

// Nodes 0 and 1 receive two Decisions, the others only their own. If f + 1 Decisions ended the
// round, nodes 0 and 1 could not serve the others.
TEST(Mistake09, TwoOfFourDecisionsEndARoundNowhere) {
  World world({.n = 4});
  world.tamper = Without([](int from, int to, const types::v1::Envelope& e) {
    return e.kind() == types::v1::KIND_DECISION && (from > 1 || to > 1);
  });
  world.Run(100);
  const RoundId round = world.Submit(0, "Decided, and known to two?");
  world.Run(20'000);
  for (int i = 0; i < 4; ++i) {
    EXPECT_FALSE(world.Proof(i, round)) << i;
    EXPECT_TRUE(world.node(i).replica->OpenSummary(round, world.now())) << i;
  }
  world.tamper = nullptr;
  ASSERT_TRUE(world.RunUntil([&] { return world.AllHaveRecord(round); }, 60'000));
  ExpectDecided(world, round, 4);
}

// Deadlines stop without a quorum, whether the partition begins before the round or during it.
TEST(Mistake10, ACutWithoutAQuorumCostsNoAnswer) {
  for (const int64_t cut_after_ms : {0, 400}) {
    World world({.n = 4});
    world.model_ms = 1'000;
    world.Run(100);
    const auto cut = [&] {
      for (int a : {0, 1}) {
        for (int b : {2, 3}) world.Cut(a, b);
      }
    };
    if (cut_after_ms == 0) {
      cut();
      world.Run(10'000);
    }
    const RoundId round = world.Submit(0, "Still one council?");
    if (cut_after_ms != 0) {
      world.Run(cut_after_ms);
      cut();
    }
    world.Run(3'000'000);
    for (int a : {0, 1}) {
      for (int b : {2, 3}) world.Heal(a, b);
    }
    ASSERT_TRUE(world.RunUntil([&] { return world.AllHaveRecord(round); }, 60'000)) << cut_after_ms;
    ExpectDecided(world, round, 4);
  }
}

}  // namespace
}  // namespace decentd::testing
