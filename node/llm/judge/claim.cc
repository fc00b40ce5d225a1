#include "node/llm/judge/claim.h"

#include <re2/re2.h>

#include "node/core/limits.h"
#include "node/text/text.h"

namespace decentd::llm {

std::string PlainResult(const std::string& answer) {
  static const re2::RE2 decoration(R"(^[\s"'`*]+|[\s"'`*.\x{3002}]+$)");
  static const re2::RE2 spaces(R"(\s+)");
  static const re2::RE2 labels(
      R"(^(?:(?:the|in|it|is|was|year|number|option|choice|(?:final )?answer|result):? )+)");
  static const re2::RE2 letter(R"(^\(?([a-z])\)$)");
  // Two zeros at most, because 1.000 is a thousand in many languages.
  static const re2::RE2 zeros(R"(^(-?\d+)\.00?$)");
  std::string text = LowerCase(answer);
  re2::RE2::GlobalReplace(&text, decoration, "");
  re2::RE2::GlobalReplace(&text, spaces, " ");
  re2::RE2::Replace(&text, labels, "");
  re2::RE2::GlobalReplace(&text, decoration, "");
  re2::RE2::Replace(&text, letter, R"(\1)");
  re2::RE2::Replace(&text, zeros, R"(\1)");
  return text.size() > limits::kMaxClaimBytes ? "" : text;
}

std::string ComparableClaim(const std::string& claim) {
  static const re2::RE2 no_result(
      R"([\pP\s<>]*(?:(?:(?:the|this|final|no|not|is|an?) )*)"
      R"((?:result|claim|solution|reason|answer|string|text|n|n/?a|none|null|unknown|unclear|applicable|empty|)"
      R"((?:in)?correct|(?:in)?accurate|right|wrong|good|bad|ok|pass|fail|same)(?: |\b))*)"
      R"([\pP\s<>]*)");
  const std::string text = PlainResult(claim);
  return re2::RE2::FullMatch(text, no_result) ? "" : text;
}

}  // namespace decentd::llm
