// Creates and edits the text of one node.yaml: its ports, and the source of its model's API key.
#pragma once

#include <cstddef>
#include <string>

#include "absl/status/statusor.h"
#include "node/config/node_config.h"
#include "tools/decentctl/base/site.h"
#include "tools/decentctl/up/members.h"

namespace decentd::up {

inline constexpr const char* kPassphraseSecret = "passphrase";

std::string ConfigWithoutModels(const Site& site, size_t node);

int PortBaseOf(const NodeConfig& config, size_t node);
// Moves the node and its local models to the site's port base. Other addresses remain.
absl::StatusOr<std::string> WithPortsOf(const Site& site, const std::string& text,
                                        const NodeConfig& config, size_t node);

// A key file of the operator has priority. The operator's own variable remains if there is no
// other.
bool NeedsOtherKey(const Member& member, const NodeConfig& config);
// A judge on another server, or with a key file, keeps its key.
absl::StatusOr<std::string> WithKeyOf(const Member& member, const std::string& key_file,
                                      absl::StatusOr<std::string> text, const std::string& path,
                                      const NodeConfig& config);

}  // namespace decentd::up
