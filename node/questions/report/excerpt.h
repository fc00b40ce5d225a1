// The beginning of an answer on one line, for a list of results. Pure, thread-safe.
#pragma once

#include <string>
#include <string_view>

namespace decentd {

// A shortened text ends in "…".
std::string LiteralExcerpt(std::string_view text);
// Also without the marks of Markdown. Operators, as in 2**3 or "> 5", stay.
std::string PlainExcerpt(std::string_view markdown);

}  // namespace decentd
