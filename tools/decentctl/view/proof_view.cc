#include "tools/decentctl/view/proof_view.h"

#include <vector>

#include "node/base/text/text.h"
#include "node/core/second_pass.h"
#include "node/questions/report/choice_report.h"
#include "node/questions/report/merge_report.h"
#include "node/questions/report/review_report.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/view/bundle_report.h"
#include "tools/decentctl/view/explanation.h"
#include "tools/decentctl/view/findings.h"
#include "tools/decentctl/view/member_names.h"
#include "tools/decentctl/view/receipt_report.h"
#include "tools/decentctl/view/short_report.h"
#include "tools/decentctl/view/summary_view.h"

namespace decentd {
namespace {

// "grok-4.7, low confidence, 2 objections"
std::string WinnerInBrief(const RoundReport& report) {
  const ReportedConfidence& confidence = report.confidence;
  std::vector<std::string> parts = {MemberNames(report)(report.winner->name)};
  if (confidence.level) parts.push_back(Concat(ConfidenceName(*confidence.level), " confidence"));
  if (confidence.level == ConfidenceLevel::kRejected) parts.back() = "rejected by the judges";
  if (!confidence.level && !report.judged()) parts.emplace_back("not judged");
  if (!confidence.objections.empty()) {
    parts.push_back(FormatCount(confidence.objections.size(), "objection"));
  }
  return Join(parts, ", ");
}

// An answer without a doubt needs no words of its judges.
std::string FindingsInProof(const RoundReport& report, const Screen& screen) {
  if (report.proof.query.review && report.winner != nullptr) {
    return DescribeFindings(FindingsOf(report.proof), ShownFindings::kUnfolded, MemberNames(report),
                            screen);
  }
  const bool has_doubt = report.confidence.warns() || !report.confidence.objections.empty();
  return has_doubt || IsCheck(report.proof.query) ? RemarksBelow(report, screen) : "";
}

}  // namespace

std::string SignaturesInWords(size_t signers, const Roster& roster, bool authenticated,
                              const Screen& screen) {
  const std::string nodes = Concat(signers, " of ", FormatCount(roster.n(), "node"));
  if (const std::optional<NodeIndex>& only = roster.only_voter(); only && authenticated) {
    return screen.Entry("Local: ",
                        Concat("only the node ", roster.node(*only).name,
                               " signed and stored this. The council has not decided it."));
  }
  if (authenticated) return screen.Entry("Valid: ", nodes + " of your council signed this.");
  const std::string words =
      screen.Entry("", Concat("NOT AUTHENTICATED: ", nodes, " of an unknown council signed this."));
  return screen.Striking(std::string(Trim(words))) + "\n";
}

std::string DescribeSignedQuestion(const RoundReport& report, const Screen& screen) {
  const CheckedBundle& proof = report.proof;
  const CheckedBundle& asked = proof.query.parent && report.earlier ? *report.earlier : proof;
  return SignaturesInWords(proof.decisions.size(), proof.roster, proof.authenticated, screen) +
         SignedQuestion(asked.query, screen);
}

bool HasShownAnswer(const RoundReport& report) {
  const Query& query = report.proof.query;
  return report.winner != nullptr && !query.review && !IsCheck(query) &&
         report.delivery.ending != Delivery::Ending::kWithheld;
}

std::string DescribeSignedResult(const RoundReport& report, const Screen& screen, bool details,
                                 bool has_text) {
  const CheckedBundle& proof = report.proof;
  if (details) {
    const std::string answers =
        IsCheck(proof.query) ? "" : DescribeAnswers(report, screen, has_text);
    return Concat("\n", answers, answers.empty() ? "" : "\n", DescribeRound(report, screen));
  }
  const Answer& reply = report.delivery.shown();
  std::string text;
  if (HasShownAnswer(report)) {
    if (!has_text) text = SignedLines("Answer", reply.text, reply.tool_calls, screen);
    // The level belongs to the first winner, and must not stand beside a new answer's author.
    if (!KeepsFirstWinner(proof.reply)) text += screen.Entry("Winner     ", WinnerInBrief(report));
  } else {
    text = screen.Entry("Outcome    ", OutcomeInWords(report));
  }
  if (report.winner == nullptr) text += SignedLines("Reply", reply.text, {}, screen);
  if (report.winner != nullptr) text += DescribeAssurance(report, screen);
  text += DescribeVeto(report, screen);
  if (const auto merge = MergeOf(report)) text += screen.Entry("Merge      ", merge->text);
  if (proof.query.members.size() > 1) {
    text += screen.Entry("Members    ", ChoiceInWords(proof.roster, proof.query));
  }
  for (const std::string& warning : WarningsOf(report, /*with_absent=*/report.winner == nullptr)) {
    // The first line already has this one.
    if (warning != DescribeTrust(proof)) text += screen.Entry("Warning    ", warning);
  }
  return text + FindingsInProof(report, screen);
}

}  // namespace decentd
