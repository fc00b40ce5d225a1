// The answers of a proof that are too long for its judges (node/core/long_answers.h). The sizes
// alone decide, although judges of older releases read such answers whole. Pure.
#pragma once

#include <string>
#include <vector>

#include "node/proof/verify.h"

namespace decentd {

// The names of their authors.
std::vector<std::string> AuthorsOfTooLongAnswers(const CheckedBundle& proof);

// Empty if there are none. tools/dashboard/proof/too_long.js has the same words.
std::string TooLongWarning(const CheckedBundle& proof);

}  // namespace decentd
