// When the rounds in which a member was outvoted are enough to name it.
#include "node/questions/report/recent_rounds.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "tests/aggregate/panel.h"

namespace decentd::members {
namespace {

Roster RosterWithFamily(const std::string& family) {
  std::vector<RosterNode> nodes = aggregate::PanelNodes(3, 3, aggregate::Roles::kBoth);
  nodes[0].model_family = family;
  return {1, nodes, NewRosterParameters()};
}

RoundId RoundAt(int64_t unix_ms) { return {Sha256(std::to_string(unix_ms))}; }

// `mark`: "+" if the first member agrees, "x" if it is outvoted, and otherwise ".".
Tally TallyWith(char mark, std::string_view model, std::string_view family = "llama") {
  Tally tally{Tally::Ending::kDecided, {{"node-0", {model}, {}, family}}};
  tally.members[0].answer.counts[kCompared] = mark != '.';
  tally.members[0].answer.counts[kOutvoted] = mark == 'x';
  return tally;
}

class Naming : public ::testing::Test {
 protected:
  // Each round ends one millisecond after the previous one.
  void Play(size_t rounds, char mark, std::string_view model = "small",
            std::string_view family = "llama") {
    for (size_t i = 0; i < rounds; ++i) {
      ++now_;
      recent_.Add(now_, RoundAt(now_), TallyWith(mark, model, family));
    }
  }
  RecentComparisons Now() const { return recent_.Of(roster_, {0}, now_); }

  Roster roster_ = RosterWithFamily("llama");
  RecentRounds recent_;
  int64_t now_ = 0;
};

TEST_F(Naming, NeedsFourteenOfTheLastTwentyComparedRounds) {
  EXPECT_EQ(Now().compared, 0);
  Play(13, 'x');
  Play(6, '+');
  Play(30, '.');
  EXPECT_FALSE(Now().named);
  Play(1, 'x');
  EXPECT_TRUE(Now().named);
  EXPECT_EQ(Now().latest_round, RoundAt(now_).Hex());
  EXPECT_FALSE(recent_.Of(roster_, {1}, now_).named);
  Play(1, '+');
  EXPECT_FALSE(Now().named);
  EXPECT_EQ(Now().compared, 20);
  EXPECT_EQ(Now().outvoted, 13);
  EXPECT_EQ(Now().latest_round, RoundAt(now_ - 1).Hex());
}

TEST_F(Naming, CountsRoundsForSevenDays) {
  Play(14, 'x');
  now_ = 1 + int64_t{7} * 86'400'000;
  EXPECT_TRUE(Now().named);
  ++now_;
  EXPECT_FALSE(Now().named);
  EXPECT_EQ(Now().compared, 13);
}

TEST_F(Naming, BeginsAgainWithAnotherModel) {
  Play(14, 'x');
  Play(1, '.', "");  // no answer
  EXPECT_TRUE(Now().named);
  Play(1, '.', "large");
  EXPECT_EQ(Now().compared, 0);
  Play(1, '.');
  EXPECT_TRUE(Now().named);
}

TEST_F(Naming, BeginsAgainWithAnotherFamilyInTheRoster) {
  Play(14, 'x');
  roster_ = RosterWithFamily("qwen");
  EXPECT_EQ(Now().compared, 0);
  Play(1, 'x', "small", "qwen");
  EXPECT_EQ(Now().compared, 1);
}

TEST_F(Naming, KeepsOnlyTheLatestModelsOfAMember) {
  const auto play_new_models = [&](size_t models) {
    for (size_t i = 0; i < models; ++i) Play(1, 'x', std::to_string(now_));
    EXPECT_EQ(Now().compared, 1);
    Play(1, '.');
  };
  Play(14, 'x');
  for (int i = 0; i < 10; ++i) play_new_models(kMaxModels - 1);
  EXPECT_TRUE(Now().named);
  play_new_models(kMaxModels + 1);
  EXPECT_EQ(Now().compared, 0);
}

TEST_F(Naming, WarnsIfMostAndAtLeastFiveAnswersAreWithheld) {
  const auto warns_after = [&](int rounds, Disposition disposition) {
    for (int i = 0; i < rounds; ++i) {
      ++now_;
      recent_.Add(now_, RoundAt(now_), {Tally::Ending::kDecided, {}, disposition});
    }
    return recent_.Answers(now_).mostly_withheld;
  };
  EXPECT_FALSE(warns_after(4, Disposition::kObjection));
  EXPECT_TRUE(warns_after(1, Disposition::kToolCall));
  EXPECT_TRUE(warns_after(30, Disposition::kNoAnswer));
  EXPECT_FALSE(warns_after(5, Disposition::kDelivered));
  EXPECT_TRUE(warns_after(1, Disposition::kOutnumbered));
  EXPECT_EQ(recent_.Answers(now_ + kRecentMs + 1).answers, 0);
}

TEST_F(Naming, DependsNeitherOnOrderNorOnRepetition) {
  aggregate::IntegerGenerator random(1);
  const auto state = [&](const RecentRounds& recent) {
    const RecentComparisons own = recent.Of(roster_, {0}, kRecentMs + 10);
    const RecentAnswers answers = recent.Answers(kRecentMs + 10);
    return std::tuple(own.compared, own.outvoted, own.named, own.latest_round, answers.answers,
                      answers.withheld, recent.newest_unix_ms());
  };
  for (int trial = 0; trial < 50; ++trial) {
    std::vector<Tally> tallies;
    std::vector<uint32_t> order;
    RecentRounds in_order, shuffled;
    const auto add = [&](uint32_t i, RecentRounds& to) { to.Add(i / 2, RoundAt(i), tallies[i]); };
    const uint32_t rounds = 2 + 2 * random.Below(50);
    for (uint32_t i = 0; i < rounds; ++i) {
      // Each pair of rounds ends at the same time, and has one model.
      const std::string_view drawn = random.Below(4) == 0 ? "large" : "small";
      const std::string_view model = i % 2 == 0 ? drawn : tallies.back().members[0].answer.model;
      tallies.push_back(TallyWith("xx+."[random.Below(4)], model));
      tallies.back().disposition = static_cast<Disposition>(random.Below(3));
      add(i, in_order);
      for (uint32_t copies = 1 + random.Below(3); copies > 0; --copies) {
        order.insert(order.begin() + random.Below(static_cast<uint32_t>(order.size()) + 1), i);
      }
    }
    for (const uint32_t i : order) add(i, shuffled);
    EXPECT_EQ(state(shuffled), state(in_order)) << "trial " << trial;
  }
}

}  // namespace
}  // namespace decentd::members
