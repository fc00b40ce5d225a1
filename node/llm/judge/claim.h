// The CLAIM that a node signs for an answer. The judge decides which answers have the same result,
// and gives them the same words. The rule compares these byte for byte (SPEC.md, section 8),
// so the node evens out their spelling. Pure, thread-safe.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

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

// The PlainResult of each claim of one sheet. The node trusts the judge's words, also if no answer
// has them. A claim becomes empty only if it may be a correction, repeats the answer's points, is a
// blank such as "N/A", or comes with a reason that only copies the form.
std::vector<std::optional<std::string>> ComparableClaims(std::span<const JudgedText> sheet);

}  // namespace decentd::llm
