// Random rounds under members_first in which many members share one result, and scores are wild.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "node/core/aggregate/support.h"
#include "tests/selection/council.h"

namespace decentd::selection {

struct AgreeingRound {
  Roster roster;  // with the panels of the round
  AggregateInput input{};
  std::vector<std::string> results{};  // of each answer; kSharedResult is the most frequent one

  AggregateResult Run() const { return Aggregate(roster, Rule::kMembersFirst, input); }
};

inline constexpr char kSharedResult[] = "shared";

inline Roster RosterOfVersion(size_t n, int version, bool majority) {
  RosterParameters parameters = NewRosterParameters(Rule::kMembersFirst);
  parameters.criteria = {"quality"};
  parameters.version = version;
  parameters.majority = majority;
  return {1, aggregate::PanelNodes(n, n, aggregate::Roles::kBoth), parameters};
}

// A sheet that names the true results. Half of the sheets give points only to the other results.
inline AggregateSheet WildSheet(IntegerGenerator& random, const AgreeingRound& round,
                                NodeIndex judge) {
  AggregateSheet sheet{judge, {}};
  const bool persuaded = random.Below(2) == 0;
  for (size_t i = 0; i < round.results.size(); ++i) {
    const uint32_t extreme = round.results[i] == kSharedResult ? 0 : 20;
    const uint32_t points = persuaded ? extreme : random.Below(21);
    sheet.entries.push_back({round.input.answers[i].author, {1000 * points}});
    sheet.entries.back().claim = round.results[i];
  }
  return sheet;
}

inline void ForgeClaims(IntegerGenerator& random, AggregateSheet& sheet) {
  const std::vector<std::string> claims{"", kSharedResult, "a", "b"};
  for (SheetEntry& entry : sheet.entries) entry.claim = claims[random.Below(4)];
}

// Has 4 to 10 members, of which a committee can be asked. Some members send no answer, some copy a
// text, and some call a tool. All sheets are present, and the first f_E have forged claims.
inline AgreeingRound RandomAgreeingRound(IntegerGenerator& random, int version) {
  const RoundId id{Sha256(std::to_string(random.Next()))};
  const size_t n = 4 + random.Below(7);
  const bool majority = random.Below(2) == 0;
  const uint32_t committee = random.Below(4) == 0 ? 3 + random.Below(4) : 0;
  AgreeingRound round{RosterOfVersion(n, version, majority).Committee(id, committee)};
  round.input.round = id;
  round.roster.panel(Phase::kAnswer).ForEach([&](NodeIndex author) {
    const uint32_t kind = random.Below(16);
    if (kind == 0 && !round.results.empty()) return;
    const std::string other = kind % 2 == 0 ? "a" : "b";
    const std::string result = kind < 5 ? other : kSharedResult;
    const std::string text = result + std::to_string(random.Below(8));
    const Answer answer = kind == 1 ? Calls("x") : Text(text);
    round.input.answers.push_back(ToAggregate(author, Sha256(text), answer, {}));
    round.results.push_back(result);
  });
  round.roster.panel(Phase::kSheet).ForEach([&](NodeIndex judge) {
    round.input.sheets.push_back(WildSheet(random, round, judge));
    if (std::ssize(round.input.sheets) <= round.roster.panel_faulty(Phase::kSheet)) {
      ForgeClaims(random, round.input.sheets.back());
    }
  });
  return round;
}

}  // namespace decentd::selection
