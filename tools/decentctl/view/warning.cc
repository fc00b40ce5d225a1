#include "tools/decentctl/view/warning.h"

#include <algorithm>
#include <cmath>

#include "node/core/second_pass.h"
#include "node/proof/facts.h"
#include "node/report/json.h"
#include "node/text/text.h"
#include "tools/decentctl/view/explanation.h"
#include "tools/decentctl/view/terminal_text.h"

namespace decentd {
namespace {

constexpr size_t kPositionColumns = 120, kResultColumns = 32;
constexpr size_t kMaxWarningResults = 6;

std::vector<std::string> DetailsOfWarning(const RoundReport& report) {
  const ReportedConfidence& confidence = report.confidence;
  const MemberNames names(report);
  if (const auto& change = confidence.after_merge) {
    return {Concat("After reading each other, ", change->members.size(), " of ", confidence.asked,
                   " say ", PrintableLine(change->result))};
  }
  std::vector<std::string> lines;
  if (confidence.basis != Basis::kDisagreement) return lines;
  // A merged answer has the level of the second pass, so the results of this pass explain it.
  const bool merged = report.proof.query.parent && !KeepsFirstWinner(report.proof.reply);
  const std::vector<HeldResult> results =
      merged ? DisputedResults(RoundReport(report.proof)) : DisputedResults(report);
  for (const HeldResult& result : results) {
    if (lines.size() == kMaxWarningResults) {
      lines.push_back(Concat("- and ", results.size() - lines.size(), " more"));
      break;
    }
    lines.push_back(DescribePosition(result, names));
  }
  return lines;
}

}  // namespace

std::vector<HeldResult> DisputedResults(const RoundReport& report) {
  const bool second = report.proof.query.parent && report.earlier != nullptr;
  const CheckedBundle& first = second ? *report.earlier : report.proof;
  const Basis basis = ConfidenceOf(first).basis;
  if (basis == Basis::kGoodScores || basis == Basis::kWeakScores || basis == Basis::kJudgement) {
    return {};
  }
  std::vector<HeldResult> results = ResultsOf(report);
  for (size_t i = 0;
       basis != Basis::kDisagreement && !results.empty() && i < first.input->answers.size(); ++i) {
    const Answer& answer = AnswerAt(first, i);
    if (&answer == results.front().answer || StatesResult(first.roster, *first.input, i, answer)) {
      continue;
    }
    std::erase_if(results, [&](const HeldResult& one) { return one.answer == &answer; });
  }
  if (results.size() < 2) results.clear();
  return results;
}

std::string PositionOf(const HeldResult& result) {
  if (!result.answer->tool_calls.empty()) return ExcerptOf(*result.answer);
  const std::string text = PrintableLine(result.claim.empty() ? result.answer->text : result.claim);
  return result.claim.empty() && DisplayWidth(text) > kPositionColumns ? "" : text;
}

std::string DescribePosition(const HeldResult& result, const MemberNames& names) {
  std::string position = PositionOf(result);
  if (position.empty())
    position = Shorten(PrintableLine(result.answer->text), kPositionColumns / 2);
  return Concat("- ", names.List(result.members), ": ", position);
}

std::vector<std::string> ObjectionLines(const RoundReport& report, const MemberNames& names) {
  std::vector<std::string> lines;
  lines.reserve(report.confidence.objections.size());
  for (const auto& [judge, points, reason] : report.confidence.objections) {
    lines.push_back(Concat(names(judge), " gave it ", std::floor(points), " of 20",
                           reason.empty() ? "" : ": ", PrintableLine(reason)));
  }
  return lines;
}

std::vector<std::string> WarningLines(const RoundReport& report) {
  const ReportedConfidence& confidence = report.confidence;
  const std::vector<std::string> objections = ObjectionLines(report, MemberNames(report));
  if ((!confidence.warns() && objections.empty()) ||
      report.delivery.ending == Delivery::Ending::kWithheld) {
    return {};
  }
  std::vector<std::string> lines = DetailsOfWarning(report);
  lines.insert(lines.begin(),
               confidence.after_merge ? "Unsure: the members have changed their result."
               : confidence.warns()
                   ? confidence.text
                   : Concat("Objection of ", FormatCount(objections.size(), "judge"), ":"));
  lines.insert(lines.end(), objections.begin(), objections.end());
  return lines;
}

std::string WarningAbove(const RoundReport& report, const Screen& screen) {
  const std::vector<std::string> lines = WarningLines(report);
  if (!screen.terminal || lines.empty()) return "";
  if (report.confidence.basis == Basis::kUnchecked && lines.size() == 1) {
    return screen.Faint(std::string(Trim(screen.Indented(lines.front(), 0)))) + "\n\n";
  }
  std::string rows;
  for (const std::string& line : lines) rows += screen.Indented(line);
  const size_t heading = screen.Indented(lines.front()).size();
  // The first column separates the warning from the answer, also without colours.
  for (size_t at = 0; at < rows.size(); at = rows.find('\n', at) + 1) rows[at] = '!';
  return Concat(screen.Striking(rows.substr(0, heading - 1)), rows.substr(heading - 1), "\n");
}

std::string LevelInWords(const RoundReport& report) {
  const ReportedConfidence& confidence = report.confidence;
  if (!confidence.level) return "";
  if (confidence.basis == Basis::kJudgesReject) return "rejected by the judges";
  const std::string level = Concat(ConfidenceName(*confidence.level), " confidence");
  const std::string count = Concat(level, ": ", confidence.agreeing, " of ", confidence.asked);
  // The members have not confirmed the rest of the text.
  const std::string result = Shorten(PrintableLine(confidence.result), kResultColumns);
  const std::string agree =
      Concat(count, " agree on ", result.empty() ? "the result" : Dump(Json(result)));
  switch (confidence.basis) {
    case Basis::kAgreement:
    case Basis::kObjection:
    case Basis::kPlurality:
    case Basis::kDisagreement:
      return confidence.agreeing == 1 ? count + " agrees" : agree;
    case Basis::kFewModels:
      return agree + ", but few models";
    case Basis::kUnchecked:
      return level + ": not checked";
    case Basis::kGoodScores:
      return Concat("not cross-checked: the judges' favourite of ", report.ranking.size());
    default:
      return level;
  }
}

}  // namespace decentd
