// Translates the settings of release 31b3fe3 to the present ones. Thread-safe.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "crypto/signer.h"
#include "node/api/http_options.h"
#include "node/config/yaml_reader.h"

namespace decentd {

// The settings of node.yaml without a present equivalent.
struct OldSettings {
  std::optional<HttpOptions> clients;  // the listener for gRPC and HTTP
  bool clients_are_http = false;       // the section `http` describes the same listener
  std::set<PublicKey> allowed_keys;    // empty = all clients
  std::string metrics_listen;          // empty = no separate listener
  std::vector<Setting> settings;       // the values above, and the ignored ones
  std::vector<std::string> warnings;   // one for each old name in the file
};

// Rewrites node.yaml, so that it contains only present names.
OldSettings TranslateNodeSettings(YamlValue& document, ReadReport& report);

// The present name of a setting in the file of API keys. Adds a warning once for each old name.
std::string TranslateKeySetting(const std::string& name, std::vector<std::string>& warnings);

// The effective values under all old names.
std::vector<Setting> SettingsByOldNames(const std::vector<Setting>& present,
                                        const OldSettings& old);

// Reads `tls` of client.yaml. Returns "http://", "https://", or an empty text without this key.
std::string ReadOldScheme(MapReader& reader, std::vector<std::string>& warnings);

}  // namespace decentd
