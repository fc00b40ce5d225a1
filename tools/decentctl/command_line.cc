#include "tools/decentctl/command_line.h"

#include <unistd.h>

#include <algorithm>
#include <iostream>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "CLI/CLI.hpp"
#include "tools/decentctl/base/context.h"
#include "tools/decentctl/base/exit_codes.h"
#include "tools/decentctl/commands.h"
#include "tools/decentctl/commands/hook/hook.h"
#include "tools/decentctl/compat/flags.h"
#include "tools/decentctl/online_commands.h"

namespace decentd {
namespace {

using AddCommands = void (*)(CLI::App& app, Context& context);

// In the order of --help. AddRosterChangeCommands needs the command that AddRosterCommands adds.
constexpr AddCommands kCommandGroups[] = {
    AddUpCommands,         AddModelsCommand,  AddKeysCommands,         AddInitCommands,
    AddJoinCommand,        AddRosterCommands, AddRosterChangeCommands, AddConfigCommands,
    AddClientCommands,     AddKeyCommands,    AddAskCommands,          AddMcpCommand,
    hook::AddHookCommands, AddRoundsCommands, AddProofCommands,        AddNodeCommands,
    AddMembersCommand,     AddAuditCommand,   AddEvidenceCommands,     AddOperatorCommands,
    AddDatabaseCommands,   AddDoctorCommand,  AddDrillCommand,         AddContainersCommand,
    AddCompletionCommands,
};

constexpr char kFirstSteps[] =
    R"(decentctl asks a council of language models, and verifies its decisions.

  decentctl models                  list the models that you can use
  decentctl up MODEL MODEL MODEL    start a council on this machine
  decentctl ask "QUESTION"          ask it
  decentctl ask -c "FOLLOW-UP"      continue the last conversation
  decentctl explain                 show why the last answer won
  decentctl members                 compare the models
  decentctl evaluate --sample       test the council with 20 questions
  decentctl doctor                  find problems
  decentctl down                    stop the council

'decentctl up --help' lists all providers, and 'decentctl --help' all commands.
)";

// A group's name alone, or with "list" or "ls", runs this command of the group.
constexpr std::pair<std::string_view, const char*> kDefaultCommands[] = {
    {"rounds", "ls"}, {"evidence", "ls"},     {"roster", "show"}, {"config", "show"},
    {"key", "show"},  {"completion", "bash"}, {"keys", "list"},
};

// In reverse order, as CLI11 expects them. REQUIRES: there is an argument.
std::vector<std::string> WordsToParse(int argc, char** argv) {
  std::vector<std::string> words(argv + 1, argv + argc);
  if (words.front() == "help") {
    words.erase(words.begin());
    words.emplace_back("--help");
  }
  // `key` is for identities, and has no such command.
  if (words.size() > 1 && words[0] == "key" && words[1] == "set") words[0] = "keys";
  const bool alone =
      words.size() == 1 || (words[1].starts_with('-') && words[1] != "-h" && words[1] != "--help");
  for (const auto& [group, command] : kDefaultCommands) {
    if (words.front() != group) continue;
    if (alone) words.insert(words.begin() + 1, command);
    if (words[1] == "list" || words[1] == "ls") words[1] = command;
  }
  std::ranges::reverse(words);
  return words;
}

std::string ExitCodeHelp() {
  std::string text = "Exit status:\n";
  for (const auto& [code, meaning] : kExitCodeMeanings) {
    const std::string number = std::to_string(static_cast<int>(code));
    text += std::string(4 - number.size(), ' ') + number + "  " + std::string(meaning) + "\n";
  }
  return text;
}

// A group, such as `roster`, shows the first example of each of its commands.
void AddExamplesOfGroups(CLI::App& app) {
  const auto all = [](CLI::App*) { return true; };
  for (CLI::App* group : app.get_subcommands(all)) {
    if (!group->get_footer().empty()) continue;
    std::string footer = "Examples:\n";
    for (const CLI::App* command : group->get_subcommands(all)) {
      const std::string own = command->get_footer();
      const size_t first = own.find('\n') + 1;
      footer += own.substr(first, own.find('\n', first) + 1 - first);
    }
    group->footer(footer);
  }
}

// The library passes the next word to an option, even if the word is another option.
void RejectOptionsAsNewFiles(CLI::App& command) {
  const CLI::Validator is_path(
      [](const std::string& path) {
        return path.starts_with("--") ? "expected a path, found the option " + path : "";
      },
      "");
  for (const char* name : {"--save", "--out", "--html", "--id-file", "--dir"}) {
    if (CLI::Option* option = command.get_option_no_throw(name)) option->check(is_path);
  }
  for (CLI::App* inner : command.get_subcommands([](CLI::App*) { return true; }))
    RejectOptionsAsNewFiles(*inner);
}

// The innermost command on the command line. Usage errors refer to its help.
const CLI::App* NamedCommand(const CLI::App& app) {
  const CLI::App* command = &app;
  while (!command->get_subcommands().empty()) command = command->get_subcommands().back();
  return command;
}

std::string PathOf(const CLI::App* command) {
  std::string path = command->get_name();
  for (const CLI::App* up = command->get_parent(); up != nullptr; up = up->get_parent()) {
    path = up->get_name() + " " + path;
  }
  return path;
}

// For an unknown command, the library only reports that a command is missing.
std::string UsageError(const CLI::ParseError& error, const CLI::App& named) {
  const std::vector<std::string> unknown = named.remaining();
  const bool none = error.get_exit_code() == static_cast<int>(CLI::ExitCodes::RequiredError);
  const bool has_commands = !named.get_subcommands([](const CLI::App*) { return true; }).empty();
  if (!none || !has_commands || unknown.empty() || unknown.front().starts_with('-')) {
    return error.what();
  }
  return "unknown command '" + unknown.front() + "'";
}

}  // namespace

int RunCommandLine(int argc, char** argv, const char* version) {
  if (argc < 2) {
    std::cout << kFirstSteps;
    return static_cast<int>(ExitCode::kOk);
  }
  Context context{std::cout, std::cerr, std::cin};
  context.screen = Screen::Of(STDOUT_FILENO);
  CLI::App app("Sets up decentd nodes, asks the council, and verifies the proofs of its decisions.",
               "decentctl");
#if CLI11_VERSION_MAJOR * 100 + CLI11_VERSION_MINOR >= 206
  app.get_formatter()->enable_footer_formatting(false);  // keeps the lines of examples and tables
#endif
  app.set_version_flag("--version", std::string("decentctl ") + version);
  app.require_subcommand(1);
  for (AddCommands add : kCommandGroups) add(app, context);
  AddExamplesOfGroups(app);
  AddOtherOldFlags(app, context);
  RejectOptionsAsNewFiles(app);
  app.footer(ExitCodeHelp());  // last, because commands inherit it when they are added

  try {
    app.parse(WordsToParse(argc, argv));
  } catch (const CLI::ParseError& error) {
    if (error.get_exit_code() == 0) return app.exit(error, context.out, context.err);  // --help
    const ExitCode code = context.Fail(ExitCode::kUsage, UsageError(error, *NamedCommand(app)));
    context.err << "See '" << PathOf(NamedCommand(app)) << " --help'.\n";
    const bool is_hook = NamedCommand(app)->get_name() == hook::kCommandName;
    return static_cast<int>(is_hook ? hook::kBlocksCall : code);
  }
  context.out.flush();
  if (!context.out) {
    context.exit = context.Fail(ExitCode::kError,
                                "cannot write to standard output; check whether the disk is full");
  }
  return static_cast<int>(context.exit);
}

}  // namespace decentd
