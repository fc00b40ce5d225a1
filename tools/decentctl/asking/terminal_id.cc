#include "tools/decentctl/asking/terminal_id.h"

#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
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

ProcessKey KeyOfProcess(const ProcessStat& process) {
  ProcessKey key;
  return ParseNumber(process.start, key.start) && ParseNumber(process.pid, key.pid) ? key
                                                                                    : ProcessKey();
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

}  // namespace

bool IsJobOfTerminal() {
  return StatOfProcess("self").terminal != "0" && getpgid(getppid()) != getpgrp();
}

bool IsStartedByGit() {
  return !std::ranges::all_of(GitProcessesAbove(FactsOfProcess("self")), RunsAlias);
}

CommandOrigin OriginOfCommand() {
  const ProcessStat self = StatOfProcess("self");
  if (self.pid.empty()) return {};
  const ProcessStat parent = StatOfProcess(self.parent);
  // All sessions whose leaders are outside this container have the number 0, as has the kernel's
  // first one. They count as one, which only adds doubts. Process 1 adopts the orphans of them all.
  const bool may_be_adopted = self.session == "0" && parent.pid == "1";
  const bool has_parent = parent.session == self.session && !may_be_adopted;
  return {.session = Concat(SpaceOfProcesses(), "-", self.session),
          .parent = KeyOfProcess(has_parent ? parent : self),
          .self = KeyOfProcess(self)};
}

std::set<std::string> OpenSessions() {
  const std::string space = SpaceOfProcesses();
  std::set<std::string> sessions;
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator("/proc", ignored)) {
    const ProcessStat process = StatOfProcess(entry.path().filename().string());
    if (!process.pid.empty()) sessions.insert(Concat(space, "-", process.session));
  }
  return sessions;
}

std::string IdOfTerminal() {
  const CommandOrigin origin = OriginOfCommand();
  if (origin.session.empty()) return "";
  const std::string session = StatOfProcess("self").session;
  // Session 0 has no leader, and lasts as long as process 1.
  const ProcessStat leader = StatOfProcess(session == "0" ? "1" : session);
  const ProcessKey owner = leader.pid.empty() ? origin.parent : KeyOfProcess(leader);
  return Concat(SpaceOfProcesses(), "-", owner.pid, "-", owner.start);
}

TerminalState StateOfTerminal(std::string_view id) {
  const std::vector<std::string_view> parts = Split(id, '-');
  if (parts.size() < 3 || parts[0] != SpaceOfProcesses()) return TerminalState::kElsewhere;
  return FactsOfProcess(parts[1]).start == parts[2] ? TerminalState::kOpen : TerminalState::kClosed;
}

}  // namespace decentd
