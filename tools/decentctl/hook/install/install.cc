// decentctl hook install and uninstall.
#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/time/time.h"
#include "node/base/process/own_program.h"
#include "node/base/process/run_program.h"
#include "node/base/text/home_path.h"
#include "node/base/text/pattern.h"
#include "node/base/text/text.h"
#include "node/config/client_config.h"
#include "node/questions/asking/old_roster.h"
#include "tools/decentctl/base/council_choice.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/hook/hook.h"
#include "tools/decentctl/hook/install/matcher.h"
#include "tools/decentctl/hook/install/settings.h"
#include "tools/decentctl/hook/journal.h"
#include "tools/decentctl/hook/judges.h"

namespace decentd::hook {
namespace {

// The agent's time limit must end after the hook's, also on a busy machine.
constexpr int64_t kSpareSeconds = 30;

struct AgentFiles {
  const char* folder_variable;
  const char* folder;
  const char* of_user;
  const char* of_project;
  const char* tools;
};

// The expression lists the exceptions, so that it covers future tools. A subagent's calls have
// their own events.
constexpr AgentFiles kClaudeCodeFiles{
    "CLAUDE_CONFIG_DIR", ".claude", "settings.json", "settings.local.json",
    "^(?!(Read|Glob|Grep|LSP|WebSearch|ToolSearch|Agent|Task|Skill|AskUserQuestion|EnterPlanMode|"
    "ExitPlanMode|TodoWrite|Task(Create|Get|List|Output|Update)|CronList|ListAgents|"
    "ListMcpResourcesTool|ReadMcpResourceTool|StructuredOutput)$).*"};
// The regular expressions of Codex cannot list exceptions.
constexpr AgentFiles kCodexFiles{"CODEX_HOME", ".codex", "hooks.json", "hooks.json",
                                 "^(Bash|apply_patch|write_stdin|mcp__.*)$"};

const AgentFiles& FilesOf(const HookOptions& options) {
  return options.agent == kCodexName ? kCodexFiles : kClaudeCodeFiles;
}

std::vector<std::string> CommandOf(const std::string& program, const HookOptions& options) {
  std::vector<std::string> words = {program, "hook"};
  const auto add = [&](const char* flag, const std::string& value) {
    if (!value.empty()) words.insert(words.end(), {flag, value});
  };
  add("--agent", options.agent);
  add("--timeout", options.timeout);
  add("--judge", options.judge);
  for (const std::string& model : options.judge_models) add("--judge-model", model);
  for (const std::string& member : options.judge_members) add("--judge-member", member);
  for (std::string& word : FlagsOf(options)) words.push_back(std::move(word));
  if (options.allow) words.emplace_back("--allow");
  if (options.allow_missing) words.emplace_back("--allow-missing");
  return words;
}

// The client.yaml that other commands use now. Without one, the user's own, which `up` never
// writes. Empty without a home folder.
std::string PresentConfig(const std::string& flag) {
  const std::string selected = SelectedClientFile(flag);
  const std::string folder = UserConfigDirectory(ProcessEnvironment());
  return !selected.empty() || folder.empty() ? selected : folder + "/client.yaml";
}

// uvx and `pipx run` mark their caches as bford.info/cachedir describes. A permanent environment of
// Python can have this tag too.
bool IsInCache(std::filesystem::path path) {
  for (std::error_code error; path.has_relative_path(); path = path.parent_path()) {
    if (exists(path / "CACHEDIR.TAG", error) && !exists(path / "pyvenv.cfg", error)) return true;
  }
  return false;
}

// Installing and uninstalling leave such an entry as it is.
bool HasCustomHook(const std::string& file) {
  const absl::StatusOr<std::vector<InstalledHook>> custom = CustomHooks(file);
  return custom.ok() && !custom->empty();
}

constexpr char kCustomHookStays[] =
    "your own entry in this file still starts 'decentctl hook'; delete it with an editor";

}  // namespace

std::string WarningAboutCodex() {
  constexpr int kFirstWithFolder = 166;  // openai/codex, issue 32360
  static const auto kVersion = LazyPattern(R"(codex\S* 0\.(\d+)\.)");
  const auto codex = RunProgram({"codex", "--version"}, "",
                                {.time = std::chrono::seconds(20), .output_bytes = 4096});
  int minor = 0;
  if (!codex.ok() || !re2::RE2::PartialMatch(codex->output, *kVersion, &minor) ||
      minor >= kFirstWithFolder) {
    return "";
  }
  return Concat("Codex 0.", minor,
                " hides the working folder of a call, so the hook can judge or skip it for the "
                "wrong folder; the hook needs Codex 0.",
                kFirstWithFolder, " or later");
}

std::string DefaultTools(const HookOptions& options) { return FilesOf(options).tools; }

absl::StatusOr<std::string> SettingsFile(const HookOptions& options) {
  const AgentFiles& files = FilesOf(options);
  if (!options.settings.empty()) return options.settings;
  if (options.project) return Concat(files.folder, "/", files.of_project);
  const auto variable = [](const char* name) {
    const char* value = std::getenv(name);  // NOLINT(concurrency-mt-unsafe): one thread
    return std::string(value == nullptr ? "" : value);
  };
  const std::string folder = variable(files.folder_variable), home = variable("HOME");
  if (const std::string problem = HomePathProblem(folder); !problem.empty()) {
    return InvalidArgument(files.folder_variable, ": ", problem);
  }
  if (!folder.empty()) return Concat(folder, "/", files.of_user);
  if (!home.empty()) return Concat(home, "/", files.folder, "/", files.of_user);
  return absl::NotFoundError("HOME is not set; name the agent's file with --settings");
}

absl::StatusOr<OnlineSetup> SetUpCouncil(const HookOptions& options) {
  absl::StatusOr<OnlineSetup> setup = SetUpOnline(options, Invocation());
  if (!setup.ok()) return setup;
  if (!setup->config || !setup->roster) {
    return InvalidArgument(
        "the hook needs a client.yaml with a roster; run 'decentctl client init'");
  }
  // The hook would hold each call that needs a judge.
  if (absl::Status recent = CheckRosterVersion(setup->roster->parameters().version); !recent.ok()) {
    return recent;
  }
  return setup;
}

HookOptions WithAbsolutePaths(HookOptions options) {
  for (std::string* path :
       {&options.config, &options.roster, &options.api_key_file, &options.tls_authority}) {
    if (!path->empty()) *path = std::filesystem::absolute(*path).string();
  }
  return options;
}

ExitCode InstallHook(const Context& context, const HookOptions& given) {
  const absl::StatusOr<absl::Duration> timeout = ParseTimeout(given.timeout);
  if (!timeout.ok()) {
    return context.Fail(ExitCode::kUsage, "--timeout: " + MessageOf(timeout.status()));
  }
  const bool codex = given.agent == kCodexName;
  if (codex && given.allow) {
    return context.Fail(ExitCode::kUsage, "Codex does not let a hook allow a call; omit --allow");
  }
  const auto unknown = CheckMatcher(given.tools, codex ? Agent::kCodex : Agent::kClaudeCode);
  if (!unknown.ok())
    return context.Fail(ExitCode::kUsage, "--tools: " + MessageOf(unknown.status()));
  if (!unknown->empty()) context.Warn("--tools has unknown tools: " + Join(*unknown, ", "));
  if (const auto choice = ChooseCouncil(given.config, given.nodes); !choice.ok()) {
    return context.Fail(choice.status());
  }
  HookOptions options = given;
  if (options.judge.empty()) options.judge = given.tools.empty() ? kJudgeRisky : kJudgeAll;
  options.config = PresentConfig(given.config);
  options = WithAbsolutePaths(std::move(options));
  const absl::StatusOr<OnlineSetup> setup = SetUpCouncil(options);
  if (setup.ok()) {
    NameJudges(*setup->roster, options);
  } else if (!given.config.empty() || options.config.empty()) {
    return context.Fail(setup.status());
  } else {
    context.Warn(Concat("each judged call will be held: ", MessageOf(setup.status()),
                        "\n  After 'decentctl up' or 'join', install the hook again."));
  }
  const absl::StatusOr<std::string> file = SettingsFile(options);
  if (!file.ok()) return context.Fail(file.status());
  const absl::StatusOr<std::filesystem::path> program = OwnProgram();
  if (!program.ok()) return context.Fail(ExitCode::kError, program.status());
  if (IsInCache(*program)) {
    return context.Fail(ExitCode::kConfiguration,
                        Concat(program->native(),
                               " is in a cache, and each call would be blocked after its removal; "
                               "install decentd permanently, for example with 'uv tool install'"));
  }
  const Installation installation{CommandOf(*program, options),
                                  options.tools.empty() ? FilesOf(options).tools : options.tools,
                                  absl::ToInt64Seconds(*timeout + absl::Seconds(kSpareSeconds))};
  if (!IsValidUtf8(Join(installation.command, " ") + installation.matcher)) {
    return context.Fail(ExitCode::kUsage, "a path or an option is not UTF-8, which JSON requires");
  }
  const absl::StatusOr<SettingsChange> change = ChangeSettings(*file, installation);
  if (!change.ok()) return context.Fail(change.status());
  if (const absl::Status noted = Journal().AddInstalled(ShellLineOf(installation)); !noted.ok()) {
    context.Warn("the hook can neither log nor skip edits: " + MessageOf(noted));
  }
  if (std::ranges::count(options.judge_models, "scripted") > 0) {
    context.Warn("scripted judges only imitate a model, so they protect nothing");
  }
  context.out << (change->changed ? "Added the hook to " : "The hook is already in ")
              << PrintableLine(*file) << "\n"
              << (codex ? "Codex SKIPS the hook until you trust it: start Codex, and enter /hooks."
                        : "Restart Claude Code, and enter /hooks to see the hook.")
              << "\n";
  if (!options.judge_models.empty()) {
    context.out << context.screen.Entry(
                       "Judges  ",
                       Join(options.judge_models, ", ") +
                           ". They receive each judged call, and parts of the conversation.")
                << "Council " << PrintableLine(options.config) << "\n";
  }
  if (const std::string old = codex ? WarningAboutCodex() : ""; !old.empty()) context.Warn(old);
  if (Journal().IsPaused()) context.Warn("the hook is paused; run 'decentctl hook pause 0'");
  if (change->hooks_disabled) context.Warn("disableAllHooks in this file turns the hook off");
  if (HasCustomHook(*file)) context.Warn(kCustomHookStays);
  return ExitCode::kOk;
}

ExitCode UninstallHook(const Context& context, const HookOptions& options) {
  const absl::StatusOr<std::string> file = SettingsFile(options);
  if (!file.ok()) return context.Fail(file.status());
  const absl::StatusOr<SettingsChange> change = ChangeSettings(*file, std::nullopt);
  if (!change.ok()) return context.Fail(change.status());
  const bool custom = HasCustomHook(*file);
  const char* absent = custom ? "No installed hook is in " : "The hook is not in ";
  context.out << (change->changed ? "Removed the hook from " : absent) << PrintableLine(*file)
              << "\n";
  if (custom) context.Warn(kCustomHookStays);
  return ExitCode::kOk;
}

}  // namespace decentd::hook
