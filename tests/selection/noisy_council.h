// Rounds under members_first whose last member is faulty. Honest judges prefer their own answer by
// 1 or 2 points, and half of their scores are off by 1 to 3 points.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "node/core/conclusion.h"
#include "tests/selection/council.h"

namespace decentd::selection {

// An answer, and what honest judges see in it.
struct Judged {
  Answer answer;
  std::string claim{};
  int points = 17;
};

inline Roster NoisyRoster(size_t n, Rule rule = Rule::kMembersFirst) {
  RosterParameters parameters = NewRosterParameters(Rule::kMembersFirst);
  parameters.rule = rule;
  parameters.criteria = {"a", "b"};
  parameters.majority = n == 3;
  return {1, aggregate::PanelNodes(n, n, aggregate::Roles::kBoth), parameters};
}

struct NoisyCouncil {
  // The faulty judge gives itself 20 points and all others 0, and confirms no claim.
  NoisyCouncil(const std::vector<Judged>& members, uint64_t seed, Rule rule = Rule::kMembersFirst)
      : roster(NoisyRoster(members.size(), rule)), round{Sha256(std::to_string(seed))} {
    IntegerGenerator random(seed);
    query.offer.tools = {{"shell", "", ""}};
    for (const Judged& member : members) answers.push_back(member.answer);
    for (size_t judge = 0; judge < members.size(); ++judge) {
      std::vector<SheetEntry>& entries = sheets.emplace_back().entries;
      for (size_t i = 0; i < members.size(); ++i) {
        size_t first = 0;  // equal texts are judged once
        while (TextDigest(answers[first]) != TextDigest(answers[i])) ++first;
        const bool own = TextDigest(answers[judge]) == TextDigest(answers[i]);
        const int noise = random.Below(2) == 0 ? 0 : 1 + static_cast<int>(random.Below(3));
        const int bonus = own ? 1 + static_cast<int>(random.Below(2)) : 0;
        const int points = members[i].points + bonus + (random.Below(2) == 0 ? noise : -noise);
        uint32_t score = first < i ? entries[first].scores[0] : 1000 * std::clamp(points, 0, 20);
        const bool faulty = judge + 1 == members.size();
        if (faulty) score = i == judge ? 20'000 : 0;
        entries.push_back({NodeIndex{static_cast<uint16_t>(i)}, {score, score}});
        entries.back().claim = faulty ? "" : members[i].claim;
      }
    }
  }

  // A sheet without entries is missing.
  AgreedSets Sets() const {
    AgreedSets sets{round};
    for (size_t i = 0; i < answers.size(); ++i) {
      const NodeIndex author{static_cast<uint16_t>(i)};
      const Digest digest = Sha256(std::to_string(i));
      sets.answers.push_back({author, digest, &answers[i]});
      if (!sheets[i].entries.empty()) sets.sheets.push_back({author, digest, &sheets[i]});
    }
    return sets;
  }
  AggregateInput Input() const { return InputOf(roster, query, Sets()); }
  AggregateResult Run() const { return Aggregate(roster, roster.parameters().rule, Input()); }
  size_t Winner() const { return Run().ranking.front(); }
  CouncilReply Reply() const { return Conclude(roster, query, Sets()).reply.value(); }

  Roster roster;
  RoundId round;
  Query query{};
  std::vector<Answer> answers{};
  std::vector<Sheet> sheets{};
};

// Answers of all kinds, and judges that disagree on some claims.
inline NoisyCouncil RandomNoisyCouncil(IntegerGenerator& random) {
  std::vector<Judged> members(3 + random.Below(5));
  const bool calls = random.Below(3) == 0;
  for (Judged& member : members) {
    const std::string letter(1, static_cast<char>('a' + random.Below(4)));
    const int kind = letter[0] - 'a';
    const std::string text = letter + std::to_string(random.Below(3));
    member = {calls && kind < 3 ? Calls(letter) : Text(text), kind < 2 ? letter : "",
              6 * static_cast<int>(random.Below(3)) + 6};
  }
  NoisyCouncil council(members, random.Next());
  for (Sheet& sheet : council.sheets) {
    for (SheetEntry& entry : sheet.entries) entry.claim = random.Below(8) == 0 ? "a" : entry.claim;
  }
  return council;
}

}  // namespace decentd::selection
