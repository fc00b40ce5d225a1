// Runs the program decentctl.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "tools/decentctl/base/exit_codes.h"

namespace decentd {

inline constexpr int kOk = static_cast<int>(ExitCode::kOk);
inline constexpr int kError = static_cast<int>(ExitCode::kError);
inline constexpr int kUsage = static_cast<int>(ExitCode::kUsage);
inline constexpr int kConfiguration = static_cast<int>(ExitCode::kConfiguration);

struct CommandResult {
  int exit_code = -1;  // -1 = ended by a signal
  std::string out, err;
};

// Without a terminal and with an empty standard input. The environment contains PATH and
// `environment`.
CommandResult RunDecentctl(const std::vector<std::string>& arguments,
                           const std::map<std::string, std::string>& environment = {},
                           const std::string& working_directory = "/");

}  // namespace decentd
