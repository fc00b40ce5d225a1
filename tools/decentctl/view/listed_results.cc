#include "tools/decentctl/view/listed_results.h"

#include <algorithm>
#include <cmath>
#include <vector>

#include "node/base/text/text.h"
#include "node/proof/objections.h"
#include "node/questions/report/disagreement.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/view/explanation.h"
#include "tools/decentctl/view/member_names.h"
#include "tools/decentctl/view/quoted_text.h"
#include "tools/decentctl/view/summary_view.h"

namespace decentd {
namespace {

constexpr size_t kScoredColumns = 56;

std::string LowestRemark(const HeldResult& result, const MemberNames& names, const Screen& screen) {
  if (result.remarks.empty()) return "";
  const auto& [judge, points, reason] = result.remarks.front();
  return screen.Indented(PrintableLine(RemarkWords({judge, points, reason}, names)), 4);
}

std::string ProposedCalls(const RoundReport& report, const Screen& screen) {
  const MemberNames names(report);
  const std::vector<HeldResult> results = ResultsOf(report);
  std::string text;
  for (const HeldResult& result : results) {
    Answer calls = *result.answer;
    if (!calls.tool_calls.empty()) calls.text.clear();
    text += screen.Indented(Concat("Proposed by ", names.List(result.members), ":"), 0);
    text +=
        calls.tool_calls.empty() ? screen.Indented(ExcerptOf(calls)) : QuotedAnswer(calls, screen);
  }
  const auto objections = ObjectionsOf(report.proof, *report.delivery.assurance);
  for (const JudgeObjection& one : objections) {
    text += WholeEntry({SummaryEntry::Kind::kObjection, DescribeObjection(one, names)}, screen);
  }
  if (!objections.empty()) return text;
  return text + WholeEntry({SummaryEntry::Kind::kObjection, report.delivery.cause}, screen) +
         LowestRemark(results.front(), names, screen);
}

std::string ScoresOfGivenAnswers(const RoundReport& report, const Screen& screen) {
  const MemberNames names(report);
  const std::vector<HeldResult> results = ResultsOf(report);
  std::string text;
  for (const ReportedAnswer* one : report.ranking) {
    const std::string start = Shorten(PrintableLine(one->answer->text), kScoredColumns);
    const double points = std::floor(one->points().value_or(0));
    text += WholeEntry(
        {SummaryEntry::Kind::kRemark, Concat(one->name, ", ", points, "/20: ", start)}, screen);
    const auto result = std::ranges::find(results, one->answer, &HeldResult::answer);
    if (result != results.end()) text += LowestRemark(*result, names, screen);
  }
  return text;
}

}  // namespace

std::string ListedResults(const RoundReport& report, const Screen& screen) {
  if (report.delivery.ending == Delivery::Ending::kWithheld) return ProposedCalls(report, screen);
  return report.proof.query.candidates.empty() ? "" : ScoresOfGivenAnswers(report, screen);
}

}  // namespace decentd
