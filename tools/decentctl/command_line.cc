#include "tools/decentctl/command_line.h"

#include <unistd.h>

#include <algorithm>
#include <exception>
#include <iostream>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "CLI/CLI.hpp"
#include "node/base/help/definitions.h"
#include "node/base/text/text.h"
#include "tools/decentctl/asking/id_file.h"
#include "tools/decentctl/base/context.h"
#include "tools/decentctl/base/exit_codes.h"
#include "tools/decentctl/base/json_error.h"
#include "tools/decentctl/commands.h"
#include "tools/decentctl/help_layout.h"
#include "tools/decentctl/hook/commands/commands.h"
#include "tools/decentctl/online_commands.h"

namespace decentd {
namespace {

using AddCommands = void (*)(CLI::App& app, Context& context);

// AddRosterChangeCommands needs the command that AddRosterCommands adds.
constexpr AddCommands kCommandGroups[] = {
    AddUpCommands,         AddModelsCommand,  AddKeysCommands,         AddInitCommands,
    AddJoinCommand,        AddRosterCommands, AddRosterChangeCommands, AddConfigCommands,
    AddClientCommands,     AddKeyCommands,    AddAskCommands,          AddMcpCommand,
    hook::AddHookCommands, AddRoundsCommands, AddProofCommands,        AddNodeCommands,
    AddMembersCommand,     AddAuditCommand,   AddEvidenceCommands,     AddOperatorCommands,
    AddDatabaseCommands,   AddDoctorCommand,  AddDrillCommand,         AddContainersCommand,
    AddCompletionCommands, AddAccessCommands, AddUsageCommand,         AddChatCommand,
};

constexpr char kPurpose[] = "Ask a council of language models, and verify its decisions";

// A group's name alone, or with "list" or "ls", runs this command of the group.
constexpr std::pair<std::string_view, const char*> kDefaultCommands[] = {
    {"rounds", "ls"}, {"evidence", "ls"},     {"roster", "show"}, {"config", "show"},
    {"key", "show"},  {"completion", "bash"}, {"keys", "list"},
};

// REQUIRES: there is an argument.
std::vector<std::string> WordsToParse(int argc, char** argv) {
  std::vector<std::string> words(argv + 1, argv + argc);
  if (words.front() == "help" &&
      (words.size() == 1 || (words[1] != "exit-status" && !words[1].starts_with('-')))) {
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
  return words;
}

std::string PlainHelp(const char* purpose, std::string_view sections) {
  return help::AsText({.purpose = purpose, .sections = help::ParseSections(sections)},
                      help::StyleOfOutput());
}

// WordsToParse turns `help COMMAND` into `COMMAND --help`.
void AddHelpCommand(CLI::App& app, Context& context) {
  CLI::App* command = app.add_subcommand("help", "Print the whole help of any command");
  SetExamples(command, {"decentctl help rounds ls", "decentctl help exit-status"});
  std::string table = "Exit status:\n";
  for (const auto& [code, name, meaning] : kExitCodeMeanings) {
    Append(table, "  ", static_cast<int>(code), "  ", meaning, " (", name, ")\n");
  }
  CLI::App* topic = command->add_subcommand("exit-status", "List the exit statuses")->footer(table);
  SetAction(topic, context, [&context, table] {
    context.out << PlainHelp("A status never changes its meaning, or its code under --json", table);
    return ExitCode::kOk;
  });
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

// The library ends a command at "--" unless an argument is still missing. This argument accepts no
// word, so the words after "--" also join a question that has begun before it.
void AllowTextAfterHyphens(CLI::App& ask) {
  ask.validate_positionals();
  ask.add_option("text")->group("")->check([](const std::string&) { return "joins the question"; });
}

// The innermost command on the command line. Usage errors refer to its help.
const CLI::App* NamedCommand(const CLI::App& app) {
  const CLI::App* command = &app;
  while (!command->get_subcommands().empty()) command = command->get_subcommands().back();
  return command;
}

// Empty if no word stands in the place of a command. The library would only miss a command.
std::string UnknownCommand(const CLI::App& group) {
  std::vector<std::string> names;
  for (const CLI::App* one : help::CommandsOf(group)) names.push_back(one->get_name());
  const std::vector<std::string> unknown = group.remaining();
  if (names.empty() || unknown.empty() || unknown.front().starts_with('-')) {
    return group.get_subcommands().empty() ? "" : UnknownCommand(*group.get_subcommands().back());
  }
  std::map<std::string, std::string> commands;  // by their other names
  for (const auto& [words, command] : kOtherNames) {
    if (group.get_parent() != nullptr) break;
    for (const std::string_view word : Split(words, ' '))
      commands[names.emplace_back(word)] = command;
  }
  std::string meant = help::MeantWord(unknown.front(), names);
  if (commands.contains(meant)) meant = commands[meant];
  return Concat(
      "unknown command '", OneLine(unknown.front(), 64), "'",
      meant.empty() ? "" : Concat("; did you mean '", help::PathOf(group), " ", meant, "'?"));
}

ExitCode FailOfUsage(const Context& context, const CLI::App& command, const std::string& problem) {
  const ExitCode code = context.Fail(ExitCode::kUsage, problem);
  context.err << "See '" << help::PathOf(command) << " --help'.\n";
  return command.get_name() == hook::kCommandName ? hook::kBlocksCall : code;
}

// REQUIRES: there is an argument.
ExitCode ParseAndRun(Context& context, int argc, char** argv, const char* version) {
  CLI::App app(kPurpose, "decentctl");
  help::AddHelp(app, kHelpGroups);
  app.set_version_flag("--version", std::string("decentctl ") + version, "Print the version");
  app.require_subcommand(1);
  for (AddCommands add : kCommandGroups) add(app, context);
  AddHelpCommand(app, context);
  app.get_subcommand("setup-containers")->group("");  // hidden, because only containers run it
  AddExamplesOfGroups(app);
  help::RefuseHomePaths(app);
  AllowTextAfterHyphens(*app.get_subcommand("ask"));
  app.footer(kFirstSteps);  // last, because commands inherit it when they are added

  ClearIdFile({argv + 1, argv + argc});
  const std::vector<std::string> to_parse = WordsToParse(argc, argv);
  if (const auto misread = help::FindMisreadWord(app, to_parse)) {
    return FailOfUsage(context, *misread->command, misread->error);
  }
  try {
    app.parse(std::vector(to_parse.rbegin(), to_parse.rend()));  // CLI11 expects this order
  } catch (const CLI::ParseError& error) {
    std::string problem = UnknownCommand(app);
    if (problem.empty() && error.get_exit_code() == 0) {
      return static_cast<ExitCode>(app.exit(error, context.out, context.err));  // --help
    }
    if (problem.empty()) problem = help::MistypedOption(*NamedCommand(app));
    if (problem.empty()) problem = error.what();
    return FailOfUsage(context, *NamedCommand(app), problem);
  }
  context.out.flush();
  if (!context.out) {
    context.exit = context.Fail(ExitCode::kError,
                                "cannot write to standard output; check whether the disk is full");
  }
  return context.exit;
}

// The words need not be valid. After "--", the flag is text.
bool AsksForJson(int argc, char** argv) {
  const std::vector<std::string_view> words(argv + 1, argv + argc);
  return std::ranges::find(words, "--json") < std::ranges::find(words, "--");
}

}  // namespace

int RunCommandLine(int argc, char** argv, const char* version) {
  if (argc < 2) {
    std::cout << PlainHelp(kPurpose, kFirstSteps);
    return static_cast<int>(ExitCode::kOk);
  }
  const OutputWatch output(std::cout);
  std::string errors;
  Context context{std::cout, std::cerr, std::cin, Invocation()};
  context.screen = Screen::Of(STDOUT_FILENO);
  context.errors = &errors;
  ExitCode code = ExitCode::kError;
  try {
    code = ParseAndRun(context, argc, argv, version);
  } catch (const std::exception& error) {
    context.invocation = Invocation();  // its command is gone
    context.Fail(code, Concat("internal error: ", error.what()));
  }
  if (code != ExitCode::kOk && !output.has_output() && AsksForJson(argc, argv)) {
    std::cout << JsonError(code, errors) << std::flush;
  }
  return static_cast<int>(code);
}

}  // namespace decentd
