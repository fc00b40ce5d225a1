// Reads and writes the files of a node that `decentctl access` changes.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "node/config/node_config.h"

namespace decentd {

// A list of API keys, and its file.
struct KeyFileText {
  std::string path, text;
};

// access.keys, also if it does not exist yet.
absl::StatusOr<KeyFileText> FileForNewKey(const NodeConfig& config);
// REQUIRES: the node has this key.
absl::StatusOr<KeyFileText> FileWithKey(const HttpOptions& http, const Digest& key);
absl::Status WriteKeyFiles(const std::vector<KeyFileText>& files);

// If the node.yaml at `path` names no keys, sets http.api_keys to access.keys. The node then cannot
// start without this file.
absl::Status RequireAccessFile(const std::string& path);

}  // namespace decentd
