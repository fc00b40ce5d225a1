#include "node/api/ask/progress.h"

#include "absl/strings/str_replace.h"
#include "node/api/reply_format.h"
#include "node/base/text/text.h"
#include "node/core/second_pass.h"
#include "node/questions/report/merge_report.h"
#include "node/questions/report/round_report.h"

namespace decentd {
namespace {

std::string NamesIn(const NodeSet& nodes, const Roster& roster) {
  std::string names;
  nodes.ForEach(
      [&](NodeIndex node) { Append(names, names.empty() ? "" : ", ", roster.node(node).name); });
  return names;
}

std::string MissingLine(const ReportedPhase& phase, const char* what) {
  std::vector<std::string> names;
  for (const ReportedPart& part : phase.parts) {
    if (part.propose == nullptr || part.abstain != nullptr) names.push_back(part.name);
  }
  return names.empty() ? "" : Concat("No ", what, " from ", Join(names, ", "), ".\n");
}

}  // namespace

ProgressLines::ProgressLines(Roster roster, const RoundSummary& round)
    : roster_(std::move(roster)) {
  if (round.cluster_id != roster_.cluster_id()) return;
  workers_ = round.workers;
  judges_ = round.evaluators;
}

std::string ProgressLines::First() const {
  const std::string names = NamesIn(workers_, roster_);
  return Concat(kProgressStart, names.empty() ? "its members" : names, ".\n");
}

std::string ProgressLines::After(const RoundEvent& event) {
  if (event.type == RoundEvent::Type::kAnswerReceived) return Arrived(event, workers_, "answered");
  if (event.type == RoundEvent::Type::kSheetReceived) return Arrived(event, judges_, "scored");
  const bool judging =
      event.type == RoundEvent::Type::kPhaseStarted && event.phase == Phase::kSheet;
  return judging ? "The judges are scoring the answers.\n" : "";
}

std::string ProgressLines::Arrived(const RoundEvent& event, NodeSet& missing,
                                   const char* done) const {
  if (!event.node || !missing.Has(*event.node)) return "";
  missing.Remove(*event.node);
  const std::string others = NamesIn(missing, roster_);
  return Concat(roster_.node(*event.node).name, " has ", event.abstained ? "abstained" : done,
                others.empty() ? "" : ". Waiting for ", others, ".\n");
}

std::string ProgressLines::Last(const CheckedBundle& proof) {
  const RoundReport report(proof);
  const std::string missing = MissingLine(report.of(Phase::kAnswer), "answer") +
                              MissingLine(report.of(Phase::kSheet), "scores");
  if (report.winner == nullptr) return missing + "The round has ended without a winner.\n";
  if (report.delivery.ending == Delivery::Ending::kWithheld) {
    return Concat(missing, "The tool call of ", report.winner->name, " is withheld.\n");
  }
  if (report.delivery.refused) {
    return Concat(missing, "The answer of ", report.winner->name, " is withheld.\n");
  }
  if (proof.query.review || IsCheck(proof.query)) return missing + "The findings are listed.\n";
  if (!report.judged() && proof.verdict.workers == 1) {
    return Concat("Only ", report.winner->name, " was asked, without a judge.\n");
  }
  const int64_t tenths = (report.winner->score.value_or(0) + 50'000) / 100'000;
  return Concat(missing, "The answer of ", report.winner->name,
                report.judged()
                    ? Concat(" has won with ", tenths / 10, ".", tenths % 10, " of 20 points.\n")
                    : " has won without judges, because enough members agree.\n");
}

std::string ProgressLines::OfResult(const RoundReport& report) {
  std::string lines;
  if (const auto merge = MergeOf(report)) Append(lines, merge->text, "\n");
  for (const auto& [judge, points, reason] : report.confidence.objections) {
    // The question about a held call has these reasons, without any code of approval.
    if (report.delivery.ending == Delivery::Ending::kWithheld) break;
    Append(lines, judge, " gave it ", static_cast<int>(points), " of 20");
    // Chat programs render Markdown and tags here. As a span of code, the reason stays text.
    const std::string inert =
        absl::StrReplaceAll(OneLine(reason, reason.size()), {{"`", "'"}, {"<", "< "}});
    Append(lines, reason.empty() ? "." : Concat(": `", inert, "`"), "\n");
  }
  if (const auto level = report.confidence.level) {
    Append(lines, "Confidence: ", ConfidenceName(*level), ". ", report.confidence.text, "\n");
  }
  return lines;
}

}  // namespace decentd
