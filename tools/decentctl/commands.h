// The command groups of decentctl that need no node. Each function adds its commands to `app`.
#pragma once

#include "CLI/CLI.hpp"
#include "tools/decentctl/base/context.h"

namespace decentd {

void AddUpCommands(CLI::App& app, Context& context);          // up, down
void AddModelsCommand(CLI::App& app, Context& context);       // models
void AddKeysCommands(CLI::App& app, Context& context);        // keys set, list, remove
void AddContainersCommand(CLI::App& app, Context& context);   // setup-containers
void AddInitCommands(CLI::App& app, Context& context);        // init, card
void AddJoinCommand(CLI::App& app, Context& context);         // join
void AddRosterCommands(CLI::App& app, Context& context);      // roster create, add, replace, remove, show
void AddConfigCommands(CLI::App& app, Context& context);      // config show, check
void AddClientCommands(CLI::App& app, Context& context);      // client init
void AddKeyCommands(CLI::App& app, Context& context);         // key show, passphrase
void AddCompletionCommands(CLI::App& app, Context& context);  // completion bash

}  // namespace decentd
