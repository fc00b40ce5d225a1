// The CLAIM that a node signs for an answer. The judge decides which answers have the same result,
// and gives them the same words. The rule compares these byte for byte (SPEC.md, section 8),
// so the node evens out their spelling. Pure, thread-safe.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "node/core/points.h"

namespace decentd::llm {

// Without enclosing marks and leading labels, and with ordinary words in lower case: "The year
// 1648." becomes "1648". Units, symbols and the case of code stay, because "5 mW" is not "5 MW".
// A text above the limit of a claim ends with its digest.
std::string PlainResult(std::string_view answer);

// An answer with the judge's notes about it.
struct JudgedText {
  std::string_view answer;
  std::string_view reason;
  std::optional<std::string_view> claim;  // no value: the judge wrote none
  double points = 0;                      // overall, from 0 to 20
};

// A small judge can reject "503", and write the right "429" as its claim. The mistake would then
// count as agreement. `best_points`: of all answers with the same claim.
inline bool MayBeCorrection(double points, double best_points) {
  constexpr double kWrongResultPoints = 5;  // as in the judge's prompt
  return points <= kWrongResultPoints && best_points >= kGoodPoints;
}

// The PlainResult of each claim of one sheet. The node trusts the judge's words, also if no answer
// has them. A claim becomes empty only if it may be a correction, repeats the answer's points, is a
// blank such as "N/A", or comes with a reason that only copies the form.
std::vector<std::optional<std::string>> ComparableClaims(std::span<const JudgedText> sheet);

}  // namespace decentd::llm
