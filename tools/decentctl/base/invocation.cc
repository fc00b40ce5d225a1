#include "tools/decentctl/base/invocation.h"

#include <algorithm>
#include <map>

#include "CLI/CLI.hpp"
#include "node/base/text/text.h"
#include "node/core/check.h"
#include "tools/decentctl/base/folder.h"

namespace decentd {
namespace {

bool HasFlag(const CLI::App& command, const char* flag) {
  return command.get_option_no_throw(flag) != nullptr;
}

// Its --config is a client.yaml, and not a node.yaml.
bool IsOfClient(const CLI::App& command) {
  return HasFlag(command, "--tls-authority") || command.get_name() == "verify";
}

const CLI::App& CommandOfWords(const CLI::App& typed, std::string_view words) {
  const CLI::App* command = &typed;
  while (command->get_parent() != nullptr) command = command->get_parent();
  for (const std::string_view word : Split(words, ' ')) {
    const auto inner =
        command->get_subcommands([&](const CLI::App* one) { return one->get_name() == word; });
    if (inner.empty()) break;
    command = inner.front();
  }
  return *command;
}

bool HasFilesFor(const CLI::App& command, const up::fs::path& folder) {
  if (up::Exists(IsOfClient(command) ? up::ClientFileIn(folder) : folder / "nodes")) return true;
  return command.get_name() != "up" && up::Exists(folder / "node.yaml");
}

// Empty if the named folder lacks what the command needs.
std::string FolderFor(const CLI::App& command, up::fs::path folder) {
  if (folder.empty()) return "";
  const std::string& name = command.get_name();
  const bool needs_council = IsOfClient(command) || name == "up" || name == "down";
  const up::fs::path council = up::CouncilOfNode(up::CouncilFolder(folder).value_or(""));
  if (needs_council && !council.empty()) folder = council;
  return HasFilesFor(command, folder) ? folder : "";
}

}  // namespace

bool Invocation::IsCommand(std::string_view name) const {
  return command_ != nullptr && command_->get_name() == name;
}

std::vector<std::string> Invocation::ValuesOf(const char* flag) const {
  if (command_ == nullptr || !HasFlag(*command_, flag)) return {};
  return command_->get_option(flag)->results();
}

std::string Invocation::NamedFolder() const {
  if (const auto folder = ValuesOf("--dir"); !folder.empty()) return folder.back();
  const std::vector<std::string> files = ValuesOf("--config");
  if (files.empty()) return "";
  const up::fs::path file = up::CouncilFolder(files.back()).value_or("");
  return file.filename() == "node.yaml" ? file.parent_path() : up::FolderNamedBy(file);
}

std::string Invocation::Repeated(const char* flag, const CLI::App& advised) const {
  if (!HasFlag(advised, flag)) return "";
  std::string flags;
  for (const std::string& value : ValuesOf(flag))
    Append(flags, " ", flag, " ", up::ShellWord(value));
  return flags;
}

std::string Invocation::ConfigOrFolderFlag(const CLI::App& advised) const {
  std::string config = Repeated("--config", advised);
  if (!config.empty() && IsOfClient(advised) == IsOfClient(*command_)) return config;
  const std::string folder = FolderFor(advised, NamedFolder());
  if (folder.empty() || !HasFlag(advised, "--dir")) return "";
  return " --dir " + up::ShellWord(folder);
}

std::string Invocation::Advised(std::string_view words) const {
  if (const auto own = own_ != nullptr ? (*own_)(words) : std::nullopt) return *own;
  std::string line = Concat("decentctl ", words);
  if (command_ == nullptr || ContainsAny(words, {"--help", "--dir", "--config"})) return line;
  const CLI::App& advised = CommandOfWords(*command_, words);
  // These are about a new node, or that of another member.
  const std::string& name = advised.get_name();
  if (name == "init" || name == "card" || name == "line") return line;
  line += ConfigOrFolderFlag(advised);
  if (!IsOfClient(advised) || !IsOfClient(*command_)) return line;
  for (const char* flag : {"--roster", "--api-key-file", "--tls-authority", "--node"})
    line += Repeated(flag, advised);
  return line;
}

std::string Invocation::Retyped(std::string_view flags) const {
  constexpr size_t kMaxQuestionBytes = 400;
  Require(command_ != nullptr, "the user has typed a command");
  std::string line = "decentctl " + command_->get_name();
  std::vector<std::string> words;
  std::map<const CLI::Option*, size_t> used;  // the values of each option
  for (const CLI::Option* option : command_->parse_order()) {
    const size_t index = used[option]++;
    if (index >= option->results().size()) continue;
    const std::string& value = option->results()[index];
    if (option->get_positional()) {
      words.push_back(value);
      continue;
    }
    const std::vector<std::string>& letters = option->get_snames();
    Append(line, " ", letters.empty() ? option->get_name() : "-" + letters.front());
    if (option->get_expected_max() > 0) Append(line, " ", up::ShellWord(value));
  }
  Append(line, " ", flags);
  for (const std::string& word : command_->remaining()) {
    if (word != "--") words.push_back(word);
  }
  const std::string question = Join(words, " ");
  if (words.empty()) return line;
  if (question.size() > kMaxQuestionBytes || ContainsAny(question, {"\n"}))
    return line + " QUESTION";
  const bool resembles_option = question.size() > 1 && question.starts_with('-');
  return Concat(line, resembles_option ? " -- " : " ", up::ShellWord(question));
}

std::string Invocation::WithFlagsInAdvice(std::string_view message) const {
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
