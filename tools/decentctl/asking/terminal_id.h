// Finds the Unix session and the processes from which this command comes.
#pragma once

#include <string>
#include <string_view>

#include "tools/decentctl/asking/question_log.h"

namespace decentd {

// A command without a parent in its session counts as its own parent.
CommandOrigin OriginOfCommand();

// Names the session by its leader, or by the command's parent if the leader has ended. It has only
// digits, letters and hyphens. Empty if the session is unknown.
std::string IdOfTerminal();

// Whether this process descends from a built-in command of git, as the commands of a hook do. An
// alias is a command that the user has typed.
bool IsStartedByGit();

// kElsewhere: on another machine with the same home folder, or before a reboot.
enum class TerminalState { kOpen, kClosed, kElsewhere };
TerminalState StateOfTerminal(std::string_view id);

}  // namespace decentd
