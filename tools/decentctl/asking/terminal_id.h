// Finds the Unix session and the processes from which this command comes.
#pragma once

#include <chrono>
#include <set>
#include <string>
#include <string_view>

#include "tools/decentctl/asking/question_log.h"

namespace decentd {

// A command without a parent in its session counts as its own parent.
CommandOrigin OriginOfCommand();

// The sessions of all processes in this space, named as in CommandOrigin.
std::set<std::string> OpenSessions();

// Names the session by its leader, or by the command's parent if the leader has ended. It has only
// digits, letters and hyphens. Empty if the session is unknown.
std::string IdOfTerminal();

// Whether a shell on a terminal has started this command as a job, wherever its output goes.
bool IsJobOfTerminal();

// Whether this process descends from a built-in command of git, as the commands of a hook do. An
// alias is a command that the user has typed.
bool IsStartedByGit();

// kElsewhere: on another machine with the same home folder, or before a reboot.
enum class TerminalState { kOpen, kClosed, kElsewhere };
TerminalState StateOfTerminal(std::string_view id);
// A session elsewhere counts as closed this long after its question.
inline constexpr std::chrono::days kLifeOfForeignTerminal{30};

}  // namespace decentd
