// Parses decentctl's command line, and runs the command. This header hides CLI11, which is slow to
// compile.
#pragma once

namespace decentd {

// Returns the exit status. `version`: the text for --version.
int RunCommandLine(int argc, char** argv, const char* version);

}  // namespace decentd
