#include "node/daemon/round_lines.h"

#include <gtest/gtest.h>

#include <random>

#include "node/base/text/text.h"
#include "node/runtime/database/keys.h"

namespace decentd::round_cache {
namespace {

// A round of a conversation, as the test knows it.
struct Turn {
  std::string position;
  Origin origin;
  size_t conversation;
  bool matches;
};

// Newest first. Conversations overlap, and a later one can begin with the words of an ended one.
std::vector<Turn> RandomTurns(std::mt19937& random) {
  std::vector<Turn> turns;
  std::map<uint32_t, Turn> latest;  // by the first question
  for (int64_t second = 1; second <= 60; ++second) {
    const uint32_t question = random() % 5;
    const auto before = latest.find(question);
    const bool follows = before != latest.end() && random() % 4 != 0;
    Turn turn{keys::ByTime(1000 * second, {Sha256(Concat(second))}, ""),
              {.opening = Sha256(Concat(question)),
               .turn = follows ? before->second.origin.turn + 1 : 1,
               .follows = follows,
               .has_result = true,
               .micro_usd = 7},
              follows ? before->second.conversation : turns.size(),
              random() % 3 == 0};
    latest.insert_or_assign(question, turn);
    turns.insert(turns.begin(), turn);
  }
  return turns;
}

// The position of the latest round, and the number of rounds.
using Rows = std::vector<std::pair<std::string, uint64_t>>;

Rows ExpectedRows(const std::vector<Turn>& turns) {
  Rows rows;
  std::set<size_t> seen;
  for (const Turn& turn : turns) {
    const auto matches = [&](const Turn& one) {
      return one.conversation == turn.conversation && one.matches;
    };
    if (!seen.insert(turn.conversation).second || std::ranges::none_of(turns, matches)) continue;
    rows.emplace_back(turn.position, turn.origin.turn);
  }
  return rows;
}

std::vector<RoundLines::Line> PageAfter(const std::vector<Turn>& turns, const RoundFilter& filter,
                                        const std::string& after) {
  RoundLines lines(filter, after);
  for (auto turn = turns.begin(); !lines.IsPageComplete(); ++turn) {
    if (turn != turns.end()) lines.Add(turn->position, turn->origin, turn->matches);
    lines.Reach(turn != turns.end() ? turn->position : "");
  }
  return lines.Page();
}

TEST(RoundLines, PagesListEachMatchingConversationOnceAndWhole) {
  for (uint32_t seed = 1; seed <= 200; ++seed) {
    std::mt19937 random(seed);
    const std::vector<Turn> turns = RandomTurns(random);
    const RoundFilter filter{.limit = 1 + random() % 6, .fold = true};
    Rows rows;
    for (size_t listed = filter.limit; listed == filter.limit;) {
      const auto page =
          PageAfter(turns, filter, rows.empty() ? std::string(kEnd) : rows.back().first);
      for (const RoundLines::Line& line : page) {
        rows.emplace_back(line.position, std::max<uint64_t>(line.run.rounds, 1));
        EXPECT_EQ(line.run.turns, line.run.rounds);
        EXPECT_EQ(line.run.micro_usd, 7 * line.run.rounds);
      }
      listed = page.size();
    }
    ASSERT_EQ(rows, ExpectedRows(turns)) << seed;
  }
}

}  // namespace
}  // namespace decentd::round_cache
