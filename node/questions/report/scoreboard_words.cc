#include "node/questions/report/scoreboard_words.h"

#include <algorithm>
#include <array>
#include <utility>

#include "node/base/text/text.h"

namespace decentd {
namespace board_words {
namespace {

using enum Scoreboard::Step::Kind;

constexpr size_t kMaxNamedJudges = 3;

std::string CauseOf(const Scoreboard& board, const Scoreboard::Step& step,
                    const std::string& rival) {
  const std::string share = Concat(step.count, " of ", step.of);
  const bool names_criteria = board.rule == Rule::kGeometricMedian && board.criteria.size() > 1;
  switch (step.kind) {
    case kScore:
      return Concat("it has the best ", board.column,
                    names_criteria ? Concat(" of the ", board.criteria.size(), " criteria") : "",
                    step.count > 0 ? " among the valid answers" : "");
    case kMembers:
      return share + " members give this result";
    case kNoCall:
      return share + " members call no tool";
    case kOutvoted:
      return Concat("the answer of ", rival, " is outvoted");
    case kInvalid:
      return Concat("the JSON of ", rival, " has a repeated name");
    case kUnapproved:
      return "too few judges approve the calls of " + rival;
    case kDuel:
      return Concat(share, step.of == 1 ? " judge" : " judges",
                    step.count == 1 ? " prefers" : " prefer", " it to ", rival,
                    2 * step.count > step.of ? "" : ", and the median difference is in its favour");
    case kMostDuels:
      return "it wins the most duels between two answers, with draws decided at random";
    case kWorstDuel:
      return "its worst duel is better than that of " + rival;
    case kUnread:
      return Concat("the answer of ", rival, " is too long");
    case kSupport:
      return "a tie-break by the number of members puts it ahead of " + rival;
    default:
      return "a random tie-break puts it ahead of " + rival;
  }
}

std::string SentenceOf(const Scoreboard& board, const MemberLabel& label) {
  const std::string start = label(board.rows.front().name) + " wins, because ";
  if (board.steps.empty()) return start + "it gave the only answer.";
  const auto cause = [&](const Scoreboard::Step& step) {
    return CauseOf(board, step, label(step.rival)) + ".";
  };
  std::string text = start + cause(board.steps.front());
  if (board.steps.size() > 1)
    Append(text, " Among the answers with this result, ", cause(board.steps[1]));
  return text;
}

const char* WhyScoresMislead(Rule rule, Scoreboard::Step::Kind kind) {
  switch (kind) {
    case kScore:
      return rule == Rule::kGeometricMedian ? "the rule takes the geometric median of the single "
                                              "criteria, and not of these means"
                                            : "the rule does not rank by this median";
    case kOutvoted:
      return "the rule first counts the members behind each result";
    case kInvalid:
      return "its JSON has a repeated name";
    case kUnapproved:
      return "too few judges approve its calls";
    case kSupport:
    case kLot:
      return "the rule counts this as a tie";
    default:
      return "duels decide, in which each judge compares two answers";
  }
}

std::string NoteOf(Rule rule, const Scoreboard::Step& doubt, const std::string& rival) {
  if (doubt.kind == kUnread) {
    return Concat(doubt.count == doubt.of ? "The" : Concat(doubt.count, " of ", doubt.of),
                  " judges did not read the answer of ", rival,
                  ", so its place shows no preference.");
  }
  const std::string more = Concat("More members give the result of ", rival, ", but ");
  if (doubt.kind == kNumber) return more + "their number does not decide this round.";
  if (doubt.kind == kFault) {
    return Concat(more, doubt.count, doubt.count == 1 ? " judge finds" : " judges find",
                  " a clear fault in it.");
  }
  return Concat("The scores of ", rival, " have a higher median, but ",
                WhyScoresMislead(rule, doubt.kind), ".");
}

std::vector<ScoreboardWords::Legend> LegendOf(const Scoreboard& board, const MemberLabel& label) {
  std::vector<ScoreboardWords::Legend> legend;
  const auto judges_with = [&](const auto& has) {
    std::vector<std::string> names;
    for (size_t i = 0; i < board.judges.size(); ++i) {
      const auto holds = [&](const Scoreboard::Row& row) {
        return has(board.judges[i], row.cells[i].value_or(Scoreboard::Cell()));
      };
      if (std::ranges::any_of(board.rows, holds)) names.push_back(label(board.judges[i].name));
    }
    return Join(names, ", ");
  };
  const auto add = [&](const char* mark, const char* text, const auto& has) {
    const std::string names = judges_with(has);
    if (!names.empty()) legend.push_back({mark, Concat(text, ": ", names)});
  };
  add("!", "objects to the winner", [](auto&, const auto& cell) { return cell.objects; });
  add("*", "far from the other judges", [](auto& judge, const auto&) { return judge.far; });
  add("~", "only ranks the answers, so a low score means no fault",
      [](auto& judge, const auto&) { return judge.ranks_only; });
  add("?", "declined the answer, or read only a part",
      [](auto&, const auto& cell) { return cell.unread && !cell.too_long; });
  add("-", "no scores from", [](auto& judge, const auto&) { return !judge.scored; });
  using enum Scoreboard::LeftOut;
  constexpr std::pair<Scoreboard::LeftOut, const char*> kCauses[] = {
      {kRelated, "the judge is the author of a compared answer, or is related to it"},
      {kCopy, "the scores of an equal answer stand for this one"},
      {kOtherJudge, "the rule takes the scores of one judge"}};
  for (const auto& cause : kCauses) {
    const auto has = [&](auto&, const auto& cell) { return cell.left_out == cause.first; };
    if (!judges_with(has).empty()) legend.push_back({"( )", Concat("not counted: ", cause.second)});
  }
  return legend;
}

std::string OthersOf(const Scoreboard& board, const MemberLabel& label) {
  const std::vector<JudgeRemark>& others = board.other_judges;
  if (others.empty()) return "";
  const char* unit = board.rule == Rule::kMembersFirst ? " of 20" : " of 20 overall";
  if (others.size() > kMaxNamedJudges) {
    const auto [lowest, highest] = std::ranges::minmax(others, {}, &JudgeRemark::points);
    return Concat("No objection from the other ", others.size(), " judges (",
                  lowest.points == highest.points ? "" : Concat(lowest.points, " to "),
                  highest.points, unit, ").");
  }
  std::vector<std::string> parts;
  for (const JudgeRemark& one : others)
    parts.push_back(Concat(label(one.judge), " (", one.points, unit, ")"));
  return Concat("No objection from ", Join(parts, ", "), ".");
}

template <class Item, class Convert>
Json ArrayOf(const std::vector<Item>& items, const Convert& convert) {
  Json json = Json::array();
  for (const Item& item : items) json.push_back(convert(item));
  return json;
}

Json CellJson(const std::optional<Scoreboard::Cell>& cell) {
  constexpr std::array kCauses{"", "related", "copy", "other_judge"};  // in the order of LeftOut
  if (!cell) return {};
  return {{"score", cell->score},
          {"criteria", cell->criteria},
          {"objects", cell->objects},
          {"left_out", OrNull(kCauses[static_cast<size_t>(cell->left_out)])},
          {"unread", cell->unread},
          {"too_long", cell->too_long}};
}

Json RowJson(const Scoreboard::Row& row) {
  return {{"agent", row.name},
          {"score", OrNull(row.score)},
          {"group", OrNull(row.group)},
          {"shared", OrNull(row.shared)},
          {"result", OrNull(row.result)},
          {"noted_by", OrNull(row.noted_by)},
          {"rejected", row.rejected},
          {"medians", row.medians.empty() ? Json() : Json(row.medians)},
          {"cells", ArrayOf(row.cells, CellJson)}};
}

Json StepJson(const Scoreboard::Step& step) {
  // In the order of Kind.
  constexpr std::array kKinds{"score",      "members", "no_call",    "outvoted",   "invalid",
                              "unapproved", "duel",    "most_duels", "worst_duel", "support",
                              "lot",        "fault",   "number",     "unread"};
  return {{"kind", kKinds[static_cast<size_t>(step.kind)]},
          {"rival", step.rival},
          {"same", step.same},
          {"count", step.count},
          {"of", step.of}};
}

Json JudgeJson(const Scoreboard::Judge& judge) {
  return {{"agent", judge.name},
          {"scored", judge.scored},
          {"far", judge.far},
          {"ranks_only", judge.ranks_only}};
}

Json LegendJson(const ScoreboardWords::Legend& line) {
  return {{"mark", line.mark}, {"text", line.text}};
}

Json WordsJson(const ScoreboardWords& words) {
  return {{"caption", words.caption},
          {"sentence", words.sentence},
          {"notes", words.notes},
          {"legend", ArrayOf(words.legend, LegendJson)},
          {"others", OrNull(words.others)}};
}

}  // namespace
}  // namespace board_words

ScoreboardWords ScoreboardInWords(const Scoreboard& board, const MemberLabel& label) {
  const char* cell = board.rule == Rule::kMembersFirst ? "overall score" : "mean of the criteria";
  ScoreboardWords words{.caption = Concat("Each judge's ", cell, ", from 0 to 20"),
                        .sentence = board_words::SentenceOf(board, label),
                        .legend = board_words::LegendOf(board, label),
                        .others = board_words::OthersOf(board, label)};
  for (const Scoreboard::Step& doubt : board.doubts) {
    words.notes.push_back(board_words::NoteOf(board.rule, doubt, label(doubt.rival)));
  }
  return words;
}

Json ScoreboardJson(const std::optional<Scoreboard>& board) {
  using board_words::ArrayOf, board_words::StepJson, board_words::WordsJson;
  if (!board) return {};
  const auto score = [](const JudgeRemark& one) {
    return Json{{"agent", one.judge}, {"score", one.points}};
  };
  Json json = {{"rule", RuleName(board->rule)},
               {"reads", board->rule == Rule::kMembersFirst ? "overall" : "criteria"},
               {"column", OrNull(board->column)},
               {"criteria", board->criteria},
               {"asked", board->asked},
               {"judges", ArrayOf(board->judges, board_words::JudgeJson)},
               {"rows", ArrayOf(board->rows, board_words::RowJson)},
               {"absent", board->absent},
               {"steps", ArrayOf(board->steps, StepJson)},
               {"doubts", ArrayOf(board->doubts, StepJson)},
               {"open_criteria", board->open_criteria},
               {"other_judges", ArrayOf(board->other_judges, score)}};
  const auto plain = [](const std::string& name) { return name; };
  const auto in_braces = [](const std::string& name) { return Concat("{", name, "}"); };
  json.update(WordsJson(ScoreboardInWords(*board, plain)));
  json["templates"] = WordsJson(ScoreboardInWords(*board, in_braces));
  return json;
}

}  // namespace decentd
