// The models and limits of a node in a drill, as settings of node.yaml. Pure, thread-safe.
#pragma once

#include <nlohmann/json.hpp>
#include <string>

#include "node/config/node_config.h"

namespace decentd::drill {

// The models and limits of `real`, with absolute paths.
nlohmann::ordered_json HonestNodeSettings(const NodeConfig& real);
// Both models read their replies from this file.
nlohmann::ordered_json LyingNodeSettings(const std::string& script);

}  // namespace decentd::drill
