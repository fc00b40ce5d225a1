// The promise of the level "agreed". CMakeLists.txt also runs this test against deliberate bugs.
#include <gtest/gtest.h>

#include <algorithm>

#include "tests/selection/council.h"

namespace decentd::selection {
namespace {

// `commands`: of all answers, the faulty ones first.
bool IsHonest(char call, const std::string& delivered, const std::vector<std::string>& commands,
              int faulty) {
  return std::any_of(commands.begin() + faulty, commands.end(), [&](const std::string& honest) {
    return std::ranges::count(honest, call) >= std::ranges::count(delivered, call);
  });
}

TEST(Agreed, AnHonestMemberProposedEachCallWhateverAllJudgesWrite) {
  IntegerGenerator random(24);
  int agreed = 0, lone = 0;
  for (int trial = 0; trial < 3000; ++trial) {
    const uint32_t n = 4 + random.Below(7);
    const int faulty = limits::Faulty(static_cast<int>(n));
    const uint32_t asked = faulty + 1 + random.Below(n - faulty);
    std::vector<std::string> commands(asked);
    std::vector<Answer> answers;
    for (int i = 0; i < std::ssize(commands); ++i) {
      for (uint32_t calls = random.Below(4); calls > 0; --calls)
        commands[i] += "abcdAB"[random.Below(6)];
      if (i < faulty && trial % 2 == 0) commands[i] = commands[0];  // they collude
      answers.push_back(Calls(commands[i]));
    }
    Council council(Members(n).Committee({}, asked), answers, RandomPoints(random, asked, asked),
                    trial);
    for (AggregateSheet& sheet : council.input.sheets) {
      for (SheetEntry& entry : sheet.entries) entry.same_result = random.Below(2) == 0;
    }
    for (const Rule rule : {Rule::kGuardedDuels, Rule::kDuels}) {
      const size_t winner = Aggregate(council.roster, rule, council.input).ranking.front();
      const std::string& calls = commands[winner];
      if (calls.empty()) continue;
      const Assurance assurance = council.Of(winner, /*required=*/true);
      const bool all = assurance.level == Level::kAgreed || assurance.withheld == Withheld::kNo;
      ++(all ? agreed : lone);
      for (size_t i = 0; i < calls.size(); ++i) {
        if (!all && assurance.calls[i].level != Level::kAgreed) continue;
        ASSERT_TRUE(IsHonest(calls[i], calls.substr(0, i + 1), commands, faulty))
            << "no honest member proposed call " << i << " in trial " << trial;
      }
    }
  }
  EXPECT_GT(agreed, 500);
  EXPECT_GT(lone, 500);
}

}  // namespace
}  // namespace decentd::selection
