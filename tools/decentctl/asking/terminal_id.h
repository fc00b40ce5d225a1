// Tells the user's terminals apart. A terminal is known by the shell that has started the command.
// A script on that terminal is another shell, so its questions do not replace the user's.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace decentd {

// A process that can have started the command's conversation.
struct Invoker {
  std::string id;                 // digits, letters and hyphens
  bool is_interactive = false;    // a shell into which a person types commands
  bool is_in_background = false;  // a person can type other commands beside it
};
// The last one is the command's shell. The others look like parts of the command, but they can be
// a script: one that has replaced itself by the command, or that passes its last argument on.
// Empty without a terminal.
std::vector<Invoker> InvokersOfCommand();

// Whether this process descends from a built-in command of git, as the commands of a hook do. An
// alias is a command that the user has typed.
bool IsStartedByGit();

// kElsewhere: on another machine with the same home folder, or before a reboot.
enum class TerminalState { kOpen, kClosed, kElsewhere };
TerminalState StateOfTerminal(std::string_view id);

}  // namespace decentd
