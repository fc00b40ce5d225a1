#include "node/questions/report/early_report.h"

#include <algorithm>

#include "node/core/candidates.h"
#include "node/core/check.h"
#include "node/questions/report/decent_json.h"

namespace decentd {

Json EarlyReport::Of(const RoundSoFar& round) {
  Require(round.outcome != Outcome::kDecided, "only a proof shows a winner");
  CheckedBundle known(round.roster);
  known.round = RoundId{round.query.body_digest()};
  known.query = *round.query;
  for (const auto& [author, digest] : CandidateSet(known.query)) {
    const Answer& candidate = known.query.candidates[CandidatePosition(author)];
    known.answers.emplace_back(author, Propose{known.round, Phase::kAnswer, candidate});
  }
  for (const Verified<Propose>& propose : round.proposals) {
    auto& slots = propose->phase == Phase::kAnswer ? known.answers : known.sheets;
    slots.emplace_back(propose.author(), *propose);
  }
  const auto usable = [](const auto& slot) { return slot.second.usable(); };
  Verdict& verdict = known.verdict;
  verdict.outcome = round.outcome;
  verdict.answer_count = static_cast<uint16_t>(std::ranges::count_if(known.answers, usable));
  verdict.sheet_count = static_cast<uint16_t>(std::ranges::count_if(known.sheets, usable));
  verdict.workers = static_cast<uint16_t>(round.roster.panel_size(Phase::kAnswer));
  verdict.evaluators = static_cast<uint16_t>(round.roster.panel_size(Phase::kSheet));
  verdict.rule = round.roster.parameters().rule;

  RoundReport report(known);
  for (ReportedPhase& phase : report.phases) {
    for (Cause& cause : phase.causes) {
      if (!cause.abstained) cause.text = "nothing received so far";
    }
  }
  return DecentJson(report);
}

}  // namespace decentd
