#include "tools/decentctl/tables/evaluate/default_grading.h"

#include <re2/re2.h>

#include <algorithm>

#include "tools/decentctl/tables/grading/final_result.h"

namespace decentd::evaluation {
namespace {

using re2::RE2;

bool IsFormula(const std::string& text, bool boxed) {
  static const RE2 latex(R"(\\(?:[dt]?frac|sqrt|pi|text|infty|left|begin|cup|cdot|pm|math)|\^)"),
      word(R"(\pL{3})"), tuple(R"(\$?[(\[].*,.*[)\]]\$?|(?:-?\d[\d./]*i?, ?)+-?\d[\d./]*i?)"),
      term(R"([\da-z)] ?[+=<>] ?[-\da-z(]|(?:\b|\d)[a-z] ?- ?(?:\d|[a-z]\b)|)"
           R"(\d ?- ?\d*[a-z]\b|\d[xyz]\b)");
  if (RE2::PartialMatch(text, latex)) return true;
  return !RE2::PartialMatch(text, word) &&
         (boxed || RE2::FullMatch(text, tuple) || RE2::PartialMatch(text, term));
}

}  // namespace

Grading GradingFor(const Reference& reference, bool boxed) {
  static const RE2 letter("[A-J]"), listed(R"((?s)\bA\b.*\bB\b|\ba[.)].*\bb[.)])");
  const auto all = [&](auto test) { return std::ranges::all_of(reference.accepted, test); };
  const bool lettered = all([](const auto& text) { return RE2::FullMatch(text, letter); });
  if (!reference.options.empty() || (lettered && RE2::PartialMatch(reference.question, listed)))
    return Grading::kChoice;
  static const RE2 pair(R"(-?\d+,\d\d?)");  // LaTeX has no decimal commas
  if (boxed && all([](const auto& text) { return RE2::FullMatch(text, pair); }))
    return Grading::kFormula;
  if (all([](const auto& text) { return WholeNumber(text).has_value(); })) return Grading::kNumber;
  return all([&](const auto& text) { return IsFormula(text, boxed); }) ? Grading::kFormula
                                                                       : Grading::kText;
}

std::string InstructionFor(const Reference& reference) {
  if (!reference.options.empty())
    return "End your reply with \"The answer is (X)\", where X is the letter of your choice.";
  if (IsClosed(reference))
    return R"(End your reply with "The answer is yes" or "The answer is no".)";
  if (reference.grading == Grading::kNumber)
    return "End your reply with \"The answer is N\", where N is a number.";
  return reference.grading == Grading::kFormula ? "Put your final result into \\boxed{}." : "";
}

}  // namespace decentd::evaluation
