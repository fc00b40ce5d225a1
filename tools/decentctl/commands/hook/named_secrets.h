// Finds the secrets in a tool's result by the name before them, whatever their own form. A result
// does not run, so a harmless value that is found too costs the judges little. Pure.
#pragma once

#include <string_view>
#include <vector>

namespace decentd::hook {

// Parts of the text in their order, which do not overlap. The text can have JSON's escapes, and the
// prefixes with which agents, grep and diff begin a line.
std::vector<std::string_view> NamedSecrets(std::string_view text);

}  // namespace decentd::hook
