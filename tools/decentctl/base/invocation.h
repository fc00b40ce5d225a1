// Writes the commands that decentctl advises. Without the user's --dir or --config, such a command
// would act on the default council, or approve a roster as another node.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace CLI {
class App;
}

namespace decentd {

// The command line that the user has typed. Cheap to copy, and thread-safe.
class Invocation {
 public:
  // No command, and no flags.
  Invocation() = default;
  // REQUIRES: `command` is parsed, and outlives all uses.
  explicit Invocation(const CLI::App* command) : command_(command) {}

  // A copy for a program that has commands of its own. `own(words)` returns the one that replaces
  // "decentctl WORDS", if any. It must outlive the copy.
  using OwnCommands = std::function<std::optional<std::string>(std::string_view words)>;
  Invocation With(const OwnCommands& own) const {
    Invocation copy = *this;
    copy.own_ = &own;
    return copy;
  }

  // Whether the user types such commands, and so cannot add an option.
  bool in_loop() const { return own_ != nullptr; }

  // `name`: the last word of a command, such as "ask".
  bool IsCommand(std::string_view name) const;
  bool Has(const char* flag) const { return !ValuesOf(flag).empty(); }
  // The folder that --dir or --config selects, or an empty text.
  std::string NamedFolder() const;

  // "decentctl WORDS" with the flags that select the same council or node, as a shell reads them.
  std::string Advised(std::string_view words) const;
  // The typed command with these further flags. A long question appears as QUESTION.
  std::string Retyped(std::string_view flags) const;
  // As Advised, for each 'decentctl WORDS' in a message. Nodes and libraries lack the flags.
  std::string WithFlagsInAdvice(std::string_view message) const;

 private:
  std::vector<std::string> ValuesOf(const char* flag) const;
  // Each flag in these texts begins with a space. They have only flags that `advised` accepts.
  std::string Repeated(const char* flag, const CLI::App& advised) const;
  std::string ConfigOrFolderFlag(const CLI::App& advised) const;

  const CLI::App* command_ = nullptr;
  const OwnCommands* own_ = nullptr;
};

}  // namespace decentd
