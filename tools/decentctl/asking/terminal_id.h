// Tells the user's terminals apart. A terminal is known by the shell that has started the command.
// A script on that terminal is another shell, so its questions do not replace the user's.
#pragma once

#include <string>
#include <string_view>

namespace decentd {

// Digits, letters and hyphens. Empty without a terminal.
std::string TerminalId();

// Whether this process descends from a built-in command of git, as the commands of a hook do. An
// alias is a command that the user has typed.
bool IsStartedByGit();

// kElsewhere: on another machine with the same home folder, or before a reboot.
enum class TerminalState { kOpen, kClosed, kElsewhere };
TerminalState StateOfTerminal(std::string_view id);

}  // namespace decentd
