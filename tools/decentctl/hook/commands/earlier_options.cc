// A repeated `hook install` keeps the options that the user does not name again.
#include <filesystem>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_replace.h"
#include "node/base/text/text.h"
#include "node/config/node_config.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/hook/commands/commands.h"
#include "tools/decentctl/hook/install/settings.h"
#include "tools/decentctl/hook/journal.h"
#include "tools/decentctl/hook/shell_words.h"

namespace decentd::hook {
namespace {

// No value after an edit that only a shell can read, or with an unknown option.
std::optional<HookOptions> OptionsOfInstalled(const InstalledHook& installed) {
  // LiteralCommands reads only the second form of a quoted apostrophe.
  const auto commands =
      LiteralCommands(absl::StrReplaceAll(installed.command, {{R"('\'')", R"('"'"')"}}));
  if (!commands) return std::nullopt;
  const Words& words = commands->front();
  if (words.size() < 2 || words[1] != kCommandName) return std::nullopt;
  HookOptions options;
  CLI::App parser;
  AddRunOptions(&parser, options);
  try {
    parser.parse(Words(words.rbegin(), words.rend() - 2));  // CLI11 reads from the back
  } catch (const CLI::ParseError&) {
    return std::nullopt;
  }
  if (options.judge.empty()) options.judge = kJudgeAll;
  if (installed.matcher != DefaultTools(options)) {
    options.tools = installed.matcher.empty() ? ".*" : installed.matcher;
  }
  return options;
}

// The options of a council stay together, so that its API key reaches no other one.
void KeepCouncil(const Context& context, const HookOptions& earlier, HookOptions& options) {
  HookOptions named = options;
  if (named.config.empty())
    named.config = ProcessEnvironment()("DECENTD_CLIENT_CONFIG").value_or("");
  if (!named.config.empty() && WithAbsolutePaths(named).config != earlier.config) return;
  if (!options.nodes.empty() && options.nodes != earlier.nodes) return;
  if (std::error_code ignored;
      !earlier.config.empty() && !std::filesystem::exists(earlier.config, ignored)) {
    context.err << "The earlier council, " << PrintableLine(earlier.config)
                << ", does not exist, so the hook gets your default one.\n";
    return;
  }
  options.config = earlier.config;
  options.nodes = earlier.nodes;
  if (options.roster.empty()) options.roster = earlier.roster;
  if (options.api_key_file.empty()) options.api_key_file = earlier.api_key_file;
  if (options.tls_authority.empty()) options.tls_authority = earlier.tls_authority;
}

}  // namespace

absl::StatusOr<HookOptions> WithEarlierOptions(const Context& context, const CLI::App& install,
                                               HookOptions given) {
  const std::string file = SettingsFile(given).value_or("");  // InstallHook reports both errors
  const auto installed = InstalledHooks(file).value_or(std::vector<InstalledHook>());
  if (given.reset || installed.empty()) return given;
  const auto refuse = [&](const char* why) {
    return InvalidArgument("cannot keep the options of the hook in ", PrintableLine(file), ": ",
                           why, "; add --reset and your options");
  };
  // A cloned project can bring an entry that names a stranger's council.
  const bool is_own_file = !given.project && given.settings.empty();
  if (!is_own_file && !Journal().WasInstalled(installed.back().command)) {
    return refuse("its command can be from a stranger");
  }
  const std::optional<HookOptions> earlier = OptionsOfInstalled(installed.back());
  if (!earlier) return refuse("its command was edited");

  std::vector<std::string> kept;
  const auto keep = [&]<class Value>(const char* flag, Value HookOptions::*option) {
    if (install.count(flag) > 0 || given.*option == *earlier.*option) return;
    given.*option = *earlier.*option;
    kept.emplace_back(flag);
  };
  if (!given.settings.empty()) keep("--agent", &HookOptions::agent);
  // New tools get their own default, which judges all their calls.
  const bool has_new_tools = !given.tools.empty() && given.tools != earlier->tools;
  keep("--tools", &HookOptions::tools);
  const char* usual_judge = given.tools.empty() ? kJudgeRisky : kJudgeAll;
  if (!has_new_tools && earlier->judge != usual_judge) keep("--judge", &HookOptions::judge);
  keep("--timeout", &HookOptions::timeout);
  keep("--allow", &HookOptions::allow);
  keep("--allow-missing", &HookOptions::allow_missing);
  KeepCouncil(context, *earlier, given);
  if (!kept.empty()) {
    context.err << "Keeping the earlier " << Join(kept, ", ") << ". To drop them, add --reset.\n";
  }
  return given;
}

}  // namespace decentd::hook
