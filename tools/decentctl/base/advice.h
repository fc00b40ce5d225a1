// Writes the commands that decentctl advises. Without the user's --dir or --config, such a command
// would act on the default council, or approve a roster as another node.
#pragma once

#include <string>
#include <string_view>

namespace CLI {
class App;
}

namespace decentd {

// The command whose flags the advice repeats, or null. Set it before any thread starts.
void SetRunningCommand(const CLI::App* command);
const CLI::App* RunningCommand();

// The folder that --dir or --config selects, or an empty text.
std::string NamedFolder();

// "decentctl WORDS" with the flags that select the same council or node, as a shell reads them.
std::string Advised(std::string_view words);
// The same for each 'decentctl WORDS' in a message, which can come from a node or a library.
std::string WithFlagsInAdvice(std::string_view message);

}  // namespace decentd
