#include "node/proof/veto_words.h"

#include <algorithm>

#include "node/base/text/text.h"
#include "node/core/confidence.h"
#include "node/proof/delivery.h"
#include "node/proof/facts.h"
#include "node/proof/reported_confidence.h"
#include "node/proof/too_long.h"

namespace decentd {

std::string SplitOfJudges(const CheckedBundle& proof) {
  const size_t winner = WinnerIn(*proof.aggregate);
  if (AcceptanceByReaders(proof, winner) != Acceptance::kRejected) return "";
  const std::vector<std::string> skipping = JudgesSkipping(proof, winner);
  int refusing = 0, accepting = 0;
  for (const auto& score : ScoresOfAnswer(proof, winner)) {
    if (std::ranges::count(skipping, score.judge) > 0) continue;
    ++(score.points < proof.roster.parameters().min_call_score ? refusing : accepting);
  }
  if (accepting < refusing) return "";
  return Concat("the judges are split, ", refusing, " against ", accepting);
}

std::string WhyVetoed(const CheckedBundle& proof) {
  const Veto veto = VetoOf(proof);
  if (veto == Veto::kNone) return "";
  if (veto == Veto::kOutnumbered) {
    return "most members give another result, and a persuasive answer can mislead the judges.";
  }
  const size_t winner = WinnerIn(*proof.aggregate);
  if (AcceptanceByReaders(proof, winner) == Acceptance::kRejected) return "the judges reject it.";
  if (!JudgesSkipping(proof, winner).empty()) {
    return "at least one judge did not read it because of its length, and too few accept it.";
  }
  return "a judge objects to it, and too few other judges accept it.";
}

}  // namespace decentd
