// Writes the groups of a LaTeX formula as they are written in plain text. Pure, thread-safe.
#pragma once

#include <string>
#include <string_view>

namespace decentd::evaluation {

// Fractions get a slash, and arguments get parentheses where they need them: \frac{x^{2}}{2\pi}
// becomes x^2/(2\pi). REQUIRES: a formula without spaces.
std::string WithoutBraces(std::string_view formula);

}  // namespace decentd::evaluation
