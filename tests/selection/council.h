// Builds the input of a round from answers and tables of points.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "node/core/assurance.h"
#include "node/core/equal_answers.h"
#include "tests/aggregate/panel.h"

namespace decentd::selection {

using aggregate::IntegerGenerator;
using Points = std::vector<std::vector<uint32_t>>;  // [judge][answer]

inline Answer Text(const std::string& text) { return {text, "", "", {}}; }

// One call of a shell for each letter. Capital letters call another tool with the same arguments.
inline Answer Calls(const std::string& commands) {
  Answer answer;
  for (const char command : commands) {
    const std::string small(1, static_cast<char>(command | ' '));
    answer.tool_calls.push_back(
        {"", command < 'a' ? "sudo" : "shell", R"({"c":")" + small + "\"}"});
  }
  return answer;
}

inline Roster Members(size_t n) {
  RosterParameters parameters = NewRosterParameters(Rule::kGuardedDuels);
  parameters.version = 3;  // whose sheets have no claims
  parameters.criteria = {"quality"};
  return {1, aggregate::PanelNodes(n, n, aggregate::Roles::kBoth), parameters};
}

struct Council {
  // Member i wrote answer i and sheet i.
  Council(Roster members, const std::vector<Answer>& answers, const Points& points, int round = 0)
      : roster(std::move(members)),
        input(aggregate::PanelInput(aggregate::MarksOf(points), aggregate::Roles::kBoth)) {
    for (size_t i = 0; i < answers.size(); ++i) {
      AggregateAnswer& answer = input.answers.at(i);
      answer = ToAggregate(answer.author, answer.digest, answers[i], {});
    }
    input.round = RoundId{Sha256(std::to_string(round))};
  }

  AggregateResult Run() const { return Aggregate(roster, Rule::kGuardedDuels, input); }
  size_t Winner() const { return Run().ranking.front(); }
  Assurance Of(size_t answer, bool required = false) const {
    return Assure(roster, input, answer, std::vector(input.answers[answer].calls.size(), required));
  }

  Roster roster;
  AggregateInput input;
};

// 0, 10 or 20 points, so that ties are frequent.
inline Points RandomPoints(IntegerGenerator& random, size_t judges, size_t answers) {
  Points points(judges, std::vector<uint32_t>(answers));
  for (auto& sheet : points) {
    for (uint32_t& value : sheet) value = 10 * random.Below(3);
  }
  return points;
}

}  // namespace decentd::selection
