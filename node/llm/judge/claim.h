// The CLAIM that a node signs for an answer. The rule compares the claims of one sheet byte for
// byte (docs/SPEC.md, section 8), so equal results need one spelling. Pure, thread-safe.
#pragma once

#include <string>

namespace decentd::llm {

// In lower case, without decoration and leading labels: "The year 1648." becomes "1648". Units and
// all other words stay, because "1648 BC" is another result. Empty for long texts.
std::string PlainResult(const std::string& answer);

// The same for a judge's words. Empty also for placeholders and grades such as "correct", which
// weak models write for answers with different results.
std::string ComparableClaim(const std::string& claim);

}  // namespace decentd::llm
