// A round's verdict for the log. It has no text of the question or the answers.
#pragma once

#include <string>

#include "node/base/text/text.h"
#include "node/core/candidates.h"
#include "node/core/verdict.h"
#include "node/proof/disposition.h"

namespace decentd {

// Example: "; winner alice; withheld (objection); verdict 3f9a1c07d2e45b68". The digest begins as
// in the round's leaf of the history, and is equal at all honest nodes. The winner appears only if
// `answers` has it.
inline std::string VerdictForLog(const Roster& roster, const Verdict& verdict,
                                 const SlotSet& answers, Disposition disposition) {
  constexpr size_t kDigits = 16;
  std::string text;
  for (const auto& [author, digest] : answers) {
    if (verdict.outcome != Outcome::kDecided || digest != verdict.winner) continue;
    text = "; winner " + AuthorName(roster, author);
  }
  if (IsWithheld(disposition)) Append(text, "; withheld (", CauseOfWithholding(disposition), ")");
  return Concat(text, "; verdict ", Sha256(verdict.Encode()).Hex().substr(0, kDigits));
}

}  // namespace decentd
