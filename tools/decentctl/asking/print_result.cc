#include "tools/decentctl/asking/print_result.h"

#include <unistd.h>

#include <algorithm>
#include <iostream>
#include <string>
#include <vector>

#include "node/base/json/exact_json.h"
#include "node/base/json/reader.h"
#include "node/base/text/text.h"
#include "node/proof/facts.h"
#include "node/questions/report/check_report.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/view/answer_text.h"
#include "tools/decentctl/view/bundle_report.h"
#include "tools/decentctl/view/revision_report.h"
#include "tools/decentctl/view/short_report.h"
#include "tools/decentctl/view/summary_view.h"

namespace decentd {
namespace {

Screen ScreenOfErrors(const Context& context) {
  return &context.err == &std::cerr ? Screen::Of(STDERR_FILENO) : Screen();
}

// They can quote members, so each further row has a margin.
void PrintWarnings(const Context& context, const std::vector<std::string>& warnings) {
  for (const std::string& warning : warnings) {
    if (context.invocation.in_loop()) {
      context.Warn(warning);
      continue;
    }
    const std::string line = "decentctl: warning: " + context.invocation.WithFlagsInAdvice(warning);
    context.err << ScreenOfErrors(context).Indented(line).substr(2);
  }
}

bool DeliversAnswer(const Presentation& how, const RoundReport& report) {
  if (report.winner == nullptr || !report.delivery.cause.empty()) return false;
  // A script would run the action.
  return !report.proof.query.judge_harm ||
         PassesGate(report.proof, WinnerIn(*report.proof.aggregate), how.gates.min_score.value());
}

// The answer can be a patch, so a program gets its exact bytes.
std::string QuietAnswer(const Context& context, const Presentation& how,
                        const RoundReport& report) {
  if (const auto check = CheckOf(report)) return Concat(CheckOutcomeName(check->outcome), "\n");
  if (!DeliversAnswer(how, report)) return "";
  std::string text = how.value ? DumpExactJson(*how.value) : TextWithCalls(report.delivery.reply);
  if (context.screen.terminal) return AnswerText(text, Screen());
  // A shell's `read` skips a last line without a line break.
  if (!how.keeps_exact_file && !text.ends_with('\n')) text += '\n';
  return text;
}

// Without a summary, these lines are the only sign of a doubtful answer.
std::vector<std::string> WarningsWithoutSummary(const Context& context, const RoundReport& report) {
  const MemberNames names(report);
  if (report.winner == nullptr) {
    std::vector<std::string> warnings{PrintableLine(
        Concat("the round failed: ", names.WhyFailed(report.proof),
               ". To see its answers, run: ", ExplainCommand(report, context.invocation)))};
    if (!report.proof.authenticated) warnings.push_back(DescribeTrust(report.proof));
    return warnings;
  }
  std::vector<std::string> warnings = WarningsOf(report, /*with_absent=*/false);
  const std::optional<AnswerSummary> summary = SummaryOfAnswer(report);
  if (!summary) return warnings;
  if (!summary->warning.empty()) warnings.push_back(summary->warning);
  for (const JudgeRemark& one : summary->objections) {
    warnings.push_back(PrintableLine("objection of " + RemarkWords(one, names)));
  }
  if (summary->more_objections > 0) {
    warnings.push_back(MoreObjectionsInWords(summary->more_objections));
  }
  return warnings;
}

void AddStepsAfterCheck(const Context& context, const Presentation& how, const RoundReport& report,
                        std::vector<NextStep>& steps) {
  const CheckReport check = CheckOf(report).value();
  const bool is_disputed =
      check.outcome == CheckOutcome::kContradicted || check.outcome == CheckOutcome::kDoubted;
  const std::string id = report.proof.round.Hex().substr(0, 8);
  if (!how.repair.empty() && is_disputed) {
    steps.push_back({"Repair", context.invocation.Advised(how.repair + " \"fix that\"")});
  }
  if (const CheckReport::Result* other = AcceptedResultOf(check)) {
    steps.push_back({"Other result", context.invocation.Advised(
                                         Concat("explain ", id, " --answer ", other->rank))});
  }
}

// Whether further members could check one member's text.
bool CanBeChecked(const RoundReport& report) {
  const bool is_text = report.has_answer() && !report.delivery.assurance &&
                       !report.proof.query.review && !IsBlank(report.delivery.reply.text);
  return is_text && report.of(Phase::kAnswer).expected == 1 &&
         std::ranges::count_if(report.proof.roster.nodes(), &RosterNode::worker) > 1;
}

std::string SummaryOfResult(const Context& context, const Presentation& how,
                            const Answered& answered, const Screen& screen) {
  const RoundReport report = ReportOf(answered);
  if (how.is_revision && report.later != nullptr) {
    return ReportOfKeptAnswer(report, screen, context.invocation);
  }
  Summary summary = SummaryOfRound(report, screen, context.invocation);
  if (IsCheck(report.proof.query)) {
    AddStepsAfterCheck(context, how, report, summary.steps);
  } else if (how.is_stored && CanBeChecked(report)) {
    summary.steps.push_back({"Check", context.invocation.Advised("check")});
  }
  return SummaryText(std::move(summary), screen);
}

}  // namespace

// The user reads a refused text too, but not on the stream that a program takes for the result.
void PrintForPerson(const Context& context, const Presentation& how, const Answered& answered) {
  const RoundReport report = ReportOf(answered);
  const bool is_check = IsCheck(report.proof.query);
  const bool has_report =
      !how.display.json && (how.display.short_report || how.display.details || is_check);
  std::ostream& out = has_report ? context.out : context.err;
  const Screen screen = has_report ? context.screen : ScreenOfErrors(context);
  bool has_text = how.shows_text;
  if (!has_report && DeliversAnswer(how, report)) {
    if (report.confidence.level == ConfidenceLevel::kRejected) out << WarningAbove(report, screen);
    Answer rest = report.delivery.reply;
    if (has_text) rest.text.clear();
    context.out << (how.value ? PrintableJson(DumpExactJson(*how.value)) + "\n"
                              : AnswerAndCalls(rest, context.screen))
                << std::flush;
    has_text = true;
  } else if (!is_check || how.display.details) {
    const std::string answers = DescribeAnswers(report, screen, has_text);
    out << answers;
    has_text |= !answers.empty();
  }
  if (has_text) out << "\n" << std::flush;
  PrintWarnings(context, WarningsOf(report, /*with_absent=*/true));
  if (how.display.details) out << DescribeRound(report, screen);
  if (!how.display.details || (how.is_revision && report.later != nullptr)) {
    out << SummaryOfResult(context, how, answered, screen);
  }
  out.flush();
}

ExitCode PrintResult(const Context& context, const Presentation& how, const Answered& answered) {
  using enum Delivery::Ending;
  const RoundReport report = ReportOf(answered);
  const Delivery& delivery = report.delivery;
  // The user still reads such an answer, below its warning.
  const bool shows_withheld =
      delivery.withheld_by_default && !how.display.quiet && !how.display.json;
  if (how.display.json) {
    nlohmann::ordered_json json = RoundAsJson(report);
    json["proof_from"] = answered.from;
    if (how.value) json["value"] = ParseJson<Json>(DumpExactJson(*how.value));
    context.out << DumpJson(json) << std::flush;
  }
  if (shows_withheld) {
    PrintForPerson(context, how, answered);
  } else if (delivery.ending == kLowConfidence) {
    return ExitCodeFor(context, report, how.gates, shows_withheld);
  } else if (how.display.json) {
    PrintWarnings(context, WarningsOf(report, /*with_absent=*/false));
  } else if (how.display.quiet) {
    context.out << QuietAnswer(context, how, report) << std::flush;
    PrintWarnings(context, WarningsWithoutSummary(context, report));
  } else {
    PrintForPerson(context, how, answered);
    if (delivery.ending == kWithheld) return ExitCode::kCallWithheld;  // the summary has the cause
  }
  return ExitCodeFor(context, report, how.gates, shows_withheld);
}

}  // namespace decentd
