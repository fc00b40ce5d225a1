#include "node/runtime/own_round.h"

#include "node/core/check.h"

namespace decentd {

Disposition OwnRound::DispositionOf(const Round& round) {
  Require(round.finished(), "only a finished round has a disposition");
  const Conclusion& conclusion = round.conclusion();
  CheckedBundle proof(round.roster());
  proof.round = round.id();
  proof.query = *round.query();
  for (const Phase phase : {Phase::kAnswer, Phase::kSheet}) {
    if (!round.set(phase).ended()) continue;
    auto& slots = phase == Phase::kAnswer ? proof.answers : proof.sheets;
    for (const auto& [author, digest] : round.set(phase).agreed()) {
      slots.emplace_back(author, **round.set(phase).broadcast(author)->payload());
    }
  }
  proof.verdict = conclusion.verdict;
  proof.input = conclusion.input;
  proof.aggregate = conclusion.aggregate;
  proof.reply = conclusion.reply;
  return decentd::DispositionOf(proof);
}

}  // namespace decentd
