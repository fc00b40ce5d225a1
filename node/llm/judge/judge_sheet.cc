#include "node/llm/judge/judge_sheet.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "node/base/text/text.h"
#include "node/base/text/unicode.h"
#include "node/core/limits.h"
#include "node/core/long_answers.h"
#include "node/core/points.h"
#include "node/llm/answering.h"
#include "node/llm/judge/claim.h"
#include "node/llm/judge/judge_texts.h"
#include "node/llm/output/tool_reply.h"

namespace decentd::llm {
namespace {

constexpr size_t kShortAnswerBytes = 1'000;  // fits into the context of every model
constexpr size_t kSelfClaimLength = 64;      // such an answer can be its own CLAIM
constexpr size_t kReadEndBytes = 2'048;      // at each end of an answer that is too long
constexpr std::string_view kLeftOutMiddle =
    "\n[... The middle of this long answer is left out. That is no fault of the answer. ...]\n";

std::vector<SizedAnswer> SizesOf(const std::vector<CandidateAnswer>& answers) {
  std::vector<SizedAnswer> sizes;
  for (const auto& one : answers) sizes.emplace_back(one.author, one.text, one.tool_calls);
  return sizes;
}

SheetEntry ScoredEntry(NodeIndex author, const ScoreRow& row, size_t criteria) {
  SheetEntry entry{author, row.scores, false};
  if (entry.scores.size() > criteria) entry.overall = entry.scores.back();
  entry.scores.resize(criteria);
  return entry;
}

}  // namespace

std::string SignedReason(std::string_view reason) {
  constexpr std::string_view kEllipsis = "…";
  std::string line = OneLine(reason, std::string::npos);
  if (line.size() <= limits::kMaxReasonBytes) return line;
  return Concat(Utf8Prefix(line, limits::kMaxReasonBytes - kEllipsis.size()), kEllipsis);
}

JudgeSheet::JudgeSheet(JudgeRequest& request)
    : criteria_(request.criteria.size()), max_faulty_(request.max_faulty_answers) {
  const std::vector<CandidateAnswer> all = std::exchange(request.answers, {});
  const std::vector<bool> too_long = TooLongAnswers(SizesOf(all), max_faulty_);
  std::multimap<size_t, std::pair<size_t, CandidateAnswer>> by_length;
  for (size_t i = 0; i < all.size(); ++i) {
    lines_.push_back({.author = all[i].author, .too_long = too_long[i]});
    // The rule compares calls without a claim, so the ends of long ones have no use.
    if (too_long[i] && !all[i].tool_calls.empty()) continue;
    if (!CallProblem(request.conversation->offer, all[i].tool_calls).empty()) continue;
    CandidateAnswer shown = all[i];
    if (too_long[i]) shown.text = BothEnds(Trim(shown.text), kReadEndBytes, kLeftOutMiddle);
    const size_t bytes = AnswerBytes(shown.text, shown.tool_calls);
    by_length.emplace(bytes, std::pair(i, std::move(shown)));
  }
  std::map<Digest, size_t> positions;
  for (auto& [bytes, line] : by_length) {
    auto& [i, shown] = line;
    const auto [position, is_new] =
        positions.emplace(JudgedDigest(all[i].text, all[i].tool_calls), distinct_.size());
    if (is_new) {
      distinct_.push_back({bytes, 0, shown.tool_calls.empty() ? shown.text : ""});
      request.answers.push_back(std::move(shown));
    }
    ++distinct_[position->second].authors;
    lines_[i].judged_as = position->second;
  }
  if (const auto own = std::exchange(request.own, std::nullopt)) {
    const auto position = positions.find(JudgedDigest(own->text, own->tool_calls));
    if (position != positions.end()) own_ = position->second;
  }
}

std::optional<Abstain> JudgeSheet::Abstention(const Findings& findings) const {
  std::optional<size_t> longest_read;
  for (size_t i = 0; i < distinct_.size(); ++i) {
    if (!findings.answers[i].failure) longest_read = distinct_[i].bytes;
  }
  if (!longest_read) return findings.answers[0].failure;
  size_t unread = 0;
  Abstain cause;
  for (size_t i = 0; i < distinct_.size(); ++i) {
    const Finding& finding = findings.answers[i];
    if (!finding.failure || finding.filtered) continue;
    const AbstainReason reason = finding.failure->reason;
    const bool is_short = distinct_[i].bytes <= kShortAnswerBytes;
    const bool answer_is_cause =
        DependsOnContent(reason) || (!is_short && distinct_[i].bytes > *longest_read);
    if (!answer_is_cause || reason == AbstainReason::kCancelled ||
        reason == AbstainReason::kShuttingDown || reason == AbstainReason::kOverBudget) {
      return finding.failure;
    }
    // A client's short candidate that confuses the judge must not end the judgement of the others.
    if (is_short && max_faulty_ == 0) continue;
    unread += distinct_[i].authors;
    cause = *finding.failure;
  }
  if (unread <= max_faulty_) return std::nullopt;
  cause.detail = Concat("the judge could not read ", unread, " of ", lines_.size(),
                        " answers, so it cannot compare them: ", cause.detail);
  return cause;
}

std::vector<std::optional<std::string>> JudgeSheet::StatedClaims(const Findings& findings) const {
  std::vector<JudgedText> sheet(distinct_.size());
  for (size_t i = 0; i < sheet.size(); ++i) {
    sheet[i].answer = distinct_[i].text;
    if (findings.answers[i].failure) continue;
    const ScoreRow& row = findings.answers[i].row;
    sheet[i].reason = row.reason;
    if (row.has_claim) sheet[i].claim = row.result;
    sheet[i].points = Points(ScoredEntry({}, row, criteria_), Reading::kOverall);
  }
  return ComparableClaims(sheet);
}

// A short text can stand for its result. If the judge sees no result, as in greetings, different
// texts are no disagreement, but equal ones still support each other. Two pairs of greetings would
// be a disagreement again, so only the single most frequent text counts then.
std::vector<std::string> JudgeSheet::SignedClaims(
    std::span<const std::optional<std::string>> stated) const {
  std::vector<std::string> claims;
  std::map<std::string, size_t> authors;
  for (const Distinct& one : distinct_) {
    claims.push_back(LengthInAnyScript(one.text) <= kSelfClaimLength ? PlainResult(one.text) : "");
    if (!claims.back().empty()) authors[claims.back()] += one.authors;
  }
  const bool sees_no_result =
      std::ranges::all_of(stated, [](const auto& one) { return one == ""; });
  const auto is_shared = [&](const std::string& text) {
    const auto own = authors.find(text);
    if (own == authors.end() || own->second < 2) return false;
    const auto as_frequent = [&](const auto& other) { return other.second >= own->second; };
    return !sees_no_result || std::ranges::count_if(authors, as_frequent) == 1;
  };
  for (size_t i = 0; i < claims.size(); ++i) {
    if (stated[i] && !(stated[i]->empty() && is_shared(claims[i]))) claims[i] = *stated[i];
  }
  return claims;
}

JudgeResult JudgeSheet::Fill(const Findings& findings) const {
  if (auto abstain = Abstention(findings)) {
    abstain->usage = Discarded(findings.usage.value_or(Usage{}));
    return Bounded(*std::move(abstain));
  }
  const std::vector<std::optional<std::string>> stated = StatedClaims(findings);
  const std::vector<std::string> claims = SignedClaims(stated);
  // A judge without an answer marks each result that it has stated. Readers could not otherwise
  // tell it from a greeting that is its own claim.
  const auto is_marked = [&](size_t i) {
    return !stated[i].value_or("").empty() && (!own_ || stated[i] == stated[*own_]);
  };
  Judgement judgement{{}, findings.scorer, findings.usage.value_or(Usage{}), findings.divided};
  for (const Line& line : lines_) {
    SheetEntry entry{line.author, std::vector<uint32_t>(criteria_), true};
    if (!line.judged_as) {
      entry.reason = "The request does not allow the tool calls of this answer.";
    } else if (const Finding& finding = findings.answers[*line.judged_as]; finding.failure) {
      entry.partial = true;
      entry.reason = finding.filtered ? "The judge's model server refuses this answer."
                                      : "The judge's model could not read all of this answer.";
    } else {
      entry = ScoredEntry(line.author, finding.row, criteria_);
      entry.reason = SignedReason(finding.row.reason);
    }
    if (line.too_long) {
      entry = {line.author, std::vector<uint32_t>(criteria_), /*declined=*/true,
               Concat(kTooLongReason, ", so this judge did not read it."), /*partial=*/true};
    }
    // Without its claim, a long honest answer could not help a short one against a lie.
    if (line.judged_as && !findings.answers[*line.judged_as].failure) {
      entry.claim = claims[*line.judged_as];
      entry.same_result = is_marked(*line.judged_as);
    }
    judgement.entries.push_back(std::move(entry));
  }
  return judgement;
}

}  // namespace decentd::llm
