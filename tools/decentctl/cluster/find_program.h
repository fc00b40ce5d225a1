// Finds the programs of this build or installation.
#pragma once

#include <string>

#include "absl/status/statusor.h"

namespace decentd {

// The absolute path of `name` in `directory` or in its usual subfolders. If `directory` is empty,
// searches near this program. NOT_FOUND contains the next step.
absl::StatusOr<std::string> FindProgram(const std::string& name, const std::string& directory);

// The absolute path of a file below $DECENTD_SHARE_DIR, or below share/decentd near this program.
absl::StatusOr<std::string> FindSharedFile(const std::string& name);

}  // namespace decentd
