// Splits a command line, if bash, zsh and dash all read it literally. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace decentd::hook {

using Words = std::vector<std::string>;  // a program and its arguments, without quotes

// The commands between |, ||, && and ;. No value for all other syntax, such as a substitution,
// redirection, wildcard, escape, comment, line break or job in the background.
std::optional<std::vector<Words>> LiteralCommands(std::string_view line);

}  // namespace decentd::hook
