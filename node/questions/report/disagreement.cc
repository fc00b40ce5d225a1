#include "node/questions/report/disagreement.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <set>
#include <utility>

#include "node/base/text/text.h"
#include "node/proof/facts.h"
#include "node/proof/reported_confidence.h"
#include "node/proof/too_long.h"
#include "node/proof/uncompared.h"

namespace decentd {
namespace {

constexpr size_t kMaxRemarks = 3;
constexpr size_t kMaxOwnClaimBytes = 64;

// Faulty judges alone must not put words into a member's mouth.
std::string ConfirmedClaim(const RoundReport& report, size_t answer) {
  std::map<std::string, int> judges;
  for (const std::string& claim : ClaimsOfAnswer(report.proof, answer)) ++judges[claim];
  const auto most =
      std::ranges::max_element(judges, {}, [](const auto& one) { return one.second; });
  const bool confirmed =
      most != judges.end() && most->second > report.proof.roster.panel_faulty(Phase::kSheet);
  return confirmed ? most->first : "";
}

// Each judge chooses its own words. Without confirmed ones, a short answer speaks for itself.
void AddClaim(const RoundReport& report, size_t answer, HeldResult& result) {
  result.claim = ConfirmedClaim(report, answer);
  const std::string& text = report.answers[answer].answer->text;
  result.is_own_text = result.claim.empty() && text.size() <= kMaxOwnClaimBytes;
  if (result.is_own_text) result.claim = Trim(text);
}

void AddRemarks(const RoundReport& report, size_t answer, HeldResult& result) {
  const std::vector<std::string> skipping = JudgesSkipping(report.proof, answer);
  for (const ReportedJudge& judge : report.judges) {
    if (std::ranges::count(skipping, judge.name) > 0) continue;
    const SheetEntry& entry = judge.sheet->entries[answer];
    if (entry.reason.empty() || judge.name == result.members.front()) continue;
    result.remarks.push_back({judge.name, PointsUnder(report.proof.roster, entry), entry.reason});
  }
  std::ranges::stable_sort(result.remarks, {}, &HeldResult::Remark::points);
  if (result.remarks.size() > kMaxRemarks) result.remarks.resize(kMaxRemarks);
}

}  // namespace

std::vector<HeldResult> ResultsOf(const RoundReport& report) {
  if (report.proof.query.review) return {};
  if (report.proof.query.parent && report.earlier != nullptr) return ResultsOf(*report.earlier);
  std::vector<HeldResult> results;
  std::set<std::string> listed;
  for (const ReportedAnswer* best : report.ranking) {
    if (listed.contains(best->name)) continue;
    HeldResult result{.answer = best->answer, .loss = best->loss, .score = best->score};
    for (const ReportedAnswer* one : report.ranking) {
      if (std::ranges::count(best->support, one->name) > 0 && listed.insert(one->name).second) {
        result.members.push_back(one->name);
        result.answers.push_back(one->answer);
      }
    }
    const auto position = static_cast<size_t>(best - report.answers.data());
    result.position = position;
    if (best->answer->tool_calls.empty()) AddClaim(report, position, result);
    AddRemarks(report, position, result);
    results.push_back(std::move(result));
  }
  return results;
}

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
  if (results.empty()) return {};
  for (const size_t position : UncomparedAnswers(first)) {
    std::erase_if(results, [&](const HeldResult& one) { return one.position == position; });
  }
  if (results.size() < 2) results.clear();
  return results;
}

}  // namespace decentd
