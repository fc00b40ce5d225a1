#include "tools/decentctl/base/git_hook.h"

#include <algorithm>
#include <chrono>
#include <string>
#include <string_view>
#include <vector>

#include "node/base/process/process_stat.h"
#include "node/base/process/run_program.h"
#include "node/base/text/text.h"

namespace decentd {
namespace {

// Whether git only stands for the user's own command: an alias, or a program such as git-check.
// Only built-in commands run hooks. In doubt, the result is false.
bool RunsAlias(const ProcessStat& git) {
  static const std::string builtins =
      RunProgram({"git", "--list-cmds=builtins"}, "", {std::chrono::seconds(10), 1 << 20})
          .value_or(ProgramResult())
          .output;
  const std::vector<std::string_view> names = Split(builtins, '\n');
  const std::string command = ReadFromProc(git.pid + "/cmdline");
  const std::vector<std::string_view> words = Split(command, '\0');  // the last one is empty
  if (std::ranges::count(names, "push") == 0) return false;
  for (size_t i = 1; i + 1 < words.size(); ++i) {
    if (words[i].empty() || words[i].starts_with('-')) continue;
    if (std::ranges::count(names, words[i]) > 0) return false;
    // A word behind an option can be its value.
    if (i == 1 || !words[i - 1].starts_with('-')) return true;
  }
  return words.size() > 2;
}

}  // namespace

// An editor that git has started can open terminals of its own, so the search ends there.
bool IsStartedByGit() {
  const ProcessStat self = StatOfProcess("self");
  for (ProcessStat above = StatOfProcess(self.parent);
       !above.pid.empty() && above.terminal == self.terminal; above = StatOfProcess(above.parent)) {
    if (ReadFromProc(above.pid + "/comm") == "git\n" && !RunsAlias(above)) return true;
  }
  return false;
}

}  // namespace decentd
