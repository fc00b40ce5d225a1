// Reads what Linux reports about a process. Thread-safe.
#pragma once

#include <string>
#include <string_view>

namespace decentd {

// The content of a file below /proc, or an empty text.
std::string ReadFromProc(const std::string& name);

// Fields of proc_pid_stat(5), as the kernel prints them. All are empty if the process does not
// exist.
struct ProcessStat {
  std::string pid{}, state{}, parent{}, session{}, terminal{};
  std::string user_ticks{}, system_ticks{}, threads{}, start{};
};

// `pid`: a number, or "self".
ProcessStat StatOfProcess(std::string_view pid);

}  // namespace decentd
