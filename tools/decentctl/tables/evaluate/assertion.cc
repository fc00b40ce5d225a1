#include "tools/decentctl/tables/evaluate/assertion.h"

#include <re2/re2.h>

#include "tools/decentctl/tables/cells.h"

namespace decentd::evaluation {

std::optional<Reference> ReadAssertion(const std::string& cell) {
  using re2::RE2;
  static const RE2 typed(R"((?s)([a-z]+(?:-[a-z0-9]+)*)(?:\([\d.]+\))?(?::(.*))?)"),
      contains(R"((i?)contains(-any)?)"), special(R"([\\^$.|?*+()\[\]{}])"),
      with_value(R"(.*-.*|equals|i?contains|regex|javascript|fn|eval|python|ruby|file|grade|pi|)"
                 R"(similar|factuality|classifier|moderation|webhook|cost|latency|levenshtein|)"
                 R"(perplexity|bleu|gleu|meteor)"),
      without_value(R"((?:not-)?(?:(?:is|contains|context)-.*|answer-relevance))");
  std::string type, value, ignore_case, any;
  if (!RE2::FullMatch(cell, typed, &type, &value)) return std::nullopt;
  if (!RE2::FullMatch(type, cell == type ? without_value : with_value)) return std::nullopt;
  value = std::string(Trim(value));
  const bool is_contains = RE2::FullMatch(type, contains, &ignore_case, &any);
  if (value.empty() ||
      (!is_contains && type != "equals" && type != "regex" && type != "starts-with")) {
    throw BadRow("the assertion '", OneLine(cell, 60), "' is not supported; use --grader");
  }
  if (type == "equals") return Reference{Grading::kExact, {value}};
  if (type == "regex") return Reference{Grading::kRegex, {value}};
  RE2::GlobalReplace(&value, special, R"(\\\0)");
  const char* prefix = !is_contains ? "^" : ignore_case.empty() ? "" : "(?i)";
  Reference reference{Grading::kRegex};
  for (const std::string_view part : Split(value, any.empty() ? '\0' : ',')) {
    if (!IsBlank(part)) reference.accepted.push_back(Concat(prefix, Trim(part)));
  }
  return reference;
}

}  // namespace decentd::evaluation
