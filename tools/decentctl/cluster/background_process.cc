#include "tools/decentctl/cluster/background_process.h"

#include <fcntl.h>
#include <spawn.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <string_view>

#include "absl/cleanup/cleanup.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "node/base/process/child_process.h"
#include "node/base/process/process_stat.h"
#include "node/base/text/text.h"
#include "node/config/files.h"

namespace decentd {
namespace {

constexpr absl::Duration kTimeToStop = absl::Seconds(30);

std::string BootId() { return std::string(Trim(ReadFromProc("sys/kernel/random/boot_id"))); }

// Empty if the process has ended.
std::string StartTimeOf(pid_t pid) {
  const ProcessStat process = StatOfProcess(Concat(pid));
  // The last thread of a zombie closes its ports and releases its locks.
  return process.state == "Z" && process.threads == "1" ? "" : process.start;
}

// Otherwise, a daemon would keep the locks and pipes of the calling script open.
void KeepDescriptorsFromChildren() {
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator("/proc/self/fd", ignored)) {
    int descriptor = 0;
    if (ParseNumber(entry.path().filename().string(), descriptor) && descriptor > STDERR_FILENO) {
      fcntl(descriptor, F_SETFD, FD_CLOEXEC);
    }
  }
}

// Only system calls are allowed between fork and exec in a process with threads.
[[noreturn]] void RunWhenAllowed(int gate, int log, char* const argv[], char* const envp[]) {
  char allowed = 0;
  if (setsid() < 0 || read(gate, &allowed, 1) != 1) _exit(127);
  if (dup2(log, 1) == 1 && dup2(log, 2) == 2 && dup2(open("/dev/null", O_RDONLY), 0) == 0) {
    execve(argv[0], argv, envp);
  }
  constexpr std::string_view kError = "cannot run the program\n";
  [[maybe_unused]] const ssize_t written = write(log, kError.data(), kError.size());
  _exit(127);
}

}  // namespace

std::optional<pid_t> BackgroundProcess::Pid() const {
  pid_t pid = 0;
  std::string started, boot;  // a stored file can lack the boot id
  std::ifstream(pid_file) >> pid >> started >> boot;
  if (pid <= 1 || started.empty() || started != StartTimeOf(pid)) return std::nullopt;
  if (!boot.empty() && boot != BootId()) return std::nullopt;
  return pid;
}

bool BackgroundProcess::HasCrashed() const { return access(pid_file.c_str(), F_OK) == 0 && !Pid(); }

std::map<std::string, std::string> BackgroundProcess::Variables() const {
  std::map<std::string, std::string> variables;
  std::ifstream file(Concat("/proc/", Pid().value_or(0), "/environ"));
  for (std::string entry; std::getline(file, entry, '\0');) {
    const size_t sign = entry.find('=');
    variables.emplace(entry.substr(0, sign), entry.substr(sign + 1));
  }
  return variables;
}

bool BackgroundProcess::HasVariable(const std::string& variable) const {
  return std::ranges::any_of(
      Variables(), [&](const auto& one) { return Concat(one.first, "=", one.second) == variable; });
}

absl::Status BackgroundProcess::Start(std::vector<std::string> command,
                                      std::vector<std::string> variables) const {
  const std::vector<char*> argv = PointersTo(command), envp = PointersTo(variables);
  const int output = open(log.c_str(), O_WRONLY | O_CREAT | O_APPEND, 0600);
  if (output < 0) return absl::ErrnoToStatus(errno, "cannot write " + log);
  int gate[2] = {-1, -1};
  const absl::Cleanup close_all = [&] {
    for (const int descriptor : {output, gate[0], gate[1]}) close(descriptor);
  };
  const auto failed = [&] { return absl::ErrnoToStatus(errno, "cannot start " + command[0]); };
  if (socketpair(AF_UNIX, SOCK_STREAM, 0, gate) != 0) return failed();
  KeepDescriptorsFromChildren();
  const pid_t pid = fork();
  if (pid < 0) return failed();
  if (pid == 0) {
    close(gate[1]);
    RunWhenAllowed(gate[0], output, argv.data(), envp.data());
  }
  // Without a sync, because the process does not survive a power cut either.
  if (!(std::ofstream(pid_file) << pid << " " << StartTimeOf(pid) << "\n"
                                << BootId() << std::endl)) {
    return absl::ErrnoToStatus(errno, "cannot write " + pid_file);
  }
  return send(gate[1], "", 1, MSG_NOSIGNAL) == 1 ? absl::OkStatus() : failed();
}

absl::Status StopProcesses(const std::vector<BackgroundProcess>& processes) {
  for (const BackgroundProcess& process : processes) {
    const auto pid = process.Pid();
    if (!pid) continue;
    // A paused process needs SIGCONT. During its exit, this signal would hang a leak checker.
    if ((kill(*pid, SIGCONT) != 0 || kill(*pid, SIGTERM) != 0) && errno != ESRCH) {
      return absl::ErrnoToStatus(errno, Concat("cannot stop process ", *pid));
    }
  }
  const absl::Time deadline = absl::Now() + kTimeToStop;
  for (const BackgroundProcess& process : processes) {
    while (const auto pid = process.Pid()) {
      if (absl::Now() > deadline + kTimeToStop) {
        return absl::DeadlineExceededError(
            Concat("process ", *pid, " continues after SIGKILL; check the disk"));
      }
      if (absl::Now() > deadline) kill(*pid, SIGKILL);
      absl::SleepFor(absl::Milliseconds(10));
    }
    unlink(process.pid_file.c_str());
  }
  return absl::OkStatus();
}

absl::Status RunToEnd(std::vector<std::string> command) {
  const std::vector<char*> argv = PointersTo(command);
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  posix_spawn_file_actions_addopen(&actions, STDOUT_FILENO, "/dev/null", O_WRONLY, 0);
  pid_t pid = 0;
  const int error = posix_spawn(&pid, argv[0], &actions, nullptr, argv.data(), environ);
  posix_spawn_file_actions_destroy(&actions);
  if (error != 0) return absl::ErrnoToStatus(error, "cannot start " + command[0]);
  int status = 0;
  while (waitpid(pid, &status, 0) < 0 && errno == EINTR) {
  }
  return status == 0 ? absl::OkStatus() : absl::UnavailableError(command[0] + " failed");
}

std::string LastLogLine(const std::string& log) {
  std::ifstream file(log);
  std::string last;
  for (std::string line; std::getline(file, line);) {
    if (!line.empty()) last = line;
  }
  return OneLine(last, 2'000);
}

}  // namespace decentd
