// The CLAIM that a node signs for an answer. The rule compares the claims of one sheet byte for
// byte (docs/SPEC.md, section 8), so equal results need one spelling. Pure, thread-safe.
#pragma once

#include <string>
#include <string_view>

namespace decentd::llm {

// Without enclosing marks and leading labels, and with ordinary words in lower case: "The year
// 1648." becomes "1648". Units, symbols and all other words stay, because "1648 BC" is another
// result, and "5 mW" is not "5 MW". Empty for long texts.
std::string PlainResult(std::string_view answer);

// The same for a judge's words about `answer`. Empty also for placeholders, and for a grade such as
// "right" that the answer lacks. Weak models write these for answers with different results.
std::string ComparableClaim(std::string_view claim, std::string_view answer);

}  // namespace decentd::llm
