// Reads and writes client.yaml, the settings of decentctl. Thread-safe.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "node/config/node_config.h"

namespace decentd {

struct ClientConfig {
  std::vector<std::string> nodes;  // addresses of HTTP APIs, tried in this order
  std::string roster;              // the trusted roster; empty = none
  std::string key = "client.key";
  std::string passphrase_file;  // of an encrypted key; empty = prompt
  std::string api_key_file;     // contains the API key for the nodes; empty = none
  std::string tls_authority;  // PEM file of the nodes' certificate authority; empty = the system's
  std::vector<std::string> earlier_rosters{};  // trusted for stored rounds, not for new questions
};

struct LoadedClientConfig {
  ClientConfig config;
  std::vector<Setting> settings;
  std::vector<std::string> warnings;
};

// INVALID_ARGUMENT contains one line "file:line:column: message" for each problem. The result has
// the paths joined to the folder of `file`.
absl::StatusOr<LoadedClientConfig> ParseClientConfig(std::string_view text,
                                                     const std::string& file);
// Also adds the rosters that a node has kept beside `roster` to earlier_rosters.
absl::StatusOr<LoadedClientConfig> LoadClientConfig(const std::string& path);

// The file with comments, for `decentctl client init`.
std::string RenderClientConfig(const ClientConfig& config);

// $`variable`/decentd or ~/`below_home`/decentd. Empty if there is no home folder.
std::string UserDirectory(const Environment& environment, const std::string& variable,
                          std::string_view below_home);
// $XDG_CONFIG_HOME/decentd or ~/.config/decentd. Empty if there is no home folder.
std::string UserConfigDirectory(const Environment& environment);

// The link to the client.yaml of `decentctl up` or `join`. Empty without a home folder.
std::string LocalClientLink(const Environment& environment);
// An empty file, by which the user prefers that link to client.yaml in UserConfigDirectory.
std::string LinkPreferenceMark(const Environment& environment);

// The first of: `flag` (--config), $DECENTD_CLIENT_CONFIG, and client.yaml in UserConfigDirectory
// if it exists, unless the user prefers the link. NOT_FOUND has the next step.
absl::StatusOr<std::string> FindClientConfig(const std::string& flag,
                                             const Environment& environment);

}  // namespace decentd
