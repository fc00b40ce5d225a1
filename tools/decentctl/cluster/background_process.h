// Processes that continue after this program has ended.
#pragma once

#include <sys/types.h>

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/status.h"

namespace decentd {

// The system reuses process ids. The pid file therefore also contains the start time of the process
// and the id of the boot. The caller prevents concurrent changes for one file.
struct BackgroundProcess {
  std::string pid_file;
  std::string log{};  // the output is appended

  // No value if the process has ended.
  std::optional<pid_t> Pid() const;
  // Whether the process has ended without StopProcesses.
  bool HasCrashed() const;
  std::map<std::string, std::string> Variables() const;  // with which it was started
  // Whether the process was started with this "NAME=VALUE".
  bool HasVariable(const std::string& variable) const;
  // Runs the command in a new session, with only these variables. The command runs only after the
  // pid file is complete, so a crash of the caller leaves no unknown process.
  absl::Status Start(std::vector<std::string> command, std::vector<std::string> variables) const;
};

// Sends SIGTERM, and SIGKILL after 30 s. Removes the pid files when all processes have ended.
absl::Status StopProcesses(const std::vector<BackgroundProcess>& processes);

// Runs the command with this program's environment and standard error, and waits for its end.
absl::Status RunToEnd(std::vector<std::string> command);

// The last line with text, in a printable form.
std::string LastLogLine(const std::string& log);

}  // namespace decentd
