#include "tools/decentctl/asking/result_status.h"

#include "absl/strings/str_format.h"
#include "node/base/text/text.h"
#include "node/proof/causes.h"
#include "node/proof/facts.h"
#include "node/questions/report/check_report.h"
#include "node/questions/report/low_confidence.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/view/bundle_report.h"
#include "tools/decentctl/view/member_names.h"

namespace decentd {
namespace {

// `fail_on`: the flag's value, or empty.
ExitCode ExitCodeOfCheck(CheckOutcome outcome, const std::string& fail_on) {
  using enum CheckOutcome;
  if (fail_on.empty() || outcome == kConfirmed) return ExitCode::kOk;
  if (outcome == kNotChecked) return ExitCode::kReviewIncomplete;
  const bool fails = outcome == kContradicted || fail_on == "unconfirmed" ||
                     (outcome == kDoubted && fail_on == "doubted");
  return fails ? ExitCode::kFindings : ExitCode::kOk;
}

}  // namespace

std::string ExplainCommand(const RoundReport& report, const Invocation& invocation) {
  const RoundId round = report.delivery.refused ? RoundOfRefusal(report) : report.proof.round;
  return invocation.Advised("explain " + round.Hex().substr(0, 8));
}

ExitCode ExitCodeFor(const Reporter& reporter, const RoundReport& report, const Gates& gates,
                     bool shows_withheld) {
  const ExitCode code = ExitCodeOfDelivery(report);
  if (code == ExitCode::kCallWithheld || code == ExitCode::kNotFound) {
    return reporter.Fail(code, report.delivery.Error());
  }
  if (shows_withheld) {
    return reporter.Fail(ExitCode::kLowConfidence,
                         Concat(report.delivery.Error(), "\n  To accept such answers, use ",
                                "--min-confidence rejected."));
  }
  if (code == ExitCode::kLowConfidence) {
    const MemberNames names(report);
    for (const Phase phase : {Phase::kAnswer, Phase::kSheet}) {
      for (const Cause& cause : report.of(phase).causes) {
        if (!cause.abstained) continue;
        reporter.Warn(PrintableLine(names.Describe(cause, report.proof.roster, phase)));
      }
    }
    const std::string advice =
        Concat(" To see all answers, run: ", ExplainCommand(report, reporter.invocation()));
    return reporter.Fail(ExitCode::kLowConfidence,
                         PrintableLine(LowConfidenceError(report, "", names)) + advice);
  }
  if (code != ExitCode::kOk) return code;  // a warning has the cause
  if (const auto check = CheckOf(report)) return ExitCodeOfCheck(check->outcome, gates.fail_on);
  if (!gates.min_score) return code;
  if (PassesGate(report.proof, WinnerIn(*report.proof.aggregate), *gates.min_score)) return code;
  const double score =
      static_cast<double>(report.proof.aggregate->points[WinnerIn(*report.proof.aggregate)]) / 1e6;
  if (score >= *gates.min_score) {
    return reporter.Fail(
        ExitCode::kBelowMinimum,
        "too few judges read everything and gave --min-score; shorten the question "
        "or the answer, or use judges with a larger context");
  }
  return reporter.Fail(ExitCode::kBelowMinimum,
                       absl::StrFormat("the best answer has %.2f points, below --min-score %g",
                                       score, *gates.min_score));
}

}  // namespace decentd
