// The flags of release 31b3fe3. They are hidden in --help, and each one prints a warning.
#pragma once

#include <string>
#include <vector>

#include "tools/decentctl/base/context.h"

namespace decentd {

// REQUIRES of all functions: the command already has its present options. The old flags then see
// their values. All arguments live as long as the command.

// `more_settings` receives further lines for node.yaml.
void AddOldInitFlags(CLI::App* init, const Context& context, std::string& http_listen,
                     std::string& more_settings);
void AddOldClientFlags(CLI::App* init, const Context& context, std::vector<std::string>& nodes);
// For the whole program.
void AddOtherOldFlags(CLI::App& app, const Context& context);

}  // namespace decentd
