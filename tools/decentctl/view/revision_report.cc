#include "tools/decentctl/view/revision_report.h"

#include <cmath>
#include <utility>
#include <vector>

#include "node/core/check.h"
#include "node/report/unconfirmed_answer.h"
#include "node/text/text.h"
#include "tools/decentctl/view/explanation.h"
#include "tools/decentctl/view/member_names.h"
#include "tools/decentctl/view/short_report.h"
#include "tools/decentctl/view/summary_view.h"

namespace decentd {
namespace {

std::string ShortIdOf(const RoundId& round) { return round.Hex().substr(0, 8); }

std::string StepLine(const Screen& screen, const char* title, const std::string& command) {
  return Concat(screen.Faint(title), command, "\n");
}

// The judge's own words come last, so they cannot hide or imitate the other facts.
std::string RepairInWords(const UnconfirmedAnswer& proposal, const MemberNames& names) {
  const JudgeRemark& remark = proposal.remark;
  return Concat(names(remark.judge), proposal.judged_by_author() ? ", the proposal's author," : "",
                " gave the first answer ", std::floor(proposal.first_points),
                " of 20, and this one ", std::floor(remark.points),
                remark.reason.empty() ? "." : ": ", remark.reason);
}

std::string FindingsOnProposal(const RoundReport& second, const UnconfirmedAnswer& proposal,
                               const Screen& screen) {
  const MemberNames names(second);
  const Preferences votes = PreferencesIn(second.proof);
  const std::string alert = screen.Striking("!");
  std::string text = RemarkEntry(alert,
                                 Concat("Too few judges confirm it: ", votes.for_new, " of ",
                                        second.judges.size(), " (", votes.needed, " needed)."),
                                 screen);
  text += RemarkEntry("-", RepairInWords(proposal, names), screen);
  for (const JudgeRemark& one : proposal.objections) {
    text += RemarkEntry(alert, RemarkOn("the proposal", one, names), screen);
  }
  if (proposal.more_objections == 0) return text;
  return text + RemarkEntry(alert, MoreObjectionsInWords(proposal.more_objections), screen);
}

std::string ReportOfProposal(const RoundReport& second, const UnconfirmedAnswer& proposal,
                             const Screen& screen, const Invocation& invocation) {
  const Answer& answer = *second.winner->answer;
  std::vector<std::string> outcome{MemberNames(second)(proposal.author), "unconfirmed proposal"};
  if (answer.finish_reason == "length") outcome.emplace_back("cut at the token limit");
  if (answer.finish_reason == "content_filter") outcome.emplace_back("cut by a content filter");
  const std::string id = ShortIdOf(second.proof.round);
  const std::string above =
      screen.Entry("! ", "This is only a proposal. Read it before you accept it.");
  return Concat(
      screen.Striking(std::string(Trim(above))), "\n\n", AnswerAndCalls(answer, screen), "\n",
      FooterWithOutcome(second, screen, std::move(outcome)),
      FindingsOnProposal(second, proposal, screen),
      screen.Indented("Follow-ups continue the first answer until you accept this one.", 0),
      StepLine(screen, "All answers and reasons: ", invocation.Advised("explain " + id)),
      StepLine(screen, "Accept the proposal:     ", invocation.Advised("ask --accept " + id)));
}

}  // namespace

std::string BestNewAnswerCommand(const RoundId& second, const Invocation& invocation) {
  return invocation.Advised(Concat("explain ", ShortIdOf(second), " --answer 1"));
}

std::string ReportOfKeptAnswer(const RoundReport& report, const Screen& screen,
                               const Invocation& invocation) {
  Require(screen.terminal && report.later != nullptr, "a revision on a terminal");
  RoundReport second(*report.later);
  second.bill = report.bill;
  if (const auto proposal = UnconfirmedAnswerOf(second.proof)) {
    return ReportOfProposal(second, *proposal, screen, invocation);
  }
  const bool failed = second.winner == nullptr;
  const std::string stays = failed ? "The first answer stays, because the revision has failed."
                                   : "The first answer stays. The judges do not confirm a new one.";
  std::string text =
      Concat(WarningAbove(report, screen), screen.Indented(stays, 0), RemarksBelow(report, screen),
             "\n", FooterWithOutcome(second, screen, {"not revised"}));
  if (!failed) {
    return text + StepLine(screen, "The best new answer:     ",
                           BestNewAnswerCommand(second.proof.round, invocation));
  }
  if (second.answers.empty()) return text;
  return text + StepLine(screen, "The unjudged answers:    ",
                         invocation.Advised("explain " + ShortIdOf(second.proof.round)));
}

}  // namespace decentd
