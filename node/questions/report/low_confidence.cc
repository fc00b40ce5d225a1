#include "node/questions/report/low_confidence.h"

#include <algorithm>
#include <vector>

#include "node/base/text/text.h"
#include "node/core/confidence.h"
#include "node/core/limits.h"
#include "node/core/second_pass.h"
#include "node/proof/facts.h"
#include "node/questions/report/disagreement.h"
#include "node/questions/report/json.h"
#include "node/questions/report/summary.h"

namespace decentd {
namespace {

constexpr size_t kMaxQuotedResults = 4, kMaxQuotedResultBytes = 100;

std::string QuotedWords(const std::string& words, size_t max_bytes = kMaxQuotedResultBytes) {
  return Dump(Json(OneLine(words, max_bytes)));
}

// Without the members' errors: agents search the message of a 422 for their provider's phrases.
std::string MissingMembers(const RoundReport& report, const MemberLabel& label) {
  std::vector<std::string> names;
  for (const Cause& cause : report.of(Phase::kAnswer).causes) {
    for (const NodeIndex one : cause.members)
      names.push_back(label(report.proof.roster.node(one).name));
  }
  const ReportedConfidence& confidence = report.confidence;
  if (!names.empty()) {
    return Concat(" Only ", report.of(Phase::kAnswer).received, " of ", confidence.asked,
                  " have answered, without ", Join(names, ", "), ".");
  }
  if (confidence.judged == confidence.judges) return "";
  return Concat(" Only ", confidence.judged, " of ", confidence.judges, " judges have scored it.");
}

// The objections with a reason. Judges can also like an outnumbered answer, and the most critical
// one then speaks for them.
std::vector<JudgeRemark> ReasonsToQuote(const RoundReport& report) {
  std::vector<JudgeRemark> remarks = report.confidence.objections;
  const bool is_liked = remarks.empty() && VetoOf(report.proof) == Veto::kOutnumbered;
  if (is_liked) remarks = ScoresOfAnswer(report.proof, WinnerIn(*report.proof.aggregate));
  std::erase_if(remarks, [](const JudgeRemark& one) { return one.reason.empty(); });
  if (!is_liked || remarks.empty()) return remarks;
  return {std::ranges::min(remarks, {}, &JudgeRemark::points)};
}

}  // namespace

RoundId RoundOfRefusal(const RoundReport& report) {
  const bool was_kept = report.later != nullptr && KeepsFirstWinner(report.later->reply);
  return was_kept && VetoOf(report.proof) == Veto::kNone ? report.later->round : report.proof.round;
}

std::string LowConfidenceError(const RoundReport& report, const std::string& advice,
                               const MemberLabel& label) {
  std::string error = Concat(report.delivery.Error(), MissingMembers(report, label), advice);
  if (!report.confidence.fields.empty())
    Append(error, " ", DifferingFieldsInWords(report.confidence.fields));
  for (const auto& [judge, points, reason] : ReasonsToQuote(report)) {
    Append(error, " ", label(judge), " writes: ", QuotedWords(reason, limits::kMaxReasonBytes));
  }
  if (const auto& change = report.confidence.after_merge) {
    return Concat(error, " It is ", QuotedWords(change->result), ".");
  }
  std::vector<HeldResult> results = ResultsOf(report);
  if (results.size() < 2 || report.unread) return error;
  std::vector<std::string> quoted;
  for (HeldResult& result : results) {
    const std::string& words = result.claim.empty() ? result.answer->text : result.claim;
    // A long text without a claim has no result to name.
    if (words.empty() || words.size() > limits::kMaxClaimBytes) continue;
    for (std::string& member : result.members) member = label(member);
    quoted.push_back(Concat(QuotedWords(words), " (", Join(result.members, ", "), ")"));
    if (quoted.size() == kMaxQuotedResults) break;
  }
  return quoted.empty() ? error : Concat(error, " The members say ", Join(quoted, ", "), ".");
}

}  // namespace decentd
