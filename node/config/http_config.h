// Reads the section `http` of node.yaml, and other listen addresses.
#pragma once

#include <optional>
#include <string>

#include "node/api/http_options.h"
#include "node/config/yaml_reader.h"
#include "node/text/host_port.h"

namespace decentd {

// Reads the key `listen`. Returns no value if it is empty or invalid.
std::optional<HostPort> ReadListen(MapReader& reader, std::string& out, Need need);

// Reads `listen` and its TLS settings. Returns whether other machines can connect.
bool ReadListener(MapReader& reader, HttpOptions& http);

// As CheckToolPolicy, and rejects entries that cannot be meant as names, such as true or "pay" with
// its quotes. They would leave the intended tools without protection.
absl::Status CheckWrittenPolicy(const ToolPolicy& policy);

// `api_keys`: whether they are required if other machines can connect.
void ReadHttp(MapReader reader, Need api_keys, HttpOptions& http);

}  // namespace decentd
