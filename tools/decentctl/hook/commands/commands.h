// The command `hook` and its subcommands.
#pragma once

#include <cstdint>
#include <limits>
#include <string>

#include "tools/decentctl/hook/hook.h"

namespace decentd::hook {

struct LogOptions {
  uint32_t limit = std::numeric_limits<uint32_t>::max();
  bool json = false;
};

struct AllowOptions {
  std::string id{};
  bool always = false, revoke = false;
};

void AddHookCommands(CLI::App& app, Context& context);

// The options of `hook` itself, which an installation writes into the agent's settings.
void AddRunOptions(CLI::App* hook, HookOptions& options);

// Adds the options of the installed hook that the parsed command `install` does not name.
// INVALID_ARGUMENT if they are unreadable.
absl::StatusOr<HookOptions> WithEarlierOptions(const Context& context, const CLI::App& install,
                                               HookOptions given);

// Reads the event, and prints the decision. After the timeout, it ends the process.
ExitCode RunHook(const Context& context, const HookOptions& options);

ExitCode ShowLog(const Context& context, const LogOptions& options);
ExitCode AllowCall(const Context& context, const AllowOptions& options);
ExitCode PauseHook(const Context& context, const std::string& duration);

}  // namespace decentd::hook
