// The commands `hook`, `hook install` and `hook uninstall`.
#pragma once

#include <string>

#include "tools/decentctl/context.h"
#include "tools/decentctl/online_setup.h"

namespace decentd::hook {

inline constexpr char kCommandName[] = "hook";
// The agents run the call after each other failure of a hook.
inline constexpr ExitCode kBlocksCall{2};

inline constexpr char kClaudeCodeName[] = "claude-code";
inline constexpr char kCodexName[] = "codex";

struct HookOptions : OnlineOptions {
  std::string agent{};
  std::string timeout = "2m";
  bool allow = false, allow_missing = false;
  // Of install and uninstall:
  std::string settings{}, tools{};
  bool project = false;
};

void AddHookCommands(CLI::App& app, Context& context);

// Prepares the options for a run in the agent's folder: paths become absolute.
HookOptions WithAbsolutePaths(HookOptions options);

// Reads the event, and prints the decision. After the timeout, it ends the process.
ExitCode RunHook(const Context& context, const HookOptions& options);

ExitCode InstallHook(const Context& context, const HookOptions& options);
ExitCode UninstallHook(const Context& context, const HookOptions& options);

}  // namespace decentd::hook
