#include "tools/decentctl/base/advice.h"

#include <vector>

#include "CLI/CLI.hpp"
#include "node/text/text.h"
#include "tools/decentctl/base/folder.h"

namespace decentd {
namespace {

const CLI::App* running_command = nullptr;

bool HasFlag(const CLI::App& command, const char* flag) {
  return command.get_option_no_throw(flag) != nullptr;
}

// Its --config is a client.yaml, and not a node.yaml.
bool IsOfClient(const CLI::App& command) {
  return HasFlag(command, "--tls-authority") || command.get_name() == "verify";
}

std::vector<std::string> TypedValues(const char* flag) {
  if (running_command == nullptr || !HasFlag(*running_command, flag)) return {};
  return running_command->get_option(flag)->results();
}

const CLI::App& CommandOfWords(std::string_view words) {
  const CLI::App* command = running_command;
  while (command->get_parent() != nullptr) command = command->get_parent();
  for (const std::string_view word : Split(words, ' ')) {
    const auto inner =
        command->get_subcommands([&](const CLI::App* one) { return one->get_name() == word; });
    if (inner.empty()) break;
    command = inner.front();
  }
  return *command;
}

// Empty if the named folder lacks what the command needs.
std::string FolderFor(const CLI::App& command) {
  up::fs::path folder = NamedFolder();
  if (folder.empty()) return "";
  const std::string& name = command.get_name();
  const up::fs::path council = up::CouncilOfNode(up::CouncilFolder(folder).value_or(""));
  if (!council.empty() && (IsOfClient(command) || name == "up" || name == "down")) folder = council;
  const bool fits = IsOfClient(command) ? up::Exists(up::ClientFileIn(folder))
                                        : up::Exists(folder / "nodes") ||
                                              (name != "up" && up::Exists(folder / "node.yaml"));
  return fits ? folder : "";
}

}  // namespace

void SetRunningCommand(const CLI::App* command) { running_command = command; }
const CLI::App* RunningCommand() { return running_command; }

std::string NamedFolder() {
  if (const auto folder = TypedValues("--dir"); !folder.empty()) return folder.back();
  const std::vector<std::string> files = TypedValues("--config");
  if (files.empty()) return "";
  const up::fs::path file = up::CouncilFolder(files.back()).value_or("");
  return file.filename() == "node.yaml" ? file.parent_path() : up::FolderNamedBy(file);
}

std::string Advised(std::string_view words) {
  std::string plain = Concat("decentctl ", words), flags;
  if (running_command == nullptr || ContainsAny(words, {"--help", "--dir", "--config"}))
    return plain;
  const CLI::App& advised = CommandOfWords(words);
  // These are about a new node, or that of another member.
  const std::string& name = advised.get_name();
  if (name == "init" || name == "card" || name == "line") return plain;
  const auto repeat = [&](const char* flag) {
    if (!HasFlag(advised, flag)) return;
    for (const std::string& value : TypedValues(flag))
      Append(flags, " ", flag, " ", up::ShellWord(value));
  };
  if (IsOfClient(advised) == IsOfClient(*running_command)) repeat("--config");
  if (const std::string folder = FolderFor(advised);
      flags.empty() && !folder.empty() && HasFlag(advised, "--dir")) {
    flags = " --dir " + up::ShellWord(folder);
  }
  if (IsOfClient(advised) && IsOfClient(*running_command)) {
    for (const char* flag : {"--roster", "--api-key-file", "--tls-authority", "--node"})
      repeat(flag);
  }
  return plain + flags;
}

std::string WithFlagsInAdvice(std::string_view message) {
  constexpr std::string_view kStart = "'decentctl ";
  std::string text;
  for (size_t start = message.find(kStart); start != message.npos; start = message.find(kStart)) {
    const size_t words = start + kStart.size(), end = message.find('\'', words);
    if (end == message.npos) break;
    Append(text, message.substr(0, start + 1), Advised(message.substr(words, end - words)));
    message.remove_prefix(end);
  }
  return Concat(text, message);
}

}  // namespace decentd
