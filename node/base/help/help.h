// Gives a program -h, --help and its manual, from the definitions of its command line.
#pragma once

#include <span>
#include <string_view>

#include "CLI/CLI.hpp"
#include "node/base/help/page.h"

namespace decentd::help {

// A section of the help. The first group that names an option or a command has it. The others count
// as common: they come first, and -h shows them.
struct Group {
  std::string_view commands;  // with commas; if empty, each command that has all `names`
  std::string_view title;
  std::string_view names;  // with spaces
};

// Also adds the hidden option --manual man|markdown. Call it before adding commands, which inherit
// the flags. `groups` must outlive `app`.
void AddHelp(CLI::App& app, std::span<const Group> groups = {});

// For standard output. COLUMNS precedes the terminal's width.
Style StyleOfOutput();

}  // namespace decentd::help
