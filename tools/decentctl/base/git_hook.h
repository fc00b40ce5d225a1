// Recognises the commands that a hook of git runs. Their options stand in a file, so they are no
// choice that the user has just made.
#pragma once

namespace decentd {

// Whether this process descends from a built-in command of git. An alias is a command that the user
// has typed.
bool IsStartedByGit();

}  // namespace decentd
