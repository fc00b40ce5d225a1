#include "tools/decentctl/ask/print_result.h"

#include <unistd.h>

#include <algorithm>
#include <iostream>
#include <string>
#include <vector>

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
    const std::string line = "decentctl: warning: " + context.invocation.WithFlagsInAdvice(warning);
    context.err << ScreenOfErrors(context).Indented(line).substr(2);
  }
}

bool DeliversAnswer(const AskOptions& options, const RoundReport& report) {
  if (report.winner == nullptr || !report.delivery.cause.empty()) return false;
  // A script would run the action.
  return !options.judge_harm ||
         PassesGate(report.proof, WinnerIn(*report.proof.aggregate), options.min_score.value());
}

// The answer can be a patch, so a program gets its exact bytes.
std::string QuietAnswer(const Context& context, const AskOptions& options,
                        const RoundReport& report) {
  if (const auto check = CheckOf(report)) return Concat(CheckOutcomeName(check->outcome), "\n");
  if (!DeliversAnswer(options, report)) return "";
  std::string text = TextWithCalls(report.delivery.reply);
  if (context.screen.terminal) return AnswerText(text, Screen());
  // A shell's `read` skips a last line without a line break.
  if (options.answer_files.empty() && !text.ends_with('\n')) text += '\n';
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

void AddStepsAfterCheck(const Context& context, const AskOptions& options,
                        const RoundReport& report, bool is_stored, std::vector<NextStep>& steps) {
  const CheckReport check = CheckOf(report).value();
  const bool is_disputed =
      check.outcome == CheckOutcome::kContradicted || check.outcome == CheckOutcome::kDoubted;
  const std::string id = report.proof.round.Hex().substr(0, 8);
  if (is_stored && is_disputed) {
    // The members of a check receive no follow-up without a new choice.
    const std::vector<std::string>& members = report.proof.query.members;
    const std::string ask = options.remembers && !members.empty()
                                ? Concat("ask --continue-from ", id, " -m ", members[0])
                                : "ask -c";
    steps.push_back({"Repair", context.invocation.Advised(ask + " \"fix that\"")});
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

std::string SummaryOfResult(const Context& context, const AskOptions& options,
                            const Answered& answered, const Screen& screen) {
  const RoundReport report = ReportOf(answered);
  if (options.merge_from && report.later != nullptr) {
    return ReportOfKeptAnswer(report, screen, context.invocation);
  }
  Summary summary = SummaryOfRound(report, screen, context.invocation);
  if (IsCheck(report.proof.query)) {
    AddStepsAfterCheck(context, options, report, answered.is_remembered, summary.steps);
  } else if (answered.is_remembered && CanBeChecked(report)) {
    summary.steps.push_back({"Check", context.invocation.Advised("check")});
  }
  return SummaryText(std::move(summary), screen);
}

// The user reads a refused text too, but not on the stream that a program takes for the result.
void PrintForPerson(const Context& context, const AskOptions& options, const Answered& answered) {
  const RoundReport report = ReportOf(answered);
  const bool is_check = IsCheck(report.proof.query);
  const bool has_report = !options.json && (options.short_report || options.details || is_check);
  std::ostream& out = has_report ? context.out : context.err;
  const Screen screen = has_report ? context.screen : ScreenOfErrors(context);
  bool has_text = answered.has_text;
  if (!has_report && DeliversAnswer(options, report)) {
    if (report.confidence.level == ConfidenceLevel::kRejected) out << WarningAbove(report, screen);
    Answer rest = report.delivery.reply;
    if (has_text) rest.text.clear();
    context.out << AnswerAndCalls(rest, context.screen) << std::flush;
    has_text = true;
  } else if (!is_check || options.details) {
    const std::string answers = DescribeAnswers(report, screen, has_text);
    out << answers;
    has_text |= !answers.empty();
  }
  if (has_text) out << "\n" << std::flush;
  PrintWarnings(context, WarningsOf(report, /*with_absent=*/true));
  if (options.details) out << DescribeRound(report, screen);
  if (!options.details || (options.merge_from && report.later != nullptr)) {
    out << SummaryOfResult(context, options, answered, screen);
  }
  out.flush();
}

}  // namespace

ExitCode PrintResult(const Context& context, const AskOptions& options, const Answered& answered) {
  using enum Delivery::Ending;
  const RoundReport report = ReportOf(answered);
  const Delivery& delivery = report.delivery;
  if (options.json) {
    nlohmann::ordered_json json = RoundAsJson(report);
    json["proof_from"] = answered.from;
    context.out << DumpJson(json) << std::flush;
  }
  if (ShowsWithheldAnswer(options, delivery)) {
    PrintForPerson(context, options, answered);
  } else if (delivery.ending == kLowConfidence) {
    return ExitCodeFor(context, options, report);
  } else if (options.json) {
    PrintWarnings(context, WarningsOf(report, /*with_absent=*/false));
  } else if (options.quiet) {
    context.out << QuietAnswer(context, options, report) << std::flush;
    PrintWarnings(context, WarningsWithoutSummary(context, report));
  } else {
    PrintForPerson(context, options, answered);
    if (delivery.ending == kWithheld) return ExitCode::kCallWithheld;  // the summary has the cause
  }
  return ExitCodeFor(context, options, report);
}

}  // namespace decentd
