#include "tools/decentctl/view/revision_report.h"

#include <cmath>
#include <utility>
#include <vector>

#include "node/base/text/text.h"
#include "node/core/check.h"
#include "node/questions/report/unconfirmed_answer.h"
#include "tools/decentctl/view/member_names.h"
#include "tools/decentctl/view/quoted_text.h"
#include "tools/decentctl/view/short_report.h"
#include "tools/decentctl/view/summary_view.h"

namespace decentd {
namespace {

std::string ShortIdOf(const RoundId& round) { return round.Hex().substr(0, 8); }

// The judge's own words come last, so they cannot hide or imitate the other facts.
std::string RepairInWords(const UnconfirmedAnswer& proposal, const MemberNames& names) {
  const JudgeRemark& remark = proposal.remark;
  return Concat(names(remark.judge), proposal.judged_by_author() ? ", the proposal's author," : "",
                " raises ", std::floor(proposal.first_points), "/20 to ", std::floor(remark.points),
                "/20", remark.reason.empty() ? "." : ": ", remark.reason);
}

Summary SummaryOfSecondPass(const RoundReport& second, std::vector<std::string> facts) {
  for (std::string& fact : AccountOf(second)) facts.push_back(std::move(fact));
  return {.facts = std::move(facts)};
}

std::string ReportOfProposal(const RoundReport& second, const UnconfirmedAnswer& proposal,
                             const Screen& screen, const Invocation& invocation) {
  using enum SummaryEntry::Kind;
  const Answer& answer = *second.winner->answer;
  const MemberNames names(second);
  std::vector<std::string> facts{"unconfirmed proposal", names(proposal.author)};
  if (answer.finish_reason == "length") facts.emplace_back("cut at the token limit");
  if (answer.finish_reason == "content_filter") facts.emplace_back("cut by a content filter");
  Summary summary = SummaryOfSecondPass(second, std::move(facts));
  summary.entries.push_back({kRemark, RepairInWords(proposal, names)});
  for (const JudgeRemark& one : proposal.objections) {
    summary.entries.push_back({kObjection, RemarkWords(one, names)});
  }
  const Preferences votes = PreferencesIn(second.proof);
  const size_t more = proposal.more_objections;
  summary.entries.push_back({kNote, Concat("Too few judges confirm it: ", votes.for_new, " of ",
                                           second.judges.size(), " (", votes.needed, " needed). ",
                                           more > 0 ? MoreObjectionsInWords(more) : "")});
  const std::string id = ShortIdOf(second.proof.round);
  summary.steps = {{"More", invocation.Advised("explain " + id)},
                   {"Accept", invocation.Advised("ask --accept " + id)}};
  const std::string above =
      screen.Entry("! ", "The first answer stays, unless you accept this proposal:");
  return Concat(screen.Striking(std::string(Trim(above))), "\n\n", QuotedAnswer(answer, screen),
                "\n", SummaryText(std::move(summary), screen));
}

}  // namespace

std::string BestNewAnswerCommand(const RoundId& second, const Invocation& invocation) {
  return invocation.Advised(Concat("explain ", ShortIdOf(second), " --answer 1"));
}

std::string ReportOfKeptAnswer(const RoundReport& report, const Screen& screen,
                               const Invocation& invocation) {
  Require(report.later != nullptr, "a revision has a second pass");
  RoundReport second(*report.later);
  second.bill = report.bill;
  if (const auto proposal = UnconfirmedAnswerOf(second.proof)) {
    return ReportOfProposal(second, *proposal, screen, invocation);
  }
  const bool failed = second.winner == nullptr;
  Summary summary = SummaryOfSecondPass(
      second, {"not revised", failed ? "the revision has failed" : "no new answer is confirmed",
               Concat(ConfidenceName(report.confidence.level.value_or(ConfidenceLevel::kLow)),
                      " confidence")});
  summary.entries = BriefFindings(report);
  if (failed) {
    summary.steps = {{"More", invocation.Advised("explain " + ShortIdOf(second.proof.round))}};
  } else {
    summary.steps = {{"Best new answer", BestNewAnswerCommand(second.proof.round, invocation)}};
  }
  return SummaryText(std::move(summary), screen);
}

}  // namespace decentd
