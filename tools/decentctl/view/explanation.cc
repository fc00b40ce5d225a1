#include "tools/decentctl/view/explanation.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <vector>

#include "node/base/text/text.h"
#include "node/core/aggregate/score_table.h"
#include "node/core/points.h"
#include "node/core/second_pass.h"
#include "node/proof/facts.h"
#include "node/proof/objections.h"
#include "node/proof/too_long.h"
#include "node/proof/uncompared.h"
#include "node/proof/veto_words.h"
#include "node/questions/report/check_report.h"
#include "node/questions/report/disagreement.h"
#include "node/questions/report/review_report.h"
#include "node/questions/report/scoreboard.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/view/answer_text.h"
#include "tools/decentctl/view/bundle_report.h"
#include "tools/decentctl/view/findings.h"
#include "tools/decentctl/view/quoted_text.h"
#include "tools/decentctl/view/scoreboard_view.h"

namespace decentd {
namespace {

constexpr size_t kExcerptColumns = 300, kMaxBriefBytes = 300;

bool IsSolo(const RoundReport& report) {
  return report.of(Phase::kAnswer).parts.size() == 1 && report.proof.query.candidates.empty();
}

// Rules that only rank name no cause of a loss. Duels show one score also for unequal answers.
bool TiesWithWinner(const RoundReport& report, const ReportedAnswer& answer) {
  if (answer.loss != Loss::kNone) return answer.loss == Loss::kLot;
  return &answer != report.winner && report.proof.verdict.rule != Rule::kDuels &&
         answer.score == report.winner->score;
}

// `loss`: as the rule reports it for this answer. An answer of a first pass keeps it.
Loss LossWithTies(const RoundReport& report, const Answer* answer, Loss loss) {
  const auto found = std::ranges::find(report.answers, answer, &ReportedAnswer::answer);
  return found != report.answers.end() && TiesWithWinner(report, *found) ? Loss::kLot : loss;
}

bool RanksByCriteria(const RoundReport& report) {
  return report.judged() && report.proof.verdict.rule == Rule::kGeometricMedian &&
         !report.proof.query.review;
}

// In points, in the order of the roster's criteria. Their mean is the answer's score.
std::vector<double> MediansInPoints(const RoundReport& report, const ReportedAnswer& answer) {
  const aggregate::ScoreTable table(report.proof.roster, *report.proof.input);
  const auto position = static_cast<size_t>(&answer - report.answers.data());
  std::vector<double> median = MedianOfCriteria(table, position);
  for (double& micro : median) micro /= 1e6;
  return median;
}

std::string DescribeMedians(const RoundReport& report, const ReportedAnswer& answer,
                            const Screen& screen) {
  if (!RanksByCriteria(report)) return "";
  const std::vector<std::string>& names = report.proof.roster.parameters().criteria;
  std::vector<std::string> parts;
  for (const double points : MediansInPoints(report, answer)) {
    const std::string& name = names[parts.size()];
    parts.push_back(
        Concat(CriterionInWords(name), " ", FormatMicroPoints(std::llround(points * 1e6))));
  }
  return screen.Entry("   ", "Geometric median: " + Join(parts, ", "));
}

std::string WhyLost(const RoundReport& report, const Answer* answer, Loss by_rule) {
  const auto own = std::ranges::find(report.answers, answer, &ReportedAnswer::answer);
  if (own != report.answers.end() && IsMostlySkipped(report.proof, own - report.answers.begin())) {
    return "too long, so the judges did not read it";
  }
  const Loss loss = LossWithTies(report, answer, by_rule);
  if (!report.judged()) return "lost because more members gave the winning result";
  switch (loss) {
    case Loss::kOutvoted:
      return report.unread ? "lost because more members wrote one text"
                           : "lost because more members agree on another result";
    case Loss::kUnapproved:
      return "lost because too few judges approved its calls";
    case Loss::kScores:
      return "lost by the judges' scores";
    case Loss::kSupport:
      return "lost to an equally good result that more members gave";
    case Loss::kLot:
      return "lost a random tie-break against an equally good answer";
    case Loss::kInvalid:
      return "lost because its JSON has a repeated name";
    case Loss::kNone:
      break;
  }
  if (RanksByCriteria(report)) return "lost with a lower geometric median";
  return Concat("lost by the rule ", RuleName(report.proof.verdict.rule));
}

std::string WhyRanked(const RoundReport& report, const ReportedAnswer& answer) {
  if (const auto check = CheckOf(report)) {
    if (std::ranges::count(check->differing, answer.name) > 0)
      return "another result than the text";
    if (std::ranges::count(check->sharing, answer.name) > 0) return "the same result as the text";
    return "no result to compare with the text";
  }
  if (report.delivery.ending == Delivery::Ending::kWithheld && answer.equals_winner) {
    return "its calls are withheld";
  }
  if (&answer == report.winner && KeepsFirstWinner(report.proof.reply)) {
    return "the best new answer, but the first answer stays";
  }
  if (IsSolo(report)) return "the only answer";
  if (&answer == report.winner) return "the winner";
  if (answer.equals_winner) return "equal to the winner";
  return WhyLost(report, answer.answer, answer.loss);
}

bool Skips(const RoundReport& report, const ReportedJudge& judge, const ReportedAnswer& answer) {
  const auto position = static_cast<size_t>(&answer - report.answers.data());
  return std::ranges::count(JudgesSkipping(report.proof, position), judge.name) > 0;
}

std::vector<std::string> DescribeObjectors(const RoundReport& report, const MemberNames& names) {
  std::vector<std::string> judges;
  for (const auto& one : report.confidence.objections) judges.push_back(one.judge);
  if (judges.empty()) return {};
  return {Concat(names.List(judges), judges.size() == 1 ? " objects" : " object",
                 KeepsFirstWinner(report.proof.reply) ? " to the first answer" : "")};
}

// A judge that prefers another answer with the winner's result agrees with the council.
std::string DescribeDissent(const RoundReport& report, const MemberNames& names) {
  std::vector<std::string> others;
  for (const ReportedAnswer* one : report.ranking) {
    if (std::ranges::count(report.winner->support, one->name) == 0) others.push_back(one->name);
  }
  std::vector<std::string> differing = others;
  for (const size_t position : UncomparedAnswers(report.proof)) {
    std::erase(differing, report.answers[position].name);
  }
  std::vector<std::string> parts = DescribeObjectors(report, names);
  if (!others.empty() && report.proof.query.candidates.empty()) {
    if (DisputedResults(report).empty()) return parts.empty() ? "none" : Join(parts, "; ");
    if (!differing.empty()) parts.push_back(names.List(differing) + " gave another result");
  }
  if (!report.judged()) parts.emplace_back("no judge was asked");
  std::map<std::string, std::vector<std::string>> judges_by_favourite;
  for (const ReportedJudge& judge : report.judges) {
    const auto differs = [&](const std::string& one) {
      return std::ranges::count(others, one) > 0;
    };
    if (Skips(report, judge, *report.winner)) continue;
    if (!judge.dissents || !std::ranges::all_of(judge.prefers, differs)) continue;
    if (RanksOnly(*judge.sheet) && report.winner->answer->tool_calls.empty()) continue;
    judges_by_favourite[judge.prefers[0]].push_back(judge.name);
  }
  for (const auto& [author, judges] : judges_by_favourite) {
    parts.push_back(Concat(names.List(judges), judges.size() == 1 ? " prefers" : " prefer",
                           " the answer of ", names(author)));
  }
  return parts.empty() ? "none" : Join(parts, "; ");
}

// Calls are never shortened, because their end can do the harm.
std::string RankedAnswer(const RoundReport& report, const ReportedAnswer& one, const Screen& screen,
                         const std::string& explain) {
  Answer answer = *one.answer;
  const bool is_long = answer.text.size() > kMaxBriefBytes;
  const bool repeats_winner =
      &one != report.winner && TextWithCalls(answer) == TextWithCalls(*report.winner->answer);
  if (repeats_winner && (is_long || !answer.tool_calls.empty())) return "";
  if (!is_long || explain.empty() || IsSolo(report)) return QuotedAnswer(answer, screen);
  answer.text.clear();
  return Concat(screen.Faint(Concat("   Its text: ", explain, " --answer ", one.rank)), "\n",
                QuotedAnswer(answer, screen));
}

std::string DescribeSupport(const RoundReport& report, const MemberNames& names,
                            const Screen& screen) {
  const std::vector<std::string>& support = report.winner->support;
  const std::string share = Concat(support.size(), " of ", report.answers.size(), " answers have");
  const std::string members = Concat("(", names.List(support), ")");
  if (report.unread)
    return screen.Entry("Support    ", Concat(share, " the winning text ", members));
  if (report.confidence.basis == Basis::kGoodScores) return "";  // no result
  const char* bound = UncomparedAnswers(report.proof).empty() ? "" : "at least ";
  return screen.Entry("Support    ", Concat(bound, share, " the winning result ", members));
}

// The lines of the judges then have another score than the one that ranks.
bool RanksByOtherScore(const RoundReport& report) {
  return ReadsClaims(report.proof.roster) && report.proof.verdict.rule != Rule::kMembersFirst;
}

std::string DescribeScores(const RoundReport& report, const ReportedAnswer& answer,
                           const MemberNames& names, const Screen& screen) {
  std::string text;
  for (const ReportedJudge& judge : report.judges) {
    if (Skips(report, judge, answer)) {
      text += screen.Entry("   ", names(judge.name) + " did not read it, because it is too long");
      continue;
    }
    const SheetEntry& entry = judge.sheet->entries[&answer - report.answers.data()];
    const double points = PointsUnder(report.proof.roster, entry);
    text += screen.Entry(
        "   ",
        Concat(names(judge.name), " gave ", FormatMicroPoints(std::llround(points * 1e6)),
               RanksByOtherScore(report) ? " overall" : "",
               RanksOnly(*judge.sheet) ? " (only ranks)" : "", entry.declined ? " (declined)" : "",
               entry.partial ? " (read only a part)" : "", entry.reason.empty() ? "" : ": ",
               PrintableLine(entry.reason)));
  }
  return text;
}

}  // namespace

std::string ExcerptOf(Answer answer) {
  if (!answer.tool_calls.empty()) answer.text.clear();  // a long text would hide the calls
  return Shorten(PrintableLine(TextWithCalls(answer)), kExcerptColumns);
}

std::string DescribeObjection(const JudgeObjection& objection, const MemberNames& names) {
  // The text begins with the judge's name.
  return Concat(names(objection.judge), objection.text.substr(objection.judge.size()),
                objection.reason.empty() ? "" : ": ", PrintableLine(objection.reason));
}

std::string DescribeAssurance(const RoundReport& report, const Screen& screen) {
  const MemberNames names(report);
  const std::optional<Assurance>& assurance = report.delivery.assurance;
  if (!assurance) return "";
  const size_t proposers =
      std::ranges::min(assurance->calls, {}, &Assurance::Call::proposers).proposers;
  std::string text =
      Concat("Assurance  ", LevelName(assurance->level), ": proposed by ",
             FormatCount(proposers, "member"), " (agreed needs ", assurance->min_proposers,
             "), approved by ", FormatCount(assurance->approvals, "other judge"),
             " (reviewed needs ", assurance->min_approvals, ")\n");
  for (const JudgeObjection& one : ObjectionsOf(report.proof, *assurance)) {
    text += screen.Entry("Objection  ", DescribeObjection(one, names));
  }
  if (assurance->withheld == Withheld::kNo) return text;
  text += screen.Entry("Withheld   ", report.delivery.cause);
  for (const ReportedAnswer* one : report.ranking) {
    text += screen.Entry("           ",
                         Concat("proposal of ", names(one->name), ": ", ExcerptOf(*one->answer)));
  }
  return text;
}

std::string DescribeResults(const RoundReport& report, const Screen& screen) {
  if (IsCheck(report.proof.query)) return "";
  const MemberNames names(report);
  const std::vector<HeldResult> results = DisputedResults(report);
  if (results.size() < 2 || !report.proof.query.candidates.empty() || report.unread) return "";
  std::string text;
  for (const HeldResult& result : results) {
    const bool first = &result == results.data();
    const std::string held = !result.answer->tool_calls.empty() ? ExcerptOf(*result.answer)
                             : !result.claim.empty()            ? PrintableLine(result.claim)
                                                                : "";
    const std::string rank = first ? "first" : WhyLost(report, result.answer, result.loss);
    text += screen.Entry(
        first ? "Results    " : "           ",
        Concat(names.List(result.members), " (", rank, ")", held.empty() ? "" : ": ", held));
    // A short result that won needs no remark. The judges' remarks on a text name what it lacks.
    if (first && !held.empty()) continue;
    for (const HeldResult::Remark& one : result.remarks) {
      text +=
          screen.Entry("             ", Concat(names(one.judge), " gave ",
                                               FormatMicroPoints(std::llround(one.points * 1e6)),
                                               ": ", PrintableLine(one.reason)));
    }
  }
  return text;
}

std::string DescribeReasons(const RoundReport& report, const Screen& screen,
                            const Invocation& invocation, const std::string& explain) {
  const MemberNames names(report);
  if (report.proof.query.review) {
    return "\n" +
           DescribeFindings(FindingsOf(report.proof), ShownFindings::kWithReasons, names, screen);
  }
  const std::optional<Scoreboard> board = ScoreboardOf(report);
  const char* unit = RanksByOtherScore(report) ? " points in the criteria" : " points";
  std::string text;
  for (const ReportedAnswer* one : report.ranking) {
    const std::string points = one->score ? FormatMicroPoints(*one->score) + unit : "not judged";
    Append(
        text, "\n",
        screen.Entry(Concat(one->rank, ". "), Concat(names(one->name), board ? "" : ", " + points,
                                                     ": ", WhyRanked(report, *one))),
        RankedAnswer(report, *one, screen, explain),
        board ? DescribeCriteria(*board, one->name, names, screen)
              : DescribeMedians(report, *one, screen),
        DescribeScores(report, *one, names, screen));
  }
  if (!report.proof.roster.Allows(Feature::kSheetNotes)) {
    text += "\nThe judges' reasons need a roster of version 3; see '" +
            invocation.Advised("roster upgrade") + "'.\n";
  }
  if (board || IsCheck(report.proof.query) || IsSolo(report)) return text + "\n";
  return Concat(text, "\n", DescribeSupport(report, names, screen),
                screen.Entry("Dissent    ", DescribeDissent(report, names)));
}

std::string DescribeDecision(const RoundReport& report, const Screen& screen) {
  const std::optional<Scoreboard> board = ScoreboardOf(report);
  if (!board) return "";
  return Concat(DescribeScoreboard(*board, MemberNames(report), screen), "\n",
                DescribeConfidence(report, screen));
}

std::string DescribeVeto(const RoundReport& report, const Screen& screen) {
  const Delivery& delivery = report.delivery;
  if (delivery.refused && !delivery.withheld_by_default) {
    return screen.Entry("Withheld   ", "from its client, because " + delivery.cause);
  }
  const std::string veto = delivery.refused ? delivery.cause : WhyVetoed(report.proof);
  return veto.empty() ? ""
                      : screen.Entry("Withheld   ", "from programs by default, because " + veto);
}

std::string DescribeConfidence(const RoundReport& report, const Screen& screen) {
  const ReportedConfidence& confidence = report.confidence;
  const std::string withheld = DescribeVeto(report, screen);
  if (!confidence.level) return withheld;
  std::string text = Concat(ConfidenceName(*confidence.level), ". ", confidence.text);
  const size_t objections = confidence.objections.size();
  const auto can_object = [](const ReportedJudge& judge) { return !RanksOnly(*judge.sheet); };
  if (objections > 0) {
    Append(text, " ", FormatCount(objections, "objection"), ".");
  } else if (std::ranges::any_of(report.judges, can_object)) {
    text += " No objection.";
  }
  return screen.Entry("Confidence ", text) + withheld;
}

nlohmann::ordered_json CriteriaAsJson(const RoundReport& report) {
  nlohmann::ordered_json answers = nlohmann::ordered_json::array();
  if (!RanksByCriteria(report)) return answers;
  const std::vector<std::string>& names = report.proof.roster.parameters().criteria;
  for (const ReportedAnswer* one : report.ranking) {
    nlohmann::ordered_json json = {{"agent", one->name},
                                   {"ties_with_winner", TiesWithWinner(report, *one)}};
    const std::vector<double> median = MediansInPoints(report, *one);
    for (size_t i = 0; i < names.size(); ++i) {
      json["median"][names[i]] = median[i];
      for (const ReportedJudge& judge : report.judges) {
        const SheetEntry& entry = judge.sheet->entries[one - report.answers.data()];
        json["judges"][judge.name][names[i]] = entry.scores[i] / 1e3;
      }
    }
    answers.push_back(std::move(json));
  }
  return answers;
}

std::string UnjudgedAnswers(const RoundReport& report, const Screen& screen) {
  if (!report.proof.query.candidates.empty()) return "";
  const MemberNames names(report);
  std::string text;
  for (const ReportedAnswer& one : report.answers) {
    Append(text, "\n",
           screen.Striking(Concat("The answer of ", names(one.name), ", without a verdict:")), "\n",
           QuotedAnswer(*one.answer, screen));
  }
  return text;
}

}  // namespace decentd
