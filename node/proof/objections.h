// The objections against the calls of a round's winner, for people. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "node/core/assurance.h"
#include "node/proof/verify.h"

namespace decentd {

struct JudgeObjection {
  std::string judge{};
  std::string kind{};  // score, declined, partial, missing or not_asked
  std::optional<double> points{};
  std::string text{};    // "carol gives it 0 of 20 points"; without words of a member
  std::string reason{};  // the judge's own words: untrusted
};

std::string GuardName(Guard guard);  // all_judges, present_judges, or empty

// REQUIRES: `assurance` belongs to this round.
std::vector<JudgeObjection> ObjectionsOf(const CheckedBundle& bundle, const Assurance& assurance);

}  // namespace decentd
