// Reads the section `http` of node.yaml, and other listen addresses.
#pragma once

#include <optional>
#include <string>

#include "node/api/http_options.h"
#include "node/base/text/host_port.h"
#include "node/config/yaml_reader.h"

namespace decentd {

// Reads the key `listen`. Returns no value if it is empty or invalid.
std::optional<HostPort> ReadListen(MapReader& reader, std::string& out, Need need);

// As CheckToolPolicy, and rejects entries that cannot be meant as names, such as true or "pay" with
// its quotes. They would leave the intended tools without protection.
absl::Status CheckWrittenPolicy(const ToolPolicy& policy);

void ReadHttp(MapReader reader, HttpOptions& http);

}  // namespace decentd
