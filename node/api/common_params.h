// Parameters that have the same meaning in all formats. The functions throw Refused. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/api/client_format.h"

namespace decentd {

// The model, `temperature`, `top_p`, thinking, and decentd's own parameters. If `council` is not
// empty, it names the council instead of the model.
ChatRequest ReadCommonParams(const Param& body, const RequestContext& context,
                             std::string_view council = "");

std::optional<uint32_t> ReadTokenLimit(const Param& limit);
std::vector<std::string> ReadStopStrings(const Param& stop);

// Hints never make a request fail. If the roster cannot carry them, they are empty and ignored.
bool ReadSwitch(const Param& flag, Feature feature, const Roster& roster);
std::string ReadCacheKey(const Param& key, const Roster& roster);

// The text of JSON that each answering node parses again. `source`: its place in the request.
std::string SchemaText(const Json& schema, const Param& source);

}  // namespace decentd
