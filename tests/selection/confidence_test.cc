// The rows of the table of levels, and what one faulty member can do to them.
#include "node/core/confidence.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/core/certain_winner.h"
#include "tests/selection/noisy_council.h"

namespace decentd::selection {
namespace {

Confidence ConfidenceIn(const NoisyCouncil& council, const AgreedSets& sets) {
  const AggregateInput input = InputOf(council.roster, council.query, sets);
  std::vector<const Answer*> answers;
  for (const auto& slot : sets.answers) answers.push_back(slot.payload);
  return ConfidenceOf(council.roster, answers, input,
                      Aggregate(council.roster, council.roster.parameters().rule, input));
}

Confidence ConfidenceIn(const NoisyCouncil& council) {
  return ConfidenceIn(council, council.Sets());
}

// One member for each letter of `results`: '.' writes an essay, '!' a tool call, and a small letter
// this result in its own words. Judge i gives each answer points[i], or sends no sheet for -1.
NoisyCouncil Planned(const std::string& results, const std::vector<int>& points) {
  std::vector<Judged> members;
  for (const char result : results) {
    const std::string number = std::to_string(members.size());
    members.push_back({result == '!' ? Calls("a") : Text(result + number)});
    members.back().answer.model = "model-" + number;
  }
  NoisyCouncil council(members, 1);
  for (size_t judge = 0; judge < points.size(); ++judge) {
    std::vector<SheetEntry>& entries = council.sheets[judge].entries;
    for (size_t i = 0; i < entries.size(); ++i) {
      entries[i].overall = 1'000 * std::max(points[judge], 0);
      entries[i].claim = results[i] >= 'a' ? std::string(1, results[i]) : "";
    }
    if (points[judge] < 0) entries.clear();
  }
  return council;
}

TEST(Confidence, TheFirstRowThatAppliesDecides) {
  struct Row {
    std::string results;
    std::vector<int> points;
    Basis basis;
  };
  using enum Basis;
  const std::vector<Row> rows = {{"aaaa", {3, 3, 3, 3}, kJudgesReject},
                                 {"aaaa", {9, 9, 20, 20}, kJudgesReject},
                                 {"aaaa", {9, 20, 20, 20}, kObjection},
                                 {"aaaa", {14, 14, 14, 20}, kObjection},
                                 {"aaaa", {10, 10, 15, 15}, kAgreement},
                                 {"aaa", {4, 20, -1}, kFewApprovals},
                                 {"a", {9}, kJudgesReject},
                                 {"a", {10}, kOneMember},
                                 {"aa", {20, 20}, kFewModels},
                                 {"aaa", {18, 18, -1}, kAgreement},
                                 {"aaa", {14, 20, -1}, kObjection},
                                 {"aaaa", {14, 20, 20, -1}, kAgreement},
                                 {"!!!", {18, 18, 18}, kAgreement},
                                 {"!!!", {-1, -1, -1}, kAgreement},
                                 {"aaaab", {18, 18, 18, 18, 18}, kAgreement},
                                 {"aaab", {18, 18, 18, 18}, kPlurality},
                                 {"aabc", {18, 18, 18, 18}, kPlurality},
                                 {"aabb", {18, 18, 18, 18}, kDisagreement},
                                 {"abc", {20, 20, 20}, kDisagreement},
                                 {"...", {15, 15, 0}, kGoodScores},
                                 {"....", {15, 15, 14, 14}, kWeakScores}};
  for (const Row& row : rows) {
    EXPECT_EQ(BasisName(ConfidenceIn(Planned(row.results, row.points)).basis), BasisName(row.basis))
        << &row - rows.data();
  }
}

// The judges with an 'r' in `methods` only rank. They claim a text itself, so the members with one
// letter in `results` write equal texts.
NoisyCouncil Ranked(const std::string& results, const std::vector<int>& points,
                    const std::string& methods) {
  NoisyCouncil council = Planned(results, points);
  for (size_t i = 0; i < results.size(); ++i) {
    if (results[i] >= 'a') council.answers[i].text = results[i];
    if (methods[i] == 'r') council.sheets[i].scorer = "tiny model likelihood.1";
  }
  return council;
}

TEST(Confidence, AJudgeThatOnlyRanksStatesNothing) {
  struct Row {
    std::string results;
    std::vector<int> points;
    std::string methods;
    Basis basis;
  };
  using enum Basis;
  const std::vector<Row> rows = {
      {"abcd", {8, 8, 8, 8}, "rrrr", kUnchecked},
      {"....", {18, 18, 18, 18}, "rrrr", kUnchecked},
      {"aabb", {18, 18, 18, 18}, "rrrr", kUnchecked},
      {"aabc", {18, 18, 18, 18}, "rrrr", kUnchecked},
      {"abcd", {8, 8, 8, 20}, "rrr-", kUnchecked},
      {"abcd", {8, 8, 8, 0}, "rrr-", kUnchecked},
      {"aaab", {8, 8, 8, 8}, "rrrr", kPlurality},
      {"aaaa", {8, 8, 8, 8}, "rrrr", kAgreement},
      {"aaaa", {20, 20, 20, 0}, "rrr-", kFewApprovals},
      {"aaaaaaa", {20, 20, -1, -1, -1, -1, -1}, "r------", kFewApprovals},
      {"aaaa", {8, 8, 18, 18}, "rr--", kAgreement},
      {"aaaa", {20, 20, 3, 3}, "rr--", kJudgesReject},
      {"aabb", {8, 8, 18, 18}, "rr--", kDisagreement},
      {"....", {8, 8, 18, 18}, "rr--", kGoodScores},
      {"....", {20, 20, 12, 18}, "rr--", kWeakScores},
      {"!!!", {8, 8, 8}, "rrr", kJudgesReject},
      {"a", {8}, "r", kOneMember}};
  for (const Row& row : rows) {
    const NoisyCouncil council = Ranked(row.results, row.points, row.methods);
    EXPECT_EQ(BasisName(ConfidenceIn(council).basis), BasisName(row.basis)) << &row - rows.data();
  }
}

// Two members agree, and win. Judge i gives the third answer lead[i] milli-points more.
TEST(Confidence, AJudgeBacksTheWinnerUnlessItClearlyPrefersAnotherAnswer) {
  const auto basis = [](const std::vector<uint32_t>& lead, const std::string& methods) {
    NoisyCouncil council = Ranked("aab", {16, 16, 16}, methods);
    for (size_t judge = 0; judge < 3; ++judge)
      *council.sheets[judge].entries[2].overall += lead[judge];
    return BasisName(ConfidenceIn(council).basis);
  };
  EXPECT_EQ(basis({3'000, 3'000, 4'000}, "---"), "plurality");
  EXPECT_EQ(basis({3'000, 3'001, 4'000}, "---"), "few_approvals");
  EXPECT_EQ(basis({3'000, 4'000, 4'000}, "-rr"), "plurality");
  EXPECT_EQ(basis({3'001, 0, 0}, "-rr"), "few_approvals");
}

TEST(Confidence, AMissingMemberDoesNotAgree) {
  const NoisyCouncil council = Planned("aaaa", {-1, -1, -1, -1});
  AgreedSets sets = council.Sets();
  for (auto& slot : sets.answers) slot.payload = &council.answers[0];
  sets.answers.pop_back();
  const Confidence confidence = ConfidenceIn(council, sets);
  EXPECT_EQ(confidence.basis, Basis::kPlurality);
  EXPECT_EQ(std::pair(confidence.agreeing, confidence.asked), std::pair(3, 4));
}

TEST(Confidence, CopiesOfAModelAreNeverHigh) {
  const auto level = [](const std::vector<std::string>& models) {
    NoisyCouncil council = Planned("aaa", {18, 18, 18});
    for (size_t i = 0; i < models.size(); ++i) council.answers[i].model = models[i];
    return ConfidenceIn(council).level;
  };
  EXPECT_EQ(level({"org/Qwen3", "qwen3:latest", "gemma"}), ConfidenceLevel::kMedium);
  EXPECT_EQ(level({"", "", ""}), ConfidenceLevel::kMedium);
  EXPECT_EQ(level({"qwen3:4b", "qwen3:8b", "gemma"}), ConfidenceLevel::kHigh);
  EXPECT_EQ(level({"scripted", "scripted", "scripted"}), ConfidenceLevel::kHigh);
}

TEST(Confidence, OnlyAnotherNameOrSizeIsAnotherModel) {
  const std::vector<std::pair<std::vector<std::string_view>, size_t>> rows = {
      {{"llama3.2", "llama3.2:3b", "llama3.2:3b-instruct-q8_0"}, 1},
      {{"llama3.2", "llama3.2:3b", "llama3.2:1B-fp16"}, 2},
      {{"a/r1:free", "a/r1:nitro", "r1"}, 1},
      {{"Qwen3-8B-Q4_K_M.gguf", "hf.co/a/Qwen3-8B-GGUF:Q8_0", "qwen3-8b@4bit", "Qwen3-8B-AWQ"}, 1},
      {{"qwen3:0.6b", "qwen3:1.7b", "qwen3:30b-a3b", "qwen3:30b"}, 3},
      {{"mixtral:8x7b", "mixtral:8x22b", "gemma3n:e2b", "gemma3n:e4b"}, 4},
      {{"gpt-5", "gpt-5-mini", "gpt-5.1"}, 3}};
  for (const auto& [names, models] : rows) EXPECT_EQ(CountModels(names), models) << names.back();
}

TEST(Confidence, WithoutClaimsAShortTextIsItsResult) {
  NoisyCouncil council = Planned("....", {18, 18, 18, 18});
  RosterParameters parameters = council.roster.parameters();
  parameters.rule = Rule::kGuardedDuels;
  parameters.version = 3;
  council.roster = Roster(1, council.roster.nodes(), parameters);
  EXPECT_EQ(ConfidenceIn(council).basis, Basis::kDisagreement);
  for (Answer& answer : council.answers) answer.text += std::string(100, 'x');
  EXPECT_EQ(ConfidenceIn(council).basis, Basis::kGoodScores);
  for (size_t i = 0; i < 4; ++i) council.sheets[i].entries[i].same_result = true;
  EXPECT_EQ(ConfidenceIn(council).basis, Basis::kDisagreement);
}

TEST(Confidence, ANodeWaitsForASheetThatCouldRejectOrApprove) {
  const auto may_end = [](const std::vector<int>& points) {
    NoisyCouncil council = Planned(std::string(points.size(), 'a'), points);
    for (Answer& answer : council.answers) answer.text = "The same.";
    const std::vector missing{NodeIndex{static_cast<uint16_t>(points.size() - 1)}};
    EXPECT_TRUE(IsWinnerCertain(council.roster, council.Input(), missing));
    return NeedsNoMoreSheets(council.roster, council.Input(), missing);
  };
  EXPECT_FALSE(may_end({4, 20, -1}));
  EXPECT_FALSE(may_end({4, 20, 20, -1}));
  EXPECT_TRUE(may_end({4, 4, -1}));
  EXPECT_TRUE(may_end({10, 20, -1}));
  EXPECT_TRUE(may_end({17, 18, 20, -1}));
}

// The last member answers and scores as it likes. An honest judge sometimes groups all answers.
struct AttackedRound {
  explicit AttackedRound(IntegerGenerator& random)
      : members(RandomMembers(random)), council(members, random.Next()) {
    std::vector<SheetEntry>& faulty = council.sheets.back().entries;
    const uint32_t tactic = random.Below(4);
    for (SheetEntry& entry : faulty) {
      if (tactic > 0) entry.overall = 20'000 * (tactic == 3 ? random.Below(2) : tactic - 1);
      entry.claim = random.Below(4) == 0 ? "" : "a";
      entry.same_result = true;
    }
    misgrouped = random.Below(20) == 0;
    if (!misgrouped) return;
    for (SheetEntry& entry : council.sheets.front().entries) entry.claim = "a";
  }

  static std::vector<Judged> RandomMembers(IntegerGenerator& random) {
    std::vector<Judged> members(3 + random.Below(2));
    const int points = std::array{4, 10, 17, 17}[random.Below(4)];
    for (size_t i = 0; i < members.size(); ++i) {
      const std::string result(1, "aaaabc"[random.Below(6)]);
      members[i] = {Text(result + std::to_string(random.Below(2))), result, points};
      if (i + 1 == members.size() && random.Below(2) == 0) members[i] = members[random.Below(2)];
      members[i].answer.model = std::to_string(i);
    }
    return members;
  }

  bool HonestMembersAgree() const {
    return std::ranges::count(members.begin(), members.end() - 1, members[0].claim,
                              &Judged::claim) == std::ssize(members) - 1;
  }

  std::vector<Judged> members;
  NoisyCouncil council;
  bool misgrouped = false;
};

constexpr int kAttackedRounds = 3'000;

TEST(Confidence, OneFaultyMemberCausesNeitherHighNorRejected) {
  IntegerGenerator random(46);
  std::map<ConfidenceLevel, int> seen;
  for (int round = 0; round < kAttackedRounds; ++round) {
    AttackedRound attacked(random);
    NoisyCouncil& council = attacked.council;
    if (random.Below(3) == 0) council.sheets[1] = {};
    const ConfidenceLevel level = ConfidenceIn(council).level.value();
    ++seen[level];
    if (level == ConfidenceLevel::kHigh) {
      EXPECT_TRUE(attacked.HonestMembersAgree() || attacked.misgrouped) << round;
    }
    const size_t winner = council.Winner();
    const auto honest_rejections =
        std::count_if(council.sheets.begin(), council.sheets.end() - 1, [&](const Sheet& sheet) {
          return !sheet.entries.empty() && sheet.entries[winner].scores[0] < 10'000;
        });
    if (honest_rejections != 1) {
      EXPECT_EQ(level == ConfidenceLevel::kRejected, honest_rejections > 1) << round;
    }
  }
  EXPECT_EQ(seen.size(), 4u);
  for (const auto& [level, rounds] : seen) EXPECT_GT(rounds, 50) << ConfidenceName(level);
}

TEST(Confidence, AFastFaultyJudgeHidesNoRejection) {
  IntegerGenerator random(47);
  int early_ends = 0, hidden_by_certain_winner = 0;
  for (int round = 0; round < kAttackedRounds; ++round) {
    NoisyCouncil council = AttackedRound(random).council;
    const bool rejected = ConfidenceIn(council).level == ConfidenceLevel::kRejected;
    const std::vector slow{NodeIndex{static_cast<uint16_t>(random.Below(2))}};
    council.sheets[slow[0].value] = {};
    const bool differs = (ConfidenceIn(council).level == ConfidenceLevel::kRejected) != rejected;
    hidden_by_certain_winner += differs && IsWinnerCertain(council.roster, council.Input(), slow);
    if (!NeedsNoMoreSheets(council.roster, council.Input(), slow)) continue;
    ++early_ends;
    EXPECT_FALSE(differs) << round;
  }
  EXPECT_GT(early_ends, kAttackedRounds / 20);
  EXPECT_GT(hidden_by_certain_winner, 0) << "a certain winner alone does not suffice";
}

}  // namespace
}  // namespace decentd::selection
