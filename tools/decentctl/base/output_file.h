// Keeps a mistyped option from destroying a file that the user still needs.
#pragma once

#include <string>
#include <vector>

#include "absl/status/status.h"

namespace decentd {

// Like CheckReplaceable, but also rejects the files of nodes and clients, and the command's
// `inputs`.
absl::Status CheckOutputFile(const std::string& path, const std::vector<std::string>& inputs = {});

}  // namespace decentd
