// Tells the names that programmers write from random letters and digits. Pure.
#pragma once

#include <string_view>

namespace decentd::key_forms {

// The log-likelihood ratio of a programmer's name against random letters and digits. At most about
// one in 2^n such keys reaches n bits.
double BitsForName(std::string_view text);

}  // namespace decentd::key_forms
