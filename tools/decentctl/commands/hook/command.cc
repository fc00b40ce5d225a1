// The command line of decentctl hook.
#include <memory>

#include "tools/decentctl/commands/hook/hook.h"

namespace decentd::hook {
namespace {

void AddAgentOption(CLI::App* command, HookOptions& options, const char* help) {
  command->add_option("--agent", options.agent, help)
      ->check(CLI::IsMember({kClaudeCodeName, kCodexName}));
}

void AddJudgingOptions(CLI::App* command, HookOptions& options) {
  AddOnlineOptions(command, options);
  command->add_option("--timeout", options.timeout, "Time after which the user is asked instead")
      ->capture_default_str();
  command->add_flag("--allow", options.allow,
                    "If no judge objects, run the call without the agent's own question");
  command->add_flag("--allow-missing", options.allow_missing,
                    "Do not hold a call because a judge is unavailable");
}

void AddFileOptions(CLI::App* command, HookOptions& options) {
  AddAgentOption(command, options, "The agent (default: claude-code)");
  auto* file = command->add_option("--settings", options.settings,
                                   "The agent's settings file (default: that of the user)");
  command->add_flag("--project", options.project, "Use the settings of the current folder")
      ->excludes(file);
}

}  // namespace

void AddHookCommands(CLI::App& app, Context& context) {
  auto options = std::make_shared<HookOptions>();
  CLI::App* hook = app.add_subcommand(
      kCommandName, "Let the council judge a call of Claude Code or Codex, from standard input");
  hook->require_subcommand(0, 1);
  AddAgentOption(hook, *options, "The agent (default: recognised from the event)");
  AddJudgingOptions(hook, *options);

  CLI::App* install = hook->add_subcommand("install", "Add the hook to the agent's settings");
  AddFileOptions(install, *options);
  install->add_option("--tools", options->tools,
                      "Regular expression for the judged tools (default: those that can change or "
                      "send something)");
  AddJudgingOptions(install, *options);
  SetExamples(install, {"decentctl hook install", "decentctl hook install --agent codex",
                        "decentctl hook install --project --tools Bash --allow"});
  SetAction(install, context, [&context, options] { return InstallHook(context, *options); });

  CLI::App* uninstall = hook->add_subcommand("uninstall", "Undo 'decentctl hook install'");
  AddFileOptions(uninstall, *options);
  SetExamples(uninstall, {"decentctl hook uninstall", "decentctl hook uninstall --agent codex"});
  SetAction(uninstall, context, [&context, options] { return UninstallHook(context, *options); });

  SetExamples(hook, {"decentctl hook install", "decentctl hook < event.json"});
  SetAction(hook, context, [&context, options, hook] {
    return hook->get_subcommands().empty() ? RunHook(context, *options) : context.exit;
  });
}

}  // namespace decentd::hook
