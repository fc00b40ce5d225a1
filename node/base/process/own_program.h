// The path of the running program.
#pragma once

#include <filesystem>

#include "absl/status/statusor.h"

namespace decentd {

// The absolute path of the file that starts this program again. In the archive, this is the
// program's launcher. REQUIRES: the process has not changed its working directory.
absl::StatusOr<std::filesystem::path> OwnProgram();

}  // namespace decentd
