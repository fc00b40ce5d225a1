// Gives a joining node the protections of the others, because each node serves all rounds.
#pragma once

#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "node/config/node_config.h"

namespace decentd::up {

// A valid node.yaml.
struct NodeYaml {
  std::string path, text;
  NodeConfig config;
};

// The node whose API keys a joining node gets, or null if all admit clients without a key.
const NodeYaml* SourceOfApiKeys(const std::vector<NodeYaml>& staying);

// The text of `joining` with the API keys, the allowed clients, `retention`, and all of `http`
// except the listener. If the staying nodes differ, the first one that has a setting counts.
absl::StatusOr<std::string> WithInheritedSettings(const NodeYaml& joining,
                                                  const std::vector<NodeYaml>& staying);

// `text` with the whole section `http` of `source`.
absl::StatusOr<std::string> WithHttpOf(const NodeYaml& source, const std::string& text,
                                       const std::string& file);

}  // namespace decentd::up
