#include "tools/decentctl/view/explanation.h"

#include <algorithm>
#include <cmath>
#include <vector>

#include "node/proof/facts.h"
#include "node/proof/objections.h"
#include "node/report/disagreement.h"
#include "node/text/text.h"
#include "tools/decentctl/view/bundle_report.h"
#include "tools/decentctl/view/terminal_text.h"

namespace decentd {
namespace {

constexpr size_t kExcerptColumns = 300;

std::string ExcerptOf(Answer answer) {
  if (!answer.tool_calls.empty()) answer.text.clear();  // a long text would hide the calls
  return Shorten(PrintableLine(TextWithCalls(answer)), kExcerptColumns);
}

std::string WhyLost(const RoundReport& report, Loss loss) {
  if (!report.judged()) return "lost because more members gave the winning result";
  switch (loss) {
    case Loss::kOutvoted:
      return "lost because more members agree on another result";
    case Loss::kUnapproved:
      return "lost because too few judges approved its calls";
    case Loss::kScores:
      return "lost by the judges' scores";
    case Loss::kSupport:
      return "lost to an equally good result that more members gave";
    case Loss::kLot:
      return "lost to an equally good answer by lot";
    case Loss::kInvalid:
      return "lost because its JSON has a repeated name";
    case Loss::kNone:
      break;
  }
  return Concat("lost by the rule ", RuleName(report.proof.verdict.rule));
}

std::string WhyRanked(const RoundReport& report, const ReportedAnswer& answer) {
  if (report.delivery.ending == Delivery::Ending::kWithheld && answer.equals_winner) {
    return "its calls are withheld";
  }
  if (&answer == report.winner) return "the winner";
  return answer.equals_winner ? "equal to the winner" : WhyLost(report, answer.loss);
}

std::string DescribeDissent(const RoundReport& report) {
  if (!report.judged()) return "no judge was asked";
  std::vector<std::string> dissenters;
  for (const ReportedJudge& judge : report.judges) {
    if (judge.dissents) dissenters.push_back(Concat(judge.name, " prefers ", judge.prefers[0]));
  }
  return dissenters.empty() ? "none" : Join(dissenters, "; ");
}

}  // namespace

std::string DescribeAssurance(const RoundReport& report) {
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
    Append(text, "Objection  ", one.text, one.reason.empty() ? "" : ": ", PrintableLine(one.reason),
           "\n");
  }
  if (assurance->withheld == Withheld::kNo) return text;
  Append(text, "Withheld   ", report.delivery.cause, "\n");
  for (const ReportedAnswer* one : report.ranking) {
    Append(text, "           proposal of ", one->name, ": ", ExcerptOf(*one->answer), "\n");
  }
  return text;
}

std::string DescribeResults(const RoundReport& report) {
  const std::vector<HeldResult> results = ResultsOf(report);
  if (results.size() < 2 || !report.proof.query.candidates.empty()) return "";
  std::string text;
  for (const HeldResult& result : results) {
    const bool first = &result == results.data();
    const std::string held = !result.answer->tool_calls.empty() ? ExcerptOf(*result.answer)
                             : !result.claim.empty()            ? PrintableLine(result.claim)
                                                                : "";
    Append(text, first ? "Results    " : "           ", Join(result.members, ", "),
           first ? " (first)" : Concat(" (", WhyLost(report, result.loss), ")"),
           held.empty() ? "" : ": ", held, "\n");
    // A short result that won needs no remark. The judges' remarks on a text name what it lacks.
    if (first && !held.empty()) continue;
    for (const HeldResult::Remark& one : result.remarks) {
      Append(text, "             ", one.judge, " gave ",
             FormatMicroPoints(std::llround(one.points * 1e6)), ": ", PrintableLine(one.reason),
             "\n");
    }
  }
  return text;
}

std::string DescribeReasons(const RoundReport& report) {
  const std::vector<std::string>& support = report.winner->support;
  std::string text = Concat("Support    ", support.size(), " of ", report.answers.size(),
                            " answers have the winning result (", Join(support, ", "), ")\n",
                            "Dissent    ", DescribeDissent(report), "\n");
  for (const ReportedAnswer* one : report.ranking) {
    Append(text, "\n", one->rank, ". ", one->name, ", ",
           one->score ? FormatMicroPoints(*one->score) + " points" : "not judged", ": ",
           WhyRanked(report, *one), "\n   > ", ExcerptOf(*one->answer), "\n");
    for (const ReportedJudge& judge : report.judges) {
      const SheetEntry& entry = judge.sheet->entries[one - report.answers.data()];
      Append(text, "   ", judge.name, " gave ",
             FormatMicroPoints(std::llround(PointsUnder(report.proof.verdict.rule, entry) * 1e6)),
             entry.declined ? " (declined)" : "", entry.partial ? " (read only a part)" : "",
             entry.reason.empty() ? "" : ": ", PrintableLine(entry.reason), "\n");
    }
  }
  if (!report.proof.roster.Allows(Feature::kSheetNotes)) {
    text += "\nThe judges' reasons need a roster of version 3; see 'decentctl roster upgrade'.\n";
  }
  return text;
}

}  // namespace decentd
