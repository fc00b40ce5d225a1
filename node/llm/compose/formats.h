// The formats of model servers.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "node/llm/backends/wire_format.h"

namespace decentd::llm {

std::vector<const WireFormat*> WireFormats();

// Null for an unknown name.
const WireFormat* FindFormat(std::string_view name);

// The settings temperature, seed and max_tokens as the first request contains them, if the client
// sets none. Settings that the request omits are missing.
std::map<std::string, std::string> SentSettings(const OpenAiBackend& options, bool judges);

}  // namespace decentd::llm
