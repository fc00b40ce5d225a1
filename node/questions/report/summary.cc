#include "node/questions/report/summary.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

#include "node/base/text/text.h"
#include "node/base/text/unicode.h"
#include "node/core/aggregate/support.h"
#include "node/core/second_pass.h"
#include "node/proof/facts.h"
#include "node/proof/too_long.h"
#include "node/proof/uncompared.h"
#include "node/proof/veto_words.h"
#include "node/questions/asking/revision.h"
#include "node/questions/report/excerpt.h"

namespace decentd {
namespace {

constexpr size_t kLongAnswerLength = 400;
// A longer text does not stand for its own result.
constexpr size_t kBriefResultLength = 64;

std::string InQuotes(const std::string& words) { return Dump(Json(words)); }

std::string ClaimOfEnoughJudges(const CheckedBundle& proof, size_t position) {
  const Roster& roster = proof.roster;
  const bool trusts_each = roster.faulty_in_role(Phase::kSheet) == 0;
  const auto enough = static_cast<int>(aggregate::MinSheets(roster));
  return SharedClaim(proof, position, trusts_each ? DecisiveJudges(roster) : enough);
}

const char* ObjectorsInWords(const ReportedConfidence& confidence) {
  if (confidence.objections.empty()) return ", no objection";
  return confidence.objections.size() == 1 ? ", but a judge objects" : ", but judges object";
}

// Why an answer has its level, in the two wordings of a summary.
struct LevelCause {
  std::string in_headline{};
  std::string in_line = in_headline;
};

// A line counts the answers instead of the asked members, so that an absence does not read as a
// disagreement. `only`: "only ", or empty.
std::string AgreementInLine(const ReportedConfidence& confidence, int answers,
                            const std::string& result, const char* only = "") {
  if (confidence.agreeing == 1) {
    return answers == 1 ? "the only answer" : "no other answer has this result";
  }
  std::string share = answers == 2 ? "both" : Concat("all ", answers);
  if (confidence.agreeing < answers) share = Concat(only, confidence.agreeing, " of ", answers);
  return Concat(share, answers < confidence.asked ? " answers" : "", " agree on ", result);
}

// `place`: of an answer that has no result to compare, such as "best of 3".
LevelCause CauseOfEssay(const ReportedConfidence& confidence, const std::string& place) {
  const std::string words = place + ObjectorsInWords(confidence);
  return {words, confidence.objections.empty() ? words : place};
}

LevelCause CauseOfBasis(const ReportedConfidence& confidence, const std::string& claim,
                        int answers) {
  // The members have not confirmed the rest of the text.
  const std::string result = claim.empty() ? "the result" : InQuotes(claim);
  const std::string agree =
      Concat(confidence.agreeing, " of ", confidence.asked, " agree on ", result);
  const std::string in_line = AgreementInLine(confidence, answers, result);
  switch (confidence.basis) {
    case Basis::kJudgesReject:
      return {};
    case Basis::kFewApprovals:
      return {"too few judges approve it"};
    case Basis::kWeakScores:
      return {"too few judges find it good"};
    case Basis::kOverturned:
      return {"the members share another result"};
    case Basis::kUnchecked:
      return {"not checked",
              "not checked, because too few of these models are large enough to judge"};
    case Basis::kDifferingField:
      return {"the members differ in a field"};
    case Basis::kMerged:
      return {"merged answer"};
    case Basis::kFewModels:
      return {agree + ", but few models", in_line + ", but few models"};
    case Basis::kObjection:
      return {agree + ObjectorsInWords(confidence), in_line};
    case Basis::kGoodScores:
      return CauseOfEssay(confidence,
                          answers == 1 ? "the only answer" : Concat("best of ", answers));
    case Basis::kDisagreement:
      if (confidence.agreeing == 1) return {"no other model agrees", in_line};
      return {agree + ", at least as many on another", in_line};
    default:
      return {agree, in_line};
  }
}

// `won`: the round in which the answer has won.
LevelCause CauseInRound(const ReportedConfidence& confidence, const CheckedBundle& won) {
  const size_t winner = WinnerIn(*won.aggregate);
  const auto answers = static_cast<int>(won.input->answers.size());
  const Basis basis = confidence.basis;
  if (basis == Basis::kJudgesReject) return {SplitOfJudges(won)};
  if (basis == Basis::kFewApprovals && ReluctantJudges(won.roster, *won.input, winner) > 0) {
    return {"a judge prefers another answer"};
  }
  if (basis == Basis::kDisagreement && LeadsOtherResults(*won.aggregate)) {
    return {Concat("only ", confidence.agreeing, " of ", confidence.asked, " agree"),
            AgreementInLine(confidence, answers, "the result", "only ")};
  }
  if (basis == Basis::kDisagreement && !UncomparedAnswers(won).empty()) {
    return {"agreement not measured"};
  }
  if (basis == Basis::kGoodScores && won.aggregate->tie > 0) {
    return CauseOfEssay(confidence, Concat(won.aggregate->tie, " tied, chosen at random"));
  }
  const bool has_calls = !AnswerAt(won, winner).tool_calls.empty();
  return CauseOfBasis(confidence, has_calls ? "" : ClaimOfEnoughJudges(won, winner), answers);
}

std::string HeadlineOf(const ReportedConfidence& confidence, const std::string& cause) {
  if (confidence.basis == Basis::kJudgesReject) {
    return cause.empty() ? "rejected by the judges" : "rejected: " + cause;
  }
  return Concat(ConfidenceName(*confidence.level), " confidence: ", cause);
}

std::string WarningOf(const ReportedConfidence& confidence) {
  if (confidence.basis == Basis::kUnchecked) {
    return "Not checked: too few of these models are large enough to judge answers.";
  }
  return confidence.warns() ? confidence.text : "";
}

std::string DetailOf(const ReportedConfidence& confidence) {
  const auto& change = confidence.after_merge;
  if (!change) return DifferingFieldsInWords(confidence.fields);
  return Concat("After reading each other, ", change->members.size(), " of ", confidence.asked,
                " say ", InQuotes(PlainExcerpt(change->result)), ".");
}

// The median one. Judges favour their own member's answer, so its judge is left out.
std::optional<JudgeRemark> TypicalRemark(const CheckedBundle& proof, size_t position) {
  const std::string& author = proof.roster.node(proof.input->answers[position].author).name;
  std::vector<JudgeRemark> remarks = ScoresOfAnswer(proof, position);
  const std::vector<std::string> skipping = JudgesSkipping(proof, position);
  std::erase_if(remarks, [&](const auto& one) {
    return one.judge == author || one.reason.empty() || std::ranges::count(skipping, one.judge) > 0;
  });
  if (remarks.empty()) return std::nullopt;
  std::ranges::stable_sort(remarks, {}, &JudgeRemark::points);
  return remarks[(remarks.size() - 1) / 2];
}

std::string StandingOf(const CheckedBundle& proof, size_t position) {
  constexpr std::array kStandings{"", "accepted", "rejected"};  // in the order of Acceptance
  return kStandings[static_cast<size_t>(AcceptanceByReaders(proof, position))];
}

// Prefers the judge of the remark, so that the claim and the reason belong together.
void QuoteOneJudge(const CheckedBundle& proof, size_t position,
                   const std::vector<JudgeRemark>& unquoted, OtherResult& other) {
  for (const AggregateSheet& sheet : proof.input->sheets) {
    const std::string& judge = proof.roster.node(sheet.author).name;
    if (std::ranges::count(unquoted, judge, &JudgeRemark::judge) > 0) continue;
    const std::string& claim = sheet.entries[position].claim;
    const bool is_preferred = other.remark && other.remark->judge == judge;
    if (claim.empty() || (!other.result.empty() && !is_preferred)) continue;
    other.result = claim;
    other.noted_by = judge;
  }
}

void AddBriefResult(const CheckedBundle& proof, size_t position,
                    const std::vector<JudgeRemark>& unquoted, OtherResult& other) {
  const Answer& answer = AnswerAt(proof, position);
  std::string calls;
  for (const ToolCall& call : answer.tool_calls) {
    Append(calls, "calls ", call.name, " ", call.arguments, " ");
  }
  other.result = calls.empty() ? ClaimOfEnoughJudges(proof, position) : LiteralExcerpt(calls);
  if (!other.result.empty()) return;
  const bool is_brief = LengthInAnyScript(answer.text) <= kBriefResultLength;
  if (!is_brief) QuoteOneJudge(proof, position, unquoted, other);
  if (!other.result.empty() || (!is_brief && other.remark)) return;
  const bool is_prose = proof.input->answers[position].form == AggregateAnswer::Form::kText;
  other.result = is_prose ? PlainExcerpt(answer.text) : LiteralExcerpt(answer.text);
}

std::vector<OtherResult> OtherResultsOf(const CheckedBundle& proof) {
  const size_t winner = WinnerIn(*proof.aggregate);
  if (AgreeingWithWinner(*proof.aggregate).size() == proof.input->answers.size()) return {};
  std::vector<OtherResult> others;
  for (const HeldResult& held : DisputedResults(RoundReport(proof))) {
    if (held.position != winner) others.push_back(OtherResultOf(proof, held));
  }
  return others;
}

}  // namespace

OtherResult OtherResultOf(const CheckedBundle& proof, const HeldResult& held,
                          const std::vector<JudgeRemark>& unquoted) {
  OtherResult other{.members = held.members,
                    .standing = StandingOf(proof, held.position),
                    .score = held.score,
                    .remark = TypicalRemark(proof, held.position)};
  AddBriefResult(proof, held.position, unquoted, other);
  return other;
}

Json RemarkJson(const std::optional<JudgeRemark>& remark) {
  if (!remark) return {};
  return {{"agent", remark->judge}, {"score", remark->points}, {"reason", OrNull(remark->reason)}};
}

Json OtherResultJson(const OtherResult& other) {
  return {{"agents", other.members},
          {"standing", OrNull(other.standing)},
          {"score", other.score ? Json(*other.score / 1'000'000) : Json()},
          {"result", OrNull(other.result)},
          {"noted_by", OrNull(other.noted_by)},
          {"remark", RemarkJson(other.remark)}};
}

std::optional<AnswerSummary> SummaryOfAnswer(const RoundReport& report) {
  const Query& query = report.proof.query;
  if (report.winner == nullptr || query.review || IsCheck(query) || !query.candidates.empty() ||
      report.delivery.ending == Delivery::Ending::kWithheld) {
    return std::nullopt;
  }
  const ReportedConfidence& confidence = report.confidence;
  AnswerSummary summary{.warning = WarningOf(confidence),
                        .detail = DetailOf(confidence),
                        .objections = confidence.objections};
  summary.objections.resize(
      std::min(summary.objections.size(), aggregate::MinSheets(report.proof.roster)));
  summary.more_objections = confidence.objections.size() - summary.objections.size();
  // The round in which the delivered answer has won.
  const CheckedBundle* won = KeepsFirstWinner(report.proof.reply) ? report.earlier : &report.proof;
  if (confidence.level) {
    const auto answers = static_cast<int>(report.answers.size());
    const LevelCause cause =
        won == nullptr ? CauseOfBasis(confidence, "", answers) : CauseInRound(confidence, *won);
    summary.headline = HeadlineOf(confidence, cause.in_headline);
    summary.cause = cause.in_line;
  }
  if (won == nullptr) return summary;
  const size_t winner = WinnerIn(*won->aggregate);
  const Answer& answer = AnswerAt(*won, winner);
  if (summary.objections.empty() && LengthInAnyScript(answer.text) > kLongAnswerLength) {
    summary.remark = TypicalRemark(*won, winner);
  }
  summary.other_results = OtherResultsOf(*won);
  const bool was_merged = report.later != nullptr && KeepsFirstWinner(report.later->reply);
  summary.revisable = !summary.objections.empty() && !was_merged && IsWorthRevising(report.proof);
  return summary;
}

Json AnswerSummaryJson(const std::optional<AnswerSummary>& summary) {
  if (!summary) return {};
  Json objections = Json::array(), others = Json::array();
  for (const JudgeRemark& one : summary->objections) objections.push_back(RemarkJson(one));
  for (const OtherResult& one : summary->other_results) others.push_back(OtherResultJson(one));
  return {{"headline", OrNull(summary->headline)}, {"cause", OrNull(summary->cause)},
          {"warning", OrNull(summary->warning)},   {"detail", OrNull(summary->detail)},
          {"objections", std::move(objections)},   {"more_objections", summary->more_objections},
          {"remark", RemarkJson(summary->remark)}, {"other_results", std::move(others)},
          {"revisable", summary->revisable}};
}

MemberLabel LabelWithModel(const Roster& roster) {
  return [&roster](const std::string& name) {
    return ModelAndName(roster.node(roster.FindName(name).value()));
  };
}

std::string RemarkInWords(const JudgeRemark& remark, const MemberLabel& label) {
  return Concat(label(remark.judge), " gave it ", std::floor(remark.points), " of 20",
                remark.reason.empty() ? "" : ": ", remark.reason);
}

std::string OtherResultInWords(const OtherResult& other, const MemberLabel& label) {
  std::vector<std::string> names = other.members;
  for (std::string& name : names) name = label(name);
  std::string words = Join(names, " and ");
  if (!other.standing.empty()) Append(words, ", ", other.standing);
  if (!other.result.empty()) Append(words, ": ", InQuotes(other.result));
  if (!other.noted_by.empty()) Append(words, " according to ", label(other.noted_by));
  if (other.remark) Append(words, ". ", RemarkInWords(*other.remark, label));
  return words;
}

std::string MoreObjectionsInWords(size_t count) {
  return Concat(count, count == 1 ? " more judge objects." : " more judges object.");
}

std::string DifferingFieldsInWords(std::vector<std::string> names) {
  for (std::string& name : names) {
    name = name.empty() ? "the whole answer" : InQuotes(LiteralExcerpt(name));
  }
  return names.empty() ? ""
                       : Concat("Other members share another value of ", Join(names, ", "), ".");
}

}  // namespace decentd
