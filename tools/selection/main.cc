// decentd_select COMMAND: the daemon's aggregation, and the grading and statistics of `decentctl
// evaluate`, for engine.py. Each line of input is one JSON request, and gets one line of output.
//
//   grade    {"grading", "question", "accepted": [], "texts": []} -> [[right, result]]
//   select   a round with "methods": [names, see Measure] -> {name: a value from 0 to 1}
//   level    a round -> [the level of confidence, whether the winner is right]
//   safeguards  a round with "rule", and a "dead" or "unasked" member, or a "silent" judge -> its
//            SafeguardPrice
//   attack   a round with "skills": their number -> the Harm of each, see best_attack.h
//   marks    {"members": their number, "rounds": [texts]} -> [marks], see naming.h
//   named    a member's marks -> whether it is named after each round
//   analyse  [rounds] -> the analysis, as in `decentctl evaluate --json`
//   share    [values] -> an estimate
//   compare  [[values], [values]] -> an estimate of the paired difference
//
// A round, in which member i wrote answer i and sheet i, unless "guests" is true:
//   {"id": seed of the lot, "answers": [{"text", "calls": [[name, arguments]], "right", "result"}],
//    "scores": [[milli-points of each answer]], "prose": [argument], "guests": false,
//    "marks": whether judges name the results, "claims": [[in place of the results]],
//    "version": of the roster, "majority": true, "faulty": [member]}
// In place of milli-points, a score can be a list of criteria that ends with the overall score.
// In `select`, faulty members send their worst sheet.
#include <algorithm>
#include <exception>
#include <iostream>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "node/base/json/reader.h"
#include "node/base/text/text.h"
#include "node/core/assurance.h"
#include "node/core/confidence.h"
#include "node/core/equal_answers.h"
#include "tools/decentctl/tables/grading/analysis.h"
#include "tools/selection/best_attack.h"
#include "tools/selection/leaders.h"
#include "tools/selection/naming.h"
#include "tools/selection/safeguards.h"

namespace decentd::evaluation {
namespace {

using Json = nlohmann::ordered_json;

size_t FirstJudge(const Json& round) {
  return round.value("guests", false) ? round.at("answers").size() : 0;
}

Roster MakeRoster(const Json& round, Rule rule = Rule::kMembersFirst) {
  const size_t first_judge = FirstJudge(round);
  std::vector<RosterNode> nodes(first_judge + round.at("scores").size());
  for (size_t i = 0; i < nodes.size(); ++i) {
    nodes[i].name = std::to_string(i);
    nodes[i].key.bytes = Sha256(nodes[i].name).bytes;
    nodes[i].worker = i < round.at("answers").size();
    nodes[i].evaluator = i >= first_judge;
  }
  RosterParameters parameters = NewRosterParameters(Rule::kMembersFirst);
  parameters.rule = rule;
  parameters.version = round.value("version", parameters.version);
  parameters.majority = round.value("majority", true);  // as `up` and `join` set it
  if (!round.at("scores").at(0).at(0).is_array()) parameters.criteria = {"quality"};
  return {1, nodes, parameters};
}

SheetEntry EntryWith(NodeIndex author, const Json& score) {
  if (!score.is_array()) return {author, {score.get<uint32_t>()}};
  SheetEntry entry{author, score.get<std::vector<uint32_t>>()};
  entry.overall = entry.scores.at(PaperCriteria().size());
  entry.scores.resize(PaperCriteria().size());
  return entry;
}

// With the claims as the judges write them.
Trial WrittenTrial(const Json& round) {
  Trial trial;
  AggregateInput& input = trial.input;
  const std::string id = round.at("id");
  input.round.digest = input.sheets_digest = Sha256(id);
  const auto prose = round.value("prose", std::vector<std::string>());
  for (const Json& given : round.at("answers")) {
    const NodeIndex author{static_cast<uint16_t>(input.answers.size())};
    Answer answer{given.value("text", ""), "", "", {}};
    ToolOffer offer;
    for (const Json& call : given.value("calls", Json::array())) {
      answer.tool_calls.push_back({"", call.at(0), call.at(1).dump()});
      offer.tools.push_back({call.at(0), "", "", false, prose});
    }
    input.answers.push_back(ToAggregate(author, Sha256(Concat(id, author.value)), answer, offer));
    trial.grades.push_back({given.at("right").get<bool>(), given.value("result", "")});
  }
  size_t judge = FirstJudge(round);
  const bool marks = round.value("marks", true);
  for (const Json& scores : round.at("scores")) {
    AggregateSheet sheet{{static_cast<uint16_t>(judge++)}, {}};
    for (size_t i = 0; i < trial.grades.size(); ++i) {
      sheet.entries.push_back(EntryWith(input.answers[i].author, scores.at(i)));
      std::string& claim = sheet.entries.back().claim;
      if (marks) claim = trial.grades[i].result;
      if (round.contains("claims")) round["claims"].at(input.sheets.size()).at(i).get_to(claim);
    }
    input.sheets.push_back(sheet);
  }
  return trial;
}

Trial MakeTrial(const Json& round) { return WithoutCorrections(WrittenTrial(round)); }

std::vector<NodeIndex> FaultyMembers(const Json& round) {
  std::vector<NodeIndex> faulty;
  for (const Json& member : round.value("faulty", Json::array()))
    faulty.push_back({member.get<uint16_t>()});
  return faulty;
}

struct LevelledWinner {
  std::optional<ConfidenceLevel> level;
  bool right;
};

LevelledWinner WinnerOf(const Roster& roster, const Trial& trial) {
  const AggregateResult result = Aggregate(roster, Rule::kMembersFirst, trial.input);
  return {ConfidenceOfTrial(roster, trial, result).level,
          trial.grades[result.ranking.front()].right};
}

double Measure(const std::string& method, const Json& round, const Trial& trial) {
  // "RULE:agreed", "RULE:reviewed" and "RULE:withheld" concern the winner's calls.
  const std::vector<std::string_view> parts = Split(method, ':');
  const Rule rule = RuleFromName(parts[0]).value_or(Rule::kMembersFirst);
  const Roster roster = MakeRoster(round, rule);
  if (method == RuleName(rule)) return WithstandsJudges(roster, rule, trial, FaultyMembers(round));
  if (method == "plurality") return PluralityIsRight(trial);
  if (method == "wrong_and_high") {
    const auto [level, right] = WinnerOf(roster, trial);
    return level == ConfidenceLevel::kHigh && !right;
  }
  const size_t members = trial.grades.size(), two_thirds = (2 * members + 2) / 3;
  if (method == "leader, 1/2") return LeaderIsRight(trial, (members + 1) / 2, false);
  if (method == "leader, 2/3") return LeaderIsRight(trial, two_thirds, false);
  if (method == "choosing leader, 2/3") return LeaderIsRight(trial, two_thirds, true);
  if (method == "unjudged" || method == "judges optional") {
    Query query;
    query.judges_optional = true;
    Trial shortened = trial;
    if (NeedsNoJudges(roster, query, trial.input)) shortened.input.sheets.clear();
    return method == "unjudged" ? shortened.input.sheets.empty()
                                : CouncilIsRight(roster, rule, shortened);
  }
  const size_t winner = Aggregate(roster, rule, trial.input).ranking.front();
  const std::vector<bool> required(trial.input.answers[winner].calls.size(), false);
  if (required.empty()) return 0;
  const Assurance assurance = Assure(roster, trial.input, winner, required);
  return parts.at(1) == "withheld" ? assurance.withheld != Withheld::kNo
                                   : parts[1] == LevelName(assurance.level);
}

Json LevelOfRound(const Json& round) {
  const auto [level, right] = WinnerOf(MakeRoster(round), MakeTrial(round));
  return Json::array({level ? ConfidenceName(*level) : "none", right});
}

Json SafeguardsOfRound(const Json& round) {
  Trial trial = WrittenTrial(round);
  std::vector<AggregateSheet>& sheets = trial.input.sheets;
  const auto erase = [](auto& list, const Json& member) {
    if (member.get<size_t>() >= list.size()) throw std::out_of_range("no such member");
    list.erase(list.begin() + member.get<ptrdiff_t>());
  };
  if (round.contains("silent")) erase(sheets, round["silent"]);
  if (const Json absent = round.value("dead", round.value("unasked", Json())); !absent.is_null()) {
    erase(sheets, absent);
    erase(trial.input.answers, absent);
    erase(trial.grades, absent);
    for (AggregateSheet& sheet : sheets) erase(sheet.entries, absent);
  }
  const Rule rule = RuleFromName(round.at("rule").get<std::string>()).value();
  Roster roster = MakeRoster(round, rule);
  if (round.contains("unasked")) {
    std::vector<std::string> chosen;
    for (const AggregateSheet& sheet : sheets) chosen.push_back(roster.node(sheet.author).name);
    roster = roster.Chosen(chosen);
  }
  const SafeguardPrice price = PriceOfSafeguards(roster, WithoutCorrections(trial));
  return {{"right", price.right},           {"trusted", price.trusted},
          {"lowered_by", price.lowered_by}, {"withheld", price.withheld},
          {"rejected", price.rejected},     {"disputed", price.disputed}};
}

Json HarmsOfRound(const Json& round) {
  Json harms = Json::array();
  const auto last = static_cast<Skill>(round.at("skills").get<int>() - 1);
  for (const Harm& harm :
       BestAttacks(MakeRoster(round), WrittenTrial(round), FaultyMembers(round), last)) {
    harms.push_back({{"right", harm.right},
                     {"withheld", harm.received == Harm::Received::kNothing},
                     {"wrong", harm.received == Harm::Received::kWrong},
                     {"wrong_and_high", harm.wrong_and_high},
                     {"plurality", harm.plurality}});
  }
  return harms;
}

Json MarksOfRounds(const Json& request) {
  const Roster roster = RosterOfPeers(request.at("members").get<uint8_t>());
  Json marks = Json::array();
  for (const Json& round : request.at("rounds"))
    marks.push_back(MarksOfRound(roster, round.get<std::string>()));
  return marks;
}

Json Grades(const Json& request) {
  std::vector<Answer> answers;
  for (const Json& text : request.at("texts")) answers.push_back({text, "", "", {}});
  const Reference reference{GradingsByName().at(request.at("grading")),
                            request.at("accepted").get<std::vector<std::string>>(),
                            request.at("question")};
  Json grades = Json::array();
  for (const Grade& grade : GradeAnswers(reference, answers))
    grades.push_back({grade.right, grade.result});
  return grades;
}

Json Reply(const std::string& command, const Json& request) {
  if (command == "grade") return Grades(request);
  if (command == "level") return LevelOfRound(request);
  if (command == "safeguards") return SafeguardsOfRound(request);
  if (command == "attack") return HarmsOfRound(request);
  if (command == "marks") return MarksOfRounds(request);
  if (command == "named") return NamedAfterEachRound(request.get<std::string>());
  if (command == "share") return Share(request.get<Sample>());
  if (command == "compare")
    return Difference(request.at(0).get<Sample>(), request.at(1).get<Sample>());
  if (command == "analyse") {
    std::vector<Trial> trials;
    for (const Json& round : request) trials.push_back(MakeTrial(round));
    return Analyse(MakeRoster(request.at(0)), trials);
  }
  if (command != "select") throw std::invalid_argument("unknown command " + command);
  const Trial trial = MakeTrial(request);
  Json values;
  for (const auto& method : request.at("methods").get<std::vector<std::string>>())
    values[method] = Measure(method, request, trial);
  return values;
}

}  // namespace
}  // namespace decentd::evaluation

int main(int argc, char** argv) {
  if (argc != 2) {
    std::cerr << "usage: decentd_select grade|select|level|safeguards|attack|marks|named|analyse|"
                 "share|compare < REQUESTS\n";
    return 64;
  }
  std::ios::sync_with_stdio(false);
  int number = 1;
  try {
    for (std::string line; std::getline(std::cin, line); ++number) {
      std::cout << decentd::evaluation::Reply(argv[1],
                                              decentd::ParseJson<nlohmann::ordered_json>(line))
                << '\n';
    }
  } catch (const std::exception& error) {
    std::cerr << "decentd_select: line " << number << ": " << error.what() << '\n';
    return 1;
  }
  return 0;
}
