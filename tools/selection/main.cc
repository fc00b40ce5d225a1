// decentd_select RULE: runs the daemon's aggregation on given rounds, for replay.py.
//
// Each line of input is a round. Member i wrote answer i and sheet i:
//   {"answers": [{"text": "", "calls": [[name, arguments]]}], "prose": [argument],
//    "scores": [[milli-points of each answer]], "same": [[the same result as the judge's own]]}
// Each line of output has the results for several lots: [[winner, level, withheld]].
#include <exception>
#include <iostream>
#include <string>
#include <vector>

#include "node/core/assurance.h"
#include "node/core/equal_answers.h"
#include "node/json/reader.h"

namespace decentd {
namespace {

using Json = nlohmann::json;

constexpr int kLotsInATie = 16;

Roster MakeRoster(Rule rule, size_t members) {
  std::vector<RosterNode> nodes(members);
  for (size_t i = 0; i < members; ++i) {
    nodes[i].name = std::to_string(i);
    nodes[i].key.bytes = Sha256(nodes[i].name).bytes;
  }
  RosterParameters parameters = NewRosterParameters(rule);
  parameters.criteria = {"quality"};
  return {1, nodes, parameters};
}

AggregateInput MakeInput(const Json& round) {
  AggregateInput input;
  const auto prose = round.value("prose", std::vector<std::string>());
  for (const Json& given : round.at("answers")) {
    const NodeIndex author{static_cast<uint16_t>(input.answers.size())};
    Answer answer{given.value("text", ""), "", "", {}};
    ToolOffer offer;
    for (const Json& call : given.value("calls", Json::array())) {
      answer.tool_calls.push_back({"", call.at(0), call.at(1).dump()});
      offer.tools.push_back({call.at(0), "", "", false, prose});
    }
    input.answers.push_back(
        ToAggregate(author, Sha256(std::to_string(author.value)), answer, offer));
  }
  for (const Json& scores : round.at("scores")) {
    AggregateSheet sheet{{static_cast<uint16_t>(input.sheets.size())}, {}};
    for (const AggregateAnswer& answer : input.answers) {
      const size_t i = answer.author.value;
      sheet.entries.push_back({answer.author, {scores.at(i).get<uint32_t>()}});
      sheet.entries.back().same_result =
          round.contains("same") && round["same"].at(sheet.author.value).at(i) == true;
    }
    input.sheets.push_back(sheet);
  }
  return input;
}

Json Select(Rule rule, const Json& round, int number) {
  AggregateInput input = MakeInput(round);
  const Roster roster = MakeRoster(rule, input.sheets.size());
  Json results = Json::array();
  bool tie = false;
  for (int lot = 0; lot < (tie ? kLotsInATie : 1); ++lot) {
    input.round.digest = input.sheets_digest = Sha256(std::to_string(number * kLotsInATie + lot));
    const AggregateResult result = Aggregate(roster, rule, input);
    const size_t winner = result.ranking.front(), calls = input.answers[winner].calls.size();
    const Assurance assurance =
        calls == 0 ? Assurance{} : Assure(roster, input, winner, std::vector(calls, false));
    results.push_back({winner, LevelName(assurance.level), WithheldName(assurance.withheld)});
    tie |= result.tie > 0;
  }
  return results;
}

}  // namespace
}  // namespace decentd

int main(int argc, char** argv) {
  const auto rule = decentd::RuleFromName(argc == 2 ? argv[1] : "");
  if (!rule) {
    std::cerr << "usage: decentd_select RULE < ROUNDS\n";
    return 64;
  }
  int number = 1;
  try {
    for (std::string line; std::getline(std::cin, line); ++number) {
      std::cout << decentd::Select(*rule, decentd::ParseJson<nlohmann::json>(line), number) << '\n';
    }
  } catch (const std::exception& error) {
    std::cerr << "decentd_select: line " << number << ": " << error.what() << '\n';
    return 1;
  }
  return 0;
}
