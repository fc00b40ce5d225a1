#include "tools/decentctl/asking/terminal_id.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstdint>
#include <filesystem>
#include <utility>
#include <vector>

#include "crypto/digest.h"
#include "node/base/process/process_stat.h"
#include "node/base/process/run_program.h"
#include "node/base/text/text.h"

namespace decentd {
namespace {

struct ProcessFacts : ProcessStat {
  std::string command{};  // each argument ends with a zero byte
};

ProcessFacts FactsOfProcess(std::string_view pid) {
  ProcessFacts facts{StatOfProcess(pid)};
  if (!facts.pid.empty()) facts.command = ReadFromProc(Concat(pid, "/cmdline"));
  return facts;
}

bool HasSignal(const std::string& set, unsigned number) {
  uint64_t bits = 0;
  return ParseNumber(set, bits) && ((bits >> (number - 1)) & 1U) != 0;
}

// POSIX makes an interactive shell survive these signals. A script can inherit that in a command
// substitution, but it then leads no process group.
bool IsInteractiveShell(const ProcessFacts& shell) {
  return shell.terminal != "0" && shell.group == shell.pid &&
         HasSignal(shell.ignored_signals, SIGQUIT) && HasSignal(shell.ignored_signals, SIGTTOU) &&
         (HasSignal(shell.ignored_signals, SIGTERM) || HasSignal(shell.caught_signals, SIGTERM));
}

// From the command up to its shell. Passes over subshells, and over programs such as `timeout` and
// `uvx`, whose arguments end as ours.
std::vector<ProcessFacts> ProcessesUpToShell(const ProcessFacts& self) {
  const size_t last_argument = self.command.rfind('\0', self.command.size() - 2);
  std::vector<ProcessFacts> chain = {self, FactsOfProcess(self.parent)};
  while (last_argument != std::string::npos) {
    const ProcessFacts& shell = chain.back();
    ProcessFacts above = FactsOfProcess(shell.parent);
    if (above.pid.empty() || above.terminal != shell.terminal) break;
    const bool wraps = shell.command.ends_with(self.command.substr(last_argument));
    if (!wraps && above.command != shell.command) break;
    chain.push_back(std::move(above));
  }
  return chain;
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

// Empty without a terminal.
std::string IdOfTerminal(const ProcessFacts& self, const ProcessFacts& shell) {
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

}  // namespace

bool IsStartedByGit() {
  return !std::ranges::all_of(GitProcessesAbove(FactsOfProcess("self")), RunsAlias);
}

std::vector<Invoker> InvokersOfCommand() {
  const ProcessFacts self = FactsOfProcess("self");
  std::vector<Invoker> invokers;
  for (const ProcessFacts& one : ProcessesUpToShell(TypedCommandOf(self))) {
    const bool is_interactive = IsInteractiveShell(one);
    const bool is_behind = one.terminal != "0" && one.group != one.foreground_group &&
                           self.group != self.foreground_group;
    invokers.push_back({IdOfTerminal(self, one), is_interactive, is_behind && !is_interactive});
    if (invokers.back().id.empty()) return {};
  }
  return invokers;
}

TerminalState StateOfTerminal(std::string_view id) {
  const std::vector<std::string_view> parts = Split(id, '-');
  if (parts.size() < 3 || parts[0] != SpaceOfProcesses()) return TerminalState::kElsewhere;
  return FactsOfProcess(parts[1]).start == parts[2] ? TerminalState::kOpen : TerminalState::kClosed;
}

}  // namespace decentd
