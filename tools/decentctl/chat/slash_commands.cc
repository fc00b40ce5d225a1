#include "tools/decentctl/chat/slash_commands.h"

#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <vector>

#include "node/base/help/definitions.h"
#include "node/base/text/text.h"
#include "tools/decentctl/base/terminal_text.h"

namespace decentd::chat {
namespace {

struct SlashCommand {
  std::string_view name, argument, help;
  bool (Chat::*run)(const std::string& argument);  // null for the last two
};

constexpr SlashCommand kSlashCommands[] = {
    {"/model", "NAME", "Ask one model, several, or the council", &Chat::PickModel},
    {"/file", "PATH", "Attach a file to your next message", &Chat::AttachFiles},
    {"/check", "[NAMES]", "Let the council check the last answer", &Chat::Check},
    {"/explain", "[N]", "Show why the answer won, or read answer N", &Chat::Explain},
    {"/revise", "", "Let the council revise its answer", &Chat::Revise},
    {"/accept", "", "Accept the proposal of a revision", &Chat::Accept},
    {"/undo", "", "Take back the last turn, or an attached file", &Chat::Undo},
    {"/new", "", "Begin a new conversation", &Chat::BeginAnew},
    {"/help", "", "List these commands", nullptr},
    {"/exit", "", "Leave, as Ctrl-D does", nullptr},
};

// The words that users know from other programs.
constexpr std::pair<std::string_view, std::string_view> kOtherSlashNames[] = {
    {"/quit", "/exit"}, {"/bye", "/exit"},  {"/q", "/exit"},      {"/?", "/help"},
    {"/", "/help"},     {"/clear", "/new"}, {"/models", "/model"}};

constexpr char kHelpOnKeys[] =
    "Enter sends, and Alt-Enter begins a new line. Tab completes a command, and Up recalls a "
    "message. "
    "Ctrl-C stops an answer. To send a message that begins with /, put a space before it.";

void PrintSlashHelp(const Context& context) {
  constexpr size_t kTitleColumns = 18, kMinColumnsOfTable = 44;
  const Screen screen = Screen::Of(STDERR_FILENO);
  for (const SlashCommand& command : kSlashCommands) {
    std::string title = Concat("  ", command.name, " ", command.argument);
    if (screen.MaxLineWidth() < kMinColumnsOfTable) {
      context.err << Trim(title) << "\n" << screen.Indented(command.help);
      continue;
    }
    title.resize(kTitleColumns, ' ');
    context.err << screen.Entry(title, command.help);
  }
  context.err << "\n" << screen.Indented(kHelpOnKeys, 0);
}

void RejectUnknownCommand(const Context& context, std::string_view name) {
  std::vector<std::string> names;
  for (const SlashCommand& command : kSlashCommands) names.emplace_back(command.name);
  const std::string meant = help::MeantWord(std::string(name), names);
  context.err
      << Screen::Of(STDERR_FILENO)
             .Indented(
                 Concat(
                     "Unknown command ", Shorten(PrintableLine(name), 40),
                     ", so nothing was sent. ",
                     meant.empty()
                         ? "/help lists the commands. To send such a text, put a space before it."
                         : Concat("Did you mean ", meant, "?")),
                 0);
}

Completions WordsThatBeginWith(std::string_view word, const std::vector<std::string>& words,
                               std::string_view ending) {
  Completions found{word.size()};
  for (const std::string& one : words) {
    if (one.starts_with(word)) found.candidates.push_back(Concat(one, ending));
  }
  return found;
}

// The whole argument is one path, so its spaces need no quotation marks.
Completions PathsThatBeginWith(std::string_view path) {
  namespace fs = std::filesystem;
  const size_t start = path.rfind('/') + 1;
  const std::string_view name = path.substr(start);
  std::string folder(path.substr(0, start));
  const char* home = std::getenv("HOME");
  if (folder.starts_with("~/") && home != nullptr) folder.replace(0, 1, home);
  Completions found{name.size()};
  std::error_code error;
  for (fs::directory_iterator it(folder.empty() ? "." : folder, error), end; !error && it != end;
       it.increment(error)) {
    const std::string file = it->path().filename();
    const bool is_hidden = file.starts_with('.') && !name.starts_with('.');
    if (!file.starts_with(name) || is_hidden || PrintableText(file) != file) continue;
    std::error_code ignored;
    found.candidates.push_back(file + (it->is_directory(ignored) ? "/" : " "));
  }
  std::ranges::sort(found.candidates);
  return found;
}

}  // namespace

CommandEnd RunSlashCommand(Chat& chat, std::string_view line) {
  const size_t end = std::min(line.find_first_of(" \t\n"), line.size());
  std::string_view name = line.substr(0, end);
  const std::string argument(Trim(line.substr(end)));
  for (const auto& [other, own] : kOtherSlashNames) {
    if (name == other) name = own;
  }
  const auto* command = std::ranges::find(kSlashCommands, name, &SlashCommand::name);
  if (command == std::end(kSlashCommands)) {
    RejectUnknownCommand(chat.context(), name);
    return CommandEnd::kFailed;
  }
  if (name == "/help") {
    PrintSlashHelp(chat.context());
    return CommandEnd::kDone;
  }
  if (command->argument.empty() && !argument.empty()) {
    chat.context().Fail(ExitCode::kUsage,
                        Concat(name, " takes no further words, so nothing was done"));
    return CommandEnd::kFailed;
  }
  if (name == "/exit") return CommandEnd::kExit;
  return (chat.*command->run)(argument) ? CommandEnd::kDone : CommandEnd::kFailed;
}

Completions CompleteSlashCommand(const Roster& roster, std::string_view line) {
  const size_t space = line.find(' ');
  if (space == line.npos) {
    std::vector<std::string> names;
    for (const SlashCommand& command : kSlashCommands) names.emplace_back(command.name);
    return WordsThatBeginWith(line, names, " ");
  }
  const std::string_view name = line.substr(0, space);
  const std::string_view argument =
      line.substr(std::min(line.find_first_not_of(' ', space), line.size()));
  if (name == "/file") return PathsThatBeginWith(argument);
  if (name != "/model" && name != "/check") return {};
  return WordsThatBeginWith(argument.substr(argument.find_last_of(", ") + 1), ModelWords(roster),
                            "");
}

}  // namespace decentd::chat
