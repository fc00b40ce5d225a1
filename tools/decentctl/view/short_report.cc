#include "tools/decentctl/view/short_report.h"

#include <algorithm>
#include <cmath>
#include <utility>
#include <vector>

#include "node/base/text/text.h"
#include "node/proof/too_long.h"
#include "node/questions/report/check_report.h"
#include "node/questions/report/merge_report.h"
#include "node/questions/report/summary.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/view/brief_causes.h"
#include "tools/decentctl/view/bundle_report.h"
#include "tools/decentctl/view/listed_results.h"
#include "tools/decentctl/view/member_names.h"
#include "tools/decentctl/view/revision_report.h"
#include "tools/decentctl/view/summary_view.h"

namespace decentd {
namespace {

constexpr double kMinGoodPoints = 10;

// Shortens only the result that a cause quotes, so that the cause fits one row if possible.
std::string WithBriefResult(const std::string& cause) {
  constexpr size_t kRowColumns = 76, kMinResultColumns = 24, kMaxResultColumns = 40;
  const size_t open = cause.find('"'), close = cause.rfind('"');
  if (open == close) return cause;
  const std::string before = cause.substr(0, open + 1), after = cause.substr(close);
  const size_t room = kRowColumns - std::min(kRowColumns, DisplayWidth(before + after));
  return Concat(before,
                Shorten(cause.substr(open + 1, close - open - 1),
                        std::clamp(room, kMinResultColumns, kMaxResultColumns)),
                after);
}

// For a person, one chosen member is no council.
bool AsksOneMember(const Query& query) {
  return query.members.size() == 1 && query.candidates.empty() && !query.review;
}

// The facts of a summary's first line, before its account.
class RoundOutcome {
 public:
  // `is_new`: no check can have read the answer since.
  RoundOutcome(const RoundReport& report, bool is_new)
      : report_(report),
        is_new_(is_new),
        names_(report),
        merge_(MergeOf(report)),
        check_(CheckOf(report)),
        summary_(SummaryOfAnswer(report)) {}

  Summary AsSummary() const {
    Summary summary{.facts = Facts(), .is_calm = IsCalm()};
    for (std::string& fact : AccountOf(report_)) summary.facts.push_back(std::move(fact));
    return summary;
  }

 private:
  bool held() const { return report_.delivery.ending == Delivery::Ending::kWithheld; }
  bool of_client() const { return !report_.proof.query.candidates.empty(); }
  bool merged() const { return merge_ && merge_->status == "replaced"; }

  bool IsCalm() const {
    if (report_.winner == nullptr || held() || !report_.proof.authenticated) return false;
    if (check_) return check_->outcome == CheckOutcome::kConfirmed;
    return !report_.confidence.warns() || report_.confidence.basis == Basis::kUnchecked;
  }

  // "low confidence: not checked" becomes two facts.
  static std::vector<std::string> FactsOfHeadline(const std::string& headline) {
    const size_t colon = headline.find(": ");
    if (colon == std::string::npos) return {headline};
    return {headline.substr(0, colon), WithBriefResult(PrintableLine(headline.substr(colon + 2)))};
  }

  std::string AgreementWithoutLevel() const {
    const size_t answers = report_.answers.size(), agreeing = report_.winner->support.size();
    if (AsksOneMember(report_.proof.query)) return is_new_ ? "unchecked" : "one member";
    if (answers == 1) return "the only answer";
    if (of_client()) return Concat("best of ", answers, " answers");
    return agreeing > 1 ? Concat(agreeing, " of ", answers, " agree") : "no other model agrees";
  }

  std::string Failure() const {
    using enum Delivery::Ending;
    switch (report_.delivery.ending) {
      case kRefusal:
        return "declined";
      case kTokenLimit:
        return "no answer within --max-tokens";
      case kTooLong:
        return "no answer: the conversation is too long";
      case kPictureUnseen:
        return "no answer: too few models can see the picture";
      default:
        // A warning names the model and its cause.
        if (AsksOneMember(report_.proof.query) &&
            report_.proof.verdict.outcome == Outcome::kTooFewAnswers) {
          return "failed";
        }
        return Concat("failed: ", DescribeShortfall(report_.proof));
    }
  }

  std::vector<std::string> Facts() const {
    if (check_ && report_.winner == nullptr)
      return {"not checked", DescribeShortfall(report_.proof)};
    if (check_) return FactsOfHeadline(check_->headline);
    if (report_.winner == nullptr) return {Failure()};
    if (held()) return {"call withheld", AgreementWithoutLevel()};
    if (report_.proof.query.review) return {"review"};
    // The level belongs to the first winner, and must not stand beside a new answer's author.
    if (KeepsFirstWinner(report_.proof.reply)) return {"second pass", "the first answer stays"};
    std::vector<std::string> facts{AgreementWithoutLevel()};
    if (summary_ && !summary_->headline.empty()) facts = FactsOfHeadline(summary_->headline);
    facts.push_back(names_(report_.winner->name));
    for (std::string fact : {Tie(), LowPoints(), Calls(), Judges(), Merge()}) {
      if (!fact.empty()) facts.push_back(std::move(fact));
    }
    return facts;
  }

  // Without it, "best of 3 answers" would credit the judges with the lot's choice.
  std::string Tie() const {
    return of_client() && report_.tie > 0 ? Concat(*report_.tie, " tied, chosen at random") : "";
  }

  std::string LowPoints() const {
    // Likelihoods lower the winner's score, although they find no fault.
    const bool ranked = !of_client() && report_.winner->answer->tool_calls.empty() &&
                        std::ranges::any_of(report_.judges, [](const ReportedJudge& judge) {
                          return RanksOnly(*judge.sheet);
                        });
    const double points = report_.winner->points().value_or(kMinGoodPoints);
    if (report_.confidence.warns() || ranked || points >= kMinGoodPoints) return "";
    return Concat("only ", std::floor(points), "/20");
  }

  // An answer's text can imitate the line of a call, so the summary counts the real ones.
  std::string Calls() const {
    const Delivery& delivery = report_.delivery;
    if (!delivery.assurance) return "";
    return Concat(FormatCount(delivery.reply.tool_calls.size(), "call"), " ",
                  LevelName(delivery.assurance->level), ", not executed");
  }

  std::string Judges() const {
    const ReportedConfidence& of = report_.confidence;
    return of.judged < of.judges ? Concat(of.judged, " of ", of.judges, " judges") : "";
  }

  std::string Merge() const {
    if (report_.over_limit) {
      return merge_ ? "not merged (cost limit)" : "not asked again (cost limit)";
    }
    if (merged()) return report_.confidence.warns() ? "merged" : "";
    if (!merge_ || report_.confidence.after_merge || merge_->status == "equal_answers") return "";
    return merge_->status == "kept" ? "no merge was clearly better" : "not merged";
  }

  const RoundReport& report_;
  const bool is_new_;
  const MemberNames names_;
  const std::optional<MergeReport> merge_;
  const std::optional<CheckReport> check_;
  const std::optional<AnswerSummary> summary_;
};

// Late scores matter only for a check, or if the round has failed for lack of them.
void AddMissingMembers(const RoundReport& report, bool with_absent,
                       std::vector<std::string>& warnings) {
  const MemberNames names(report);
  const std::vector<Cause> of_answers = InBrief(report.of(Phase::kAnswer).causes);
  const auto add = [&](const char* title, const Cause& cause) {
    std::vector<std::string> members;
    members.reserve(cause.members.size());
    for (const NodeIndex one : cause.members) members.push_back(report.proof.roster.node(one).name);
    warnings.push_back(
        Concat(title, names.List(members), cause.abstained ? ": " + cause.text : ""));
  };
  for (const Cause& cause : of_answers) {
    if (cause.abstained || with_absent) add("no answer from ", cause);
  }
  const bool failed = report.winner == nullptr;
  if (failed && FailedPhase(report.proof.verdict.outcome) == Phase::kAnswer) return;
  const bool needs_all = with_absent && (failed || IsCheck(report.proof.query));
  for (const Cause& cause : InBrief(report.of(Phase::kSheet).causes)) {
    const bool is_named = std::ranges::any_of(of_answers, [&](const Cause& one) {
      return one.members == cause.members && one.text == cause.text;
    });
    if (!is_named && (cause.abstained || needs_all)) add("no scores from ", cause);
  }
}

// The judges that have not read the whole checked text.
void AddGapsOfCheck(const RoundReport& report, CheckReport check,
                    std::vector<std::string>& warnings) {
  for (const ReportedPhase& phase : report.phases) {
    for (const Cause& cause : phase.causes) {
      std::erase(check.missing, DescribeCause(cause, report.proof.roster, phase.phase));
    }
  }
  warnings.insert(warnings.end(), check.missing.begin(), check.missing.end());
}

}  // namespace

std::vector<std::string> AccountOf(const RoundReport& report) {
  const Query& query = report.proof.query;
  std::vector<std::string> facts;
  // A conversation keeps its choice without a flag, so each answer must show it.
  if (!query.members.empty() && !AsksOneMember(query)) {
    const Roster& panels = report.proof.roster;
    int faulty = panels.panel_faulty(Phase::kSheet);
    if (query.candidates.empty()) faulty = std::min(faulty, panels.panel_faulty(Phase::kAnswer));
    facts.push_back(Concat(FormatCount(query.members.size(), "chosen member"), ", tolerates ",
                           faulty, " faulty"));
  }
  facts.push_back(DescribeBill(report.bill));
  if (query.local) facts.emplace_back("only on its node");
  if (!report.proof.authenticated) facts.emplace_back("not authenticated");
  return facts;
}

Summary SummaryOfRound(const RoundReport& report, const Screen& screen,
                       const Invocation& invocation) {
  Summary summary = RoundOutcome(report, /*is_new=*/true).AsSummary();
  summary.entries = BriefFindings(report);
  summary.list = ListedResults(report, screen);
  const std::string id = report.proof.round.Hex().substr(0, 8);
  summary.steps = {{"More", invocation.Advised("explain " + id)}};
  const std::optional<AnswerSummary> findings = SummaryOfAnswer(report);
  if (findings && findings->revisable && report.proof.authenticated) {
    summary.steps.push_back({"Revise", invocation.Advised("ask --merge-from " + id)});
  }
  if (const auto merge = MergeOf(report); merge && merge->unconfirmed) {
    summary.steps.push_back(
        {"Proposed repair", BestNewAnswerCommand(*merge->second_round, invocation)});
  }
  if (report.confidence.basis == Basis::kUnchecked) {
    summary.steps.push_back({"Larger models", invocation.Advised("models")});
  }
  return summary;
}

std::vector<std::string> WarningsOf(const RoundReport& report, bool with_absent) {
  std::vector<std::string> warnings{TooLongWarning(report.proof)};
  AddMissingMembers(report, with_absent, warnings);
  if (auto check = CheckOf(report)) AddGapsOfCheck(report, *std::move(check), warnings);
  if (const auto merge = MergeOf(report); merge && !merge->cause.empty()) {
    warnings.push_back("not merged: " + merge->cause);
  }
  if (const auto summary = SummaryOfAnswer(report)) warnings.push_back(summary->detail);
  const std::string& finish = report.delivery.shown().finish_reason;
  if (finish == "length") warnings.emplace_back("the token limit cut the answer");
  if (finish == "content_filter") warnings.emplace_back("a content filter cut the answer");
  if (!report.proof.authenticated) warnings.push_back(DescribeTrust(report.proof));
  for (std::string& warning : warnings) warning = PrintableLine(warning);
  std::erase(warnings, "");
  return warnings;
}

std::string WarningsOfRound(const RoundReport& report, const Screen& screen) {
  std::string text;
  for (const std::string& warning : WarningsOf(report, /*with_absent=*/false)) {
    text += screen.Entry("Warning    ", warning);
  }
  return text;
}

std::string ReportFooter(const RoundReport& report, const Screen& screen) {
  Summary summary = RoundOutcome(report, /*is_new=*/false).AsSummary();
  summary.facts.push_back("round " + report.proof.round.Hex().substr(0, 8));
  for (std::string& warning : WarningsOf(report, /*with_absent=*/true)) {
    summary.list += screen.Entry("Warning: ", warning);
  }
  return SummaryText(std::move(summary), screen) + RemarksBelow(report, screen);
}

}  // namespace decentd
