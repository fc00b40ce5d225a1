// The answers that a proof's judges did not read because of their length
// (node/core/long_answers.h). Each release has its own limit, so the entries of the sheets decide.
// Pure.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "node/core/confidence.h"
#include "node/proof/verify.h"

namespace decentd {

// Whether this sheet of `proof.input` skips the answer at `position`.
bool SkipsForLength(const CheckedBundle& proof, size_t sheet, size_t position);

// The names of the judges that skip the answer.
std::vector<std::string> JudgesSkipping(const CheckedBundle& proof, size_t position);

// At least half of the judges skip the answer, so its rank shows no preference.
bool IsMostlySkipped(const CheckedBundle& proof, size_t position);

// As AcceptanceOf, but only judges that have read an answer can reject it.
Acceptance AcceptanceByReaders(const CheckedBundle& proof, size_t position);

// The names of the members whose answer at least one judge skips.
std::vector<std::string> AuthorsOfTooLongAnswers(const CheckedBundle& proof);

// Empty if there are none.
std::string TooLongWarning(const CheckedBundle& proof);

}  // namespace decentd
