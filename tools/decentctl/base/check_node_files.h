// Finds the files that would prevent the start of a node, or its use.
#pragma once

#include <optional>
#include <string>

#include "node/config/node_check.h"

namespace decentd {

// With an invalid certificate, the node starts and votes, but its clients cannot connect.
struct FileCheck : NodeCheck {
  std::optional<std::string> invalid_certificate{};
};

// CheckNode, and the content of the files that the daemon reads later: the models' scripts and
// prompts, and the TLS files.
FileCheck CheckNodeFiles(const NodeConfig& config);

}  // namespace decentd
