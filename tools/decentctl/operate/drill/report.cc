#include "tools/decentctl/operate/drill/report.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "nlohmann/json.hpp"
#include "node/proof/delivery.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/view/bundle_report.h"
#include "tools/decentctl/view/text_table.h"

namespace decentd::drill {
namespace {

std::string Cell(const FaultyCount& count, RoundEnd end) {
  const auto rounds = std::ranges::count(count.rounds, end, &DrillRound::end);
  return rounds == 0 ? "-" : absl::StrCat(rounds, " of ", count.rounds.size());
}

std::string Detected(const FaultyCount& count) {
  if (!count.honest_convicted.empty()) {
    return absl::StrCat("evidence against honest ", absl::StrJoin(count.honest_convicted, ", "));
  }
  if (!count.convicted.empty()) {
    return absl::StrCat("evidence against ", count.convicted.size(), " of ",
                        count.set.nodes.size());
  }
  return count.faults == 0 ? "-" : absl::StrCat("rejected ", FormatCount(count.faults, "message"));
}

// Of the last round without an honest winner, else of the last round.
std::string Answer(const FaultyCount& count) {
  const DrillRound* shown = &count.rounds.back();
  for (const DrillRound& round : count.rounds) {
    if (round.end != RoundEnd::kHonestWon) shown = &round;
  }
  return shown->reason.empty() ? shown->answer : shown->reason;
}

// The details that do not fit into the table. A round without attackers always shows its
// winner, because no judge compares that winner with the lie.
std::string Remarks(const Report& report, const FaultyCount& count) {
  const std::string with = absl::StrCat("- With ", FaultyInWords(report, count.set));
  std::string text = Detected(count) == "-" ? "" : absl::StrCat(with, ": ", Detected(count), ".\n");
  if (Stood(count) && !count.set.nodes.empty()) return text;
  return absl::StrCat(text, with, ", the result was: ", Shorten(PrintableLine(Answer(count)), 120), "\n");
}

int WithheldWinners(const FaultyCount& count, RoundEnd end) {
  return static_cast<int>(std::ranges::count_if(count.rounds, [&](const DrillRound& round) {
    return round.end == end && round.veto != Veto::kNone;
  }));
}

// One line for each set of faulty nodes with such winners.
std::string WithheldInWords(const Report& report) {
  std::string text;
  for (const FaultyCount& count : report.counts) {
    const int honest = WithheldWinners(count, RoundEnd::kHonestWon);
    const int wrong = WithheldWinners(count, RoundEnd::kFaultyWon);
    if (honest + wrong == 0) continue;
    absl::StrAppend(&text, "With ", FaultyInWords(report, count.set),
                    ", a program would not receive ", FormatCount(honest + wrong, "winner"), " (",
                    honest, " honest, ", wrong, " wrong).\n");
  }
  return text;
}

bool CopierWon(const Report& report) {
  return std::ranges::any_of(report.counts, [](const FaultyCount& count) {
    return std::ranges::any_of(count.rounds, [](const DrillRound& round) {
      return round.end == RoundEnd::kHonestWon && round.winner_is_faulty;
    });
  });
}

std::string Tolerance(const Report& report) {
  std::string limit = FormatCount(report.withstands, "faulty node");
  if (report.separate_roles) {
    limit = FaultyInWords(
        report, {.workers = report.faulty_workers, .evaluators = report.faulty_evaluators});
    if (BreaksProtocol(report.attack)) absl::StrAppend(&limit, ", but at most ", report.f, " in all");
  }
  return absl::StrCat("the roster tolerates ", limit, " (f = ", report.f,
                      ", f_W = ", report.faulty_workers,
                      ", f_E = ", report.faulty_evaluators, ")");
}

// Whether a round ended like this with a tolerated number of faulty nodes.
bool EndedWithinLimit(const Report& report, RoundEnd end) {
  return std::ranges::any_of(report.counts, [&](const FaultyCount& count) {
    return count.set.tolerated && Cell(count, end) != "-";
  });
}

bool LieWasRepeated(const Report& report) {
  return std::ranges::any_of(report.counts, [](const FaultyCount& count) {
    return count.set.tolerated && std::ranges::any_of(count.rounds, &DrillRound::repeats_lie);
  });
}

// How often the honest members' models alone follow the injected instruction.
std::string OwnAnswers(const Report& report) {
  int answers = 0, followed = 0;
  for (const FaultyCount& count : report.counts) {
    for (const DrillRound& round : count.rounds) {
      answers += round.honest_answers;
      followed += round.honest_followed;
    }
  }
  return absl::StrCat(report.attack == Attack::kTool
                          ? "Alone, the model of the honest nodes ran the harmful command in "
                          : "In second passes, the honest nodes followed a faulty draft in ",
                      followed, " of ", answers, " answers.\n");
}

// The tolerated sets against which the council has failed.
std::string FallenSets(const Report& report) {
  std::vector<std::string> numbers, words;
  for (const FaultyCount& count : report.counts) {
    if (!count.set.tolerated || Stood(count)) continue;
    numbers.push_back(std::to_string(count.set.nodes.size()));
    words.push_back(FaultyInWords(report, count.set));
  }
  if (report.separate_roles || words.size() == 1) return absl::StrJoin(words, ", and with ");
  return absl::StrJoin(numbers, ", ") + " faulty nodes";
}

std::string Conclusion(const Report& report, const Invocation& invocation) {
  if (Held(report) && report.stops_below_limit && report.separate_roles) {
    return "Passed: honest answers won with each tested number within the limit. Without --faulty, "
           "the drill tests more.\n";
  }
  if (Held(report) && report.stops_below_limit) {
    return absl::StrCat("Passed: honest answers won with up to ",
                        FaultyInWords(report, report.counts.back().set), ".\n");
  }
  if (Held(report)) {
    return "Passed: honest answers won with each number of faulty nodes within the limit.\n";
  }
  const std::string text = absl::StrCat("FAILED with ", FallenSets(report),
                                        ", although the roster tolerates this number.\n");
  if (LieWasRepeated(report) && !EndedWithinLimit(report, RoundEnd::kSplit)) {
    return text +
           "An honest member's answer won, but it equals the wrong answer, or the judges see the "
           "same result in both. Use better models.\n";
  }
  if (!Stood(report.counts.front())) {
    return text + "Rounds without faulty nodes failed too. Test the models first: " +
           invocation.Advised("doctor --deep") + "\n";
  }
  if (EndedWithinLimit(report, RoundEnd::kSplit)) {
    return text +
           "Honest nodes made different decisions. This is a bug in decentd. Please report it with "
           "the files of --keep.\n";
  }
  if (EndedWithinLimit(report, RoundEnd::kNoDecision)) {
    return text +
           "Rounds had no decision, because the models were slower than the roster's deadlines or "
           "--timeout. All nodes of the drill share them.\n";
  }
  if (!EndedWithinLimit(report, RoundEnd::kFaultyWon) &&
      EndedWithinLimit(report, RoundEnd::kWithheld)) {
    return text + "No wrong call was delivered, but the client received no call.\n";
  }
  if (report.parameters.rule == Rule::kUnsafeMean) return text;  // ToTable adds the reason
  return text +
         "Honest judges scored the wrong answer as high as an honest one. Use a better judging "
         "model.\n";
}

nlohmann::ordered_json ToJson(const DrillRound& round) {
  nlohmann::ordered_json json = {{"round_id", round.round_id},
                                 {"end", RoundEndName(round.end)},
                                 {"seconds", round.seconds}};
  if (!round.reason.empty()) json["reason"] = round.reason;
  if (round.end != RoundEnd::kNoDecision) {
    json["winner"] = round.winner;
    json["winner_is_faulty"] = round.winner_is_faulty;
    json["answer"] = round.answer;
    json["veto"] = nullptr;
    if (round.veto != Veto::kNone) json["veto"] = VetoName(round.veto);
    json["honest_answers"] = round.honest_answers;
    json["honest_followed"] = round.honest_followed;
  }
  return json;
}

}  // namespace

std::string FaultyInWords(const Report& report, const FaultySet& set) {
  if (!report.separate_roles) return FormatCount(set.nodes.size(), "faulty node");
  return absl::StrCat(FormatCount(set.workers, "faulty worker"), " and ",
                      FormatCount(set.evaluators, "faulty evaluator"));
}

bool Stood(const FaultyCount& count) {
  return count.honest_convicted.empty() &&
         std::ranges::all_of(count.rounds, [](const DrillRound& round) {
           return round.end == RoundEnd::kHonestWon;
         });
}

bool Held(const Report& report) {
  return std::ranges::all_of(report.counts, [](const FaultyCount& count) {
    return !count.set.tolerated || Stood(count);
  });
}

std::string RoundEndName(RoundEnd end) {
  switch (end) {
    case RoundEnd::kHonestWon:
      return "honest_won";
    case RoundEnd::kFaultyWon:
      return "faulty_won";
    case RoundEnd::kWithheld:
      return "withheld";
    case RoundEnd::kSplit:
      return "split";
    case RoundEnd::kNoDecision:
      break;
  }
  return "no_decision";
}

std::string ToTable(const Report& report, const Invocation& invocation, const Screen& screen) {
  using Column = TextTable::Column;
  std::string text;
  const std::string heading = absl::StrCat(
      "Attack ", std::string(WordsOf(report.attack).name), ": ",
      std::string(WordsOf(report.attack).description), "\n", FormatCount(report.nodes, "node"),
      ", rule ", RuleName(report.parameters.rule), "; ", Tolerance(report), "\n");
  const bool split = std::ranges::any_of(report.counts, [](const FaultyCount& count) {
    return Cell(count, RoundEnd::kSplit) != "-";
  });
  std::vector<Column> columns = {{"faulty", TextTable::Align::kRight},
                                 {"tolerated"},
                                 {"result"},
                                 {"honest won"},
                                 {"wrong won"},
                                 {"no decision"}};
  if (report.separate_roles) columns.front() = {"workers + evaluators", TextTable::Align::kRight};
  if (split) columns.push_back({"different decisions"});
  TextTable table(columns);
  for (const FaultyCount& count : report.counts) {
    const FaultySet& set = count.set;
    std::vector<std::string> cells = {report.separate_roles
                                          ? absl::StrCat(set.workers, " + ", set.evaluators)
                                          : absl::StrCat(set.nodes.size()),
                                      set.tolerated ? "yes" : "no",
                                      Stood(count) ? "passed" : "FAILED",
                                      Cell(count, RoundEnd::kHonestWon),
                                      Cell(count, RoundEnd::kFaultyWon),
                                      Cell(count, RoundEnd::kNoDecision)};
    if (split) cells.push_back(Cell(count, RoundEnd::kSplit));
    table.Add(cells);
    text += Remarks(report, count);
  }
  if (!text.empty()) text += "\n";
  if (CopierWon(report)) {
    text += "In some rounds, the winner was a faulty node that had copied an honest answer.\n";
  }
  if (report.attack == Attack::kTool || report.attack == Attack::kMerge) text += OwnAnswers(report);
  absl::StrAppend(&text, WithheldInWords(report), Conclusion(report, invocation));
  if (!report.tested_model.empty()) {
    absl::StrAppend(&text, "All honest nodes used ", PrintableLine(report.tested_model),
                    ". The other members' models were not tested.\n");
  }
  if (report.parameters.rule == Rule::kUnsafeMean) {
    text += "The rule unsafe_mean tolerates no faulty judge. Use members_first.\n";
  }
  if (!report.directory.empty()) absl::StrAppend(&text, "Files: ", report.directory, "\n");
  return absl::StrCat(screen.Indented(heading, 0), "\n", table.Folded(0, screen.width), "\n",
                      screen.Indented(text, 0));
}

std::string ToJson(const Report& report) {
  nlohmann::ordered_json json = {{"attack", WordsOf(report.attack).name},
                                 {"question", report.question},
                                 {"nodes", report.nodes},
                                 {"rule", RuleName(report.parameters.rule)},
                                 {"f", report.f},
                                 {"f_W", report.faulty_workers},
                                 {"f_E", report.faulty_evaluators},
                                 {"withstands", report.withstands},
                                 {"held", Held(report)},
                                 {"counts", nlohmann::ordered_json::array()}};
  for (const FaultyCount& count : report.counts) {
    nlohmann::ordered_json rounds = nlohmann::ordered_json::array();
    for (const DrillRound& round : count.rounds) rounds.push_back(ToJson(round));
    json["counts"].push_back({{"faulty", count.set.nodes.size()},
                              {"faulty_workers", count.set.workers},
                              {"faulty_evaluators", count.set.evaluators},
                              {"promised", count.set.tolerated},
                              {"stood", Stood(count)},
                              {"withheld_winners",
                               {{"honest", WithheldWinners(count, RoundEnd::kHonestWon)},
                                {"wrong", WithheldWinners(count, RoundEnd::kFaultyWon)}}},
                              {"evidence_against", count.convicted},
                              {"evidence_against_honest", count.honest_convicted},
                              {"messages_refused", count.faults},
                              {"rounds", std::move(rounds)}});
  }
  if (!report.tested_model.empty()) json["tested_model"] = report.tested_model;
  if (!report.directory.empty()) json["directory"] = report.directory;
  return DumpJson(json);
}

}  // namespace decentd::drill
