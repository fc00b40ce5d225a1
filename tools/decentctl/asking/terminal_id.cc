#include "tools/decentctl/asking/terminal_id.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <vector>

#include "crypto/digest.h"
#include "node/process/run_program.h"
#include "node/text/text.h"

namespace decentd {
namespace {

std::string ReadFromProc(const std::string& name) {
  std::ostringstream text;
  text << std::ifstream("/proc/" + name).rdbuf();
  return text.str();
}

// From proc_pid_stat(5). All are empty if the process does not exist.
struct ProcessFacts {
  std::string pid{}, parent{}, terminal{}, start{};
  std::string command{};  // each argument ends with a zero byte
};

ProcessFacts FactsOfProcess(std::string_view pid) {
  const std::string stat = ReadFromProc(Concat(pid, "/stat"));
  // The second field is the program's name, which can contain spaces.
  const auto fields = Split(std::string_view(stat).substr(stat.rfind(')') + 1), ' ');
  const auto field = [&](size_t number) { return std::string(fields[number - 2]); };
  if (fields.size() <= 20) return {};
  return {std::string(pid), field(4), field(7), field(22), ReadFromProc(Concat(pid, "/cmdline"))};
}

// Passes over subshells, and over programs such as `timeout` and `uvx`, whose arguments end as
// ours.
ProcessFacts ShellOf(const ProcessFacts& self) {
  const size_t last_argument = self.command.rfind('\0', self.command.size() - 2);
  ProcessFacts shell = FactsOfProcess(self.parent);
  while (last_argument != std::string::npos) {
    const ProcessFacts above = FactsOfProcess(shell.parent);
    if (above.pid.empty() || above.terminal != shell.terminal) break;
    const bool wraps = shell.command.ends_with(self.command.substr(last_argument));
    if (!wraps && above.command != shell.command) break;
    shell = above;
  }
  return shell;
}

// Within it, an id and a start time identify a process.
std::string SpaceOfProcesses() {
  std::error_code ignored;
  const std::string space = std::filesystem::read_symlink("/proc/self/ns/pid", ignored);
  return Sha256(ReadFromProc("sys/kernel/random/boot_id") + space).Hex().substr(0, 8);
}

// The nearest one comes first. An editor that git has started can open terminals of its own, so the
// search ends there.
std::vector<ProcessFacts> GitProcessesAbove(const ProcessFacts& self) {
  std::vector<ProcessFacts> found;
  for (ProcessFacts above = FactsOfProcess(self.parent);
       !above.pid.empty() && above.terminal == self.terminal;
       above = FactsOfProcess(above.parent)) {
    if (ReadFromProc(above.pid + "/comm") == "git\n") found.push_back(above);
  }
  return found;
}

// Whether git only stands for the user's own command: an alias, or a program such as git-check.
// Only built-in commands run hooks. In doubt, the result is false.
bool RunsAlias(const ProcessFacts& git) {
  static const std::string builtins =
      RunProgram({"git", "--list-cmds=builtins"}, "", {std::chrono::seconds(10), 1 << 20})
          .value_or(ProgramResult())
          .output;
  const std::vector<std::string_view> names = Split(builtins, '\n');
  const std::vector<std::string_view> words = Split(git.command, '\0');
  if (std::ranges::count(names, "push") == 0) return false;
  for (size_t i = 1; i + 1 < words.size(); ++i) {
    if (words[i].empty() || words[i].starts_with('-')) continue;
    if (std::ranges::count(names, words[i]) > 0) return false;
    // A word behind an option can be its value.
    if (i == 1 || !words[i - 1].starts_with('-')) return true;
  }
  return words.size() > 2;
}

// The process that the user's shell has started for this command.
ProcessFacts TypedCommandOf(const ProcessFacts& self) {
  const std::vector<ProcessFacts> above = GitProcessesAbove(self);
  return above.empty() || !std::ranges::all_of(above, RunsAlias) ? self : above.back();
}

}  // namespace

bool IsStartedByGit() {
  return !std::ranges::all_of(GitProcessesAbove(FactsOfProcess("self")), RunsAlias);
}

std::string TerminalId() {
  const ProcessFacts self = FactsOfProcess("self");
  const ProcessFacts shell = ShellOf(TypedCommandOf(self));
  if (shell.pid.empty()) return "";
  std::string id = Concat(SpaceOfProcesses(), "-", shell.pid, "-", shell.start);
  // A program such as an editor can open several terminals itself. Their numbers are used again.
  for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
    struct stat device {};
    if (isatty(stream) == 0 || fstat(stream, &device) != 0) continue;
    if (shell.terminal == self.terminal && tcgetpgrp(stream) >= 0) return id;
    return Concat(id, "-", device.st_rdev, "-", device.st_ctim.tv_sec, device.st_ctim.tv_nsec);
  }
  return shell.terminal == self.terminal && self.terminal != "0" ? id : "";
}

TerminalState StateOfTerminal(std::string_view id) {
  const std::vector<std::string_view> parts = Split(id, '-');
  if (parts.size() < 3 || parts[0] != SpaceOfProcesses()) return TerminalState::kElsewhere;
  return FactsOfProcess(parts[1]).start == parts[2] ? TerminalState::kOpen : TerminalState::kClosed;
}

}  // namespace decentd
