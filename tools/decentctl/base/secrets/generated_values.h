// Finds the passwords of generators, whatever their symbols. They are those NamedValues that read
// neither as code, nor as a template, a pattern, a path or an address. Pure.
#pragma once

#include <string_view>
#include <vector>

namespace decentd::key_forms {

// Parts of the text without white space. They can overlap, and can contain a shell's syntax.
std::vector<std::string_view> GeneratedValues(std::string_view text);

}  // namespace decentd::key_forms
