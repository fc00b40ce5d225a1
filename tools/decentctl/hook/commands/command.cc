// The command line of decentctl hook.
#include <memory>

#include "node/base/text/text.h"
#include "tools/decentctl/hook/commands/commands.h"

namespace decentd::hook {
namespace {

constexpr char kJudgeHelp[] = "risky skips edits in the project, and commands that only read";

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

void AddLogCommands(CLI::App* hook, Context& context) {
  auto options = std::make_shared<LogOptions>();
  CLI::App* log = hook->add_subcommand("log", "List the judged calls, with decisions and costs");
  log->add_option("--limit", options->limit, "Number of the latest calls (default: all)")
      ->check(CLI::PositiveNumber);
  AddJsonFlag(log, options->json);
  SetExamples(log, {"decentctl hook log", "decentctl hook log --limit 5 --json"});
  SetAction(log, context, [&context, options] { return ShowLog(context, *options); });

  auto allowed = std::make_shared<AllowOptions>();
  CLI::App* allow = hook->add_subcommand("allow", "Let a held or denied call pass once");
  allow->add_option("id", allowed->id, "The call's id in 'decentctl hook log'")->required();
  auto* always =
      allow->add_flag("--always", allowed->always,
                      "Let this command pass in its project whenever no skipped edit is unread");
  allow->add_flag("--revoke", allowed->revoke, "Undo --always")->excludes(always);
  SetExamples(allow,
              {"decentctl hook allow 3f9a1c07b2e4", "decentctl hook allow --always 3f9a1c07b2e4"});
  SetAction(allow, context, [&context, allowed] { return AllowCall(context, *allowed); });

  auto duration = std::make_shared<std::string>();
  CLI::App* pause = hook->add_subcommand("pause", "Let all calls pass without judges for a time");
  pause->add_option("duration", *duration, "Such as 1h; 0 ends the pause")->required();
  SetExamples(pause, {"decentctl hook pause 1h", "decentctl hook pause 0"});
  SetAction(pause, context, [&context, duration] { return PauseHook(context, *duration); });
}

}  // namespace

void AddRunOptions(CLI::App* hook, HookOptions& options) {
  AddAgentOption(hook, options, "The agent (default: recognised from the event)");
  AddJudgingOptions(hook, options);
  hook->add_option("--judge", options.judge, Concat(kJudgeHelp, " (default: all)"))
      ->check(CLI::IsMember({kJudgeAll, kJudgeRisky}));
  hook->add_option(
          "--judge-model", options.judge_models,
          "Ask only judges with these models, and hold each call if one is lost. Repeatable")
      ->allow_extra_args(false);
  hook->add_option("--judge-member", options.judge_members,
                   "The same for the names of members. Repeatable")
      ->allow_extra_args(false);
}

void AddHookCommands(CLI::App& app, Context& context) {
  auto options = std::make_shared<HookOptions>();
  CLI::App* hook = app.add_subcommand(
      kCommandName, "Let the council judge a call of Claude Code or Codex, from standard input");
  hook->require_subcommand(0, 1);
  AddRunOptions(hook, *options);

  CLI::App* install = hook->add_subcommand(
      "install", "Add the hook to the agent's settings, or renew it with its options");
  AddFileOptions(install, *options);
  install
      ->add_option("--tools", options->tools,
                   "Regular expression for the judged tools (default: those that can change or "
                   "send something)")
      ->type_name("REGEX");
  install
      ->add_option("--judge", options->judge,
                   Concat(kJudgeHelp, " (default: risky, and all with --tools)"))
      ->check(CLI::IsMember({kJudgeAll, kJudgeRisky}));
  AddJudgingOptions(install, *options);
  install->add_flag("--reset", options->reset, "Forget the options of the earlier installation");
  SetExamples(install, {"decentctl hook install", "decentctl hook install --agent codex",
                        "decentctl hook install --project --tools Bash --allow"});
  SetAction(install, context, [&context, options, install] {
    const absl::StatusOr<HookOptions> all = WithEarlierOptions(context, *install, *options);
    return all.ok() ? InstallHook(context, *all) : context.Fail(all.status());
  });

  CLI::App* uninstall = hook->add_subcommand("uninstall", "Undo 'decentctl hook install'");
  AddFileOptions(uninstall, *options);
  SetExamples(uninstall, {"decentctl hook uninstall", "decentctl hook uninstall --agent codex"});
  SetAction(uninstall, context, [&context, options] { return UninstallHook(context, *options); });

  AddLogCommands(hook, context);

  SetExamples(hook,
              {"decentctl hook install", "decentctl hook log", "decentctl hook < event.json"});
  SetAction(hook, context, [&context, options, hook] {
    return hook->get_subcommands().empty() ? RunHook(context, *options) : context.exit;
  });
}

}  // namespace decentd::hook
