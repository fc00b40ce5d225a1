// Adds a node's files to the copy of its database, so that the copy and the secrets restore the
// node on an empty machine. The directory stays usable as a data directory.
//
//   files/        what lies in the folder of node.yaml, with the same relative paths
//   outside/      what the configuration names elsewhere, with its absolute path
//   backup.json   what the operator keeps separately; written last
//
// The files include identity.binding. Without it, the key and an empty data directory would look
// like a new node, which votes immediately, and can contradict its earlier votes.
#pragma once

#include <string>

#include "absl/status/status.h"
#include "node/config/node_config.h"

namespace decentd {

// The key directory's part of the binding (node/runtime/database/binding.h).
std::string BindingFile(const NodeConfig& config);

// `running`: the node's settings at its start. An unreadable file is no error, but backup.json
// lists it.
absl::Status BackUpNodeFiles(const std::string& config_file, const NodeConfig& running,
                             const std::string& directory);

}  // namespace decentd
