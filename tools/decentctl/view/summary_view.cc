#include "tools/decentctl/view/summary_view.h"

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <functional>
#include <optional>
#include <span>

#include "node/base/text/text.h"
#include "node/core/aggregate/support.h"
#include "node/proof/facts.h"
#include "node/questions/report/check_report.h"
#include "node/questions/report/scoreboard.h"
#include "tools/decentctl/base/terminal_text.h"

namespace decentd {
namespace {

constexpr size_t kMaxNamedFindings = 3;

// The findings about an answer and about a checked text, in one form.
struct JudgesFindings {
  std::string note{};                     // the limits of a check's outcome
  std::vector<JudgeRemark> objections{};  // those with a reason first, and then the lowest
  size_t accepting = 0;                   // the judges without an objection
  std::vector<JudgeRemark> remarks{};     // of these judges
  std::vector<OtherResult> results{};
};

JudgesFindings FindingsOfJudges(const RoundReport& report) {
  JudgesFindings found;
  if (const std::optional<CheckReport> check = CheckOf(report)) {
    found.note = check->detail;
    for (const auto& one : check->opinions) {
      (one.objects ? found.objections : found.remarks).push_back(one);
    }
    std::ranges::stable_partition(found.objections,
                                  [](const JudgeRemark& one) { return !one.reason.empty(); });
    found.accepting = found.remarks.size();
    found.results.assign(check->other_results.begin(), check->other_results.end());
  } else if (const std::optional<AnswerSummary> summary = SummaryOfAnswer(report)) {
    found.objections = report.confidence.objections;
    if (const auto board = ScoreboardOf(report)) found.accepting = board->other_judges.size();
    if (summary->remark) found.remarks = {*summary->remark};
    if (found.objections.empty() && found.remarks.empty() && VetoOf(report.proof) != Veto::kNone) {
      found.remarks = ScoresOfAnswer(report.proof, WinnerIn(*report.proof.aggregate));
      std::ranges::stable_sort(found.remarks, {}, &JudgeRemark::points);
    }
    found.results = summary->other_results;
  }
  return found;
}

bool IsRejectedResult(const OtherResult& other) { return other.standing == "rejected"; }

// One judge's words follow its name, so that no cut can separate them from it.
std::string OtherResultWords(const OtherResult& other, const MemberNames& names) {
  std::string words = names(other.members.front());
  if (other.members.size() > 1) Append(words, " and ", other.members.size() - 1, " more");
  if (other.score) Append(words, ", ", *other.score / 1'000'000, "/20");
  if (IsRejectedResult(other)) words += ", rejected";
  if (other.result.empty() && other.remark) {
    return Concat(words, ", per ", names(other.remark->judge), ": ", other.remark->reason);
  }
  if (!other.noted_by.empty()) Append(words, ", per ", names(other.noted_by));
  return Concat(words, other.result.empty() ? "" : ": ", other.result);
}

// `objecting`: the judges whose objections are left out.
std::string CountOfJudges(size_t objecting, size_t accepting) {
  const char* verb = accepting == 1 ? " does not" : " do not";
  if (objecting == 0 && accepting == 0) return "";
  if (objecting == 0) return Concat(FormatCount(accepting, "other judge"), verb, " object.");
  std::string words = MoreObjectionsInWords(objecting);
  if (accepting > 0) words.insert(words.size() - 1, Concat(", and ", accepting, verb));
  return words;
}

std::string CountOfResults(std::span<const OtherResult> results) {
  if (results.empty()) return "";
  const auto rejected = static_cast<size_t>(std::ranges::count_if(results, IsRejectedResult));
  const std::string more = FormatCount(results.size(), "more result");
  if (rejected == 0) return more + ".";
  if (rejected < results.size()) return Concat(more, ", ", rejected, " of them rejected.");
  return Concat(more, rejected == 1 ? " was" : " were", " rejected.");
}

}  // namespace

std::string RemarkWords(const JudgeRemark& remark, const MemberNames& names) {
  return Concat(names(remark.judge), ", ", std::floor(remark.points), "/20",
                remark.reason.empty() ? "" : ": ", remark.reason);
}

std::vector<SummaryEntry> BriefFindings(const RoundReport& report) {
  using enum SummaryEntry::Kind;
  JudgesFindings found = FindingsOfJudges(report);
  const MemberNames names(report);
  std::vector<SummaryEntry> entries{{kNote, found.note}};
  const size_t objections =
      std::min(found.objections.size(), aggregate::MinSheets(report.proof.roster));
  for (const JudgeRemark& one : std::span(found.objections).first(objections)) {
    entries.push_back({kObjection, RemarkWords(one, names)});
  }
  if (objections == 0 && !found.remarks.empty()) {
    entries.push_back({kRemark, RemarkWords(found.remarks.front(), names)});
  }
  const auto rejected = std::ranges::stable_partition(found.results, std::not_fn(IsRejectedResult));
  const size_t room = kMaxNamedFindings - std::min(kMaxNamedFindings - 1, entries.size() - 1);
  const size_t worth_naming = std::min(room, found.results.size() - rejected.size());
  // A rejected result takes no row from several objections.
  const size_t named =
      std::min(std::max<size_t>(worth_naming, objections < 2 ? 1 : 0), found.results.size());
  for (const OtherResult& one : std::span(found.results).first(named)) {
    entries.push_back({kOtherResult, OtherResultWords(one, names)});
  }
  const std::string judges =
      objections == 0 ? "" : CountOfJudges(found.objections.size() - objections, found.accepting);
  entries.push_back(
      {kNote, Concat(judges, " ", CountOfResults(std::span(found.results).subspan(named)))});
  return entries;
}

std::string RemarksBelow(const RoundReport& report, const Screen& screen) {
  using enum SummaryEntry::Kind;
  const JudgesFindings found = FindingsOfJudges(report);
  const MemberNames names(report);
  std::string text = WholeEntry({kNote, found.note}, screen);
  for (const JudgeRemark& one : found.objections) {
    text += WholeEntry({kObjection, RemarkWords(one, names)}, screen);
  }
  for (const JudgeRemark& one : found.remarks) {
    text += WholeEntry({kRemark, RemarkWords(one, names)}, screen);
  }
  for (const OtherResult& one : found.results) {
    text += WholeEntry({kOtherResult, OtherResultWords(one, names)}, screen);
  }
  return text;
}

std::string WarningAbove(const RoundReport& report, const Screen& screen) {
  const std::optional<AnswerSummary> summary = SummaryOfAnswer(report);
  if (!summary || summary->warning.empty()) return "";
  // Small models get this line with each answer.
  if (report.confidence.basis == Basis::kUnchecked) {
    return screen.Faint(std::string(Trim(screen.Indented(summary->warning, 0)))) + "\n\n";
  }
  return screen.Striking(std::string(Trim(screen.Entry("! ", summary->warning)))) + "\n\n";
}

}  // namespace decentd
