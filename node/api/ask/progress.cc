#include "node/api/ask/progress.h"

#include "node/api/reply_format.h"
#include "node/core/candidates.h"
#include "node/proof/bill.h"
#include "node/text/text.h"

namespace decentd {
namespace {

std::string NamesIn(const NodeSet& nodes, const Roster& roster) {
  std::string names;
  nodes.ForEach(
      [&](NodeIndex node) { Append(names, names.empty() ? "" : ", ", roster.node(node).name); });
  return names;
}

std::string MissingLine(const CheckedBundle& proof, Phase phase, const char* what) {
  NodeSet missing;
  proof.roster.panel(phase).ForEach([&](NodeIndex node) {
    const Propose* propose = ProposalOf(proof, phase, node);
    if (WasAsked(proof, phase, node) && (propose == nullptr || !propose->usable()))
      missing.Add(node);
  });
  const std::string names = NamesIn(missing, proof.roster);
  return names.empty() ? "" : Concat("No ", what, " from ", names, ".\n");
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
  const std::string missing =
      MissingLine(proof, Phase::kAnswer, "answer") + MissingLine(proof, Phase::kSheet, "scores");
  if (!proof.aggregate) return missing + "The round has ended without a winner.\n";
  const size_t winner = proof.aggregate->ranking.front();
  const int64_t tenths = (proof.aggregate->shown_scores[winner] + 50'000) / 100'000;
  return Concat(missing, "The answer of ",
                AuthorName(proof.roster, proof.input->answers[winner].author),
                proof.verdict.unjudged()
                    ? " has won without judges, because enough members agree.\n"
                    : Concat(" has won with ", tenths / 10, ".", tenths % 10, " of 20 points.\n"));
}

}  // namespace decentd
