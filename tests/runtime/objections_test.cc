// Whole rounds in which all members agree, with noisy judges of different speeds.
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <random>
#include <set>
#include <string>
#include <vector>

#include "node/proof/reported_confidence.h"
#include "tests/runtime/world.h"

namespace decentd::testing {
namespace {

struct TimedMember {
  int64_t answer_ms = 1'000, judge_ms = 1'000;
  uint32_t points = 18;  // and one more for its own answer
};

// The default patience is 30 s.
ReportedConfidence AgreeingRound(const std::vector<TimedMember>& members) {
  const bool three = members.size() == 3;
  const auto parameters = [three](RosterParameters& p) { p.majority = three; };
  World world({.adjust = parameters, .witness = three});
  world.answer = [&](size_t node, const AnswerRequest&) -> std::optional<Payload> {
    world.model_ms = members[node].answer_ms;
    return Answer{"Yes.", "model-" + std::to_string(node), "stop", {}};
  };
  world.judge = [&](size_t node, const JudgeRequest& request) -> std::optional<Payload> {
    world.model_ms = members[node].judge_ms;
    Sheet sheet;
    for (const CandidateAnswer& answer : request.answers) {
      const uint32_t points = members[node].points + (answer.author.value == node);
      sheet.entries.push_back(
          {answer.author, std::vector(request.criteria.size(), 1'000 * points)});
      sheet.entries.back().reason = std::to_string(node);
    }
    return sheet;
  };
  world.Run(100);
  const RoundId round = world.Submit(0, world.cluster().MakeQuery("Can I take both?"));
  world.RunUntil([&] { return world.AllHaveRecord(round); });
  return ConfidenceOf(world.Proof(0, round).value());
}

TEST(Objections, AJudgeWithinItsPatienceIsHeardWhateverTheAnswersHaveUsed) {
  std::mt19937 random(1);
  const auto time = [&] { return std::vector<int64_t>{500, 1'000, 3'000, 28'000}[random() % 4]; };
  std::set<ConfidenceLevel> levels;
  for (int round = 0; round < 40; ++round) {
    SCOPED_TRACE(round);
    std::vector<TimedMember> members(3 + random() % 2);
    for (TimedMember& one : members) {
      one = {time(), time(), static_cast<uint32_t>(15 + random() % 5)};
    }
    const size_t careful = random() % members.size();
    members[careful].points = static_cast<uint32_t>(5 + random() % 9);
    const ReportedConfidence confidence = AgreeingRound(members);
    ASSERT_EQ(confidence.objections.size(), 1u);
    EXPECT_EQ(confidence.objections[0].reason, std::to_string(careful));
    EXPECT_EQ(confidence.level == ConfidenceLevel::kHigh, confidence.objections[0].points >= 10);
    levels.insert(confidence.level.value());
  }
  EXPECT_GE(levels.size(), 2u);
}

TEST(Objections, AJudgeBeyondItsPatienceIsCountedAsMissing) {
  const ReportedConfidence confidence = AgreeingRound({{}, {}, {.judge_ms = 40'000, .points = 5}});
  EXPECT_EQ(confidence.level, ConfidenceLevel::kHigh);
  EXPECT_EQ(confidence.judged, 2);
  EXPECT_EQ(confidence.judges, 3);
}

}  // namespace
}  // namespace decentd::testing
