// Parameters that have the same meaning in all formats. The functions throw Refused. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/api/client_format.h"
#include "node/questions/asking/choice.h"

namespace decentd {

// The council's model and the members that a client's name of a model means. A member's model or
// name means a solo. The council's names come first, so a member cannot attract their questions.
ModelAndChoice MeaningOfModel(const Roster& roster, std::string_view name);

// The model, `temperature`, `top_p`, thinking, and decentd's own parameters. If `council` is not
// empty, it names the council instead of the model.
ChatRequest ReadCommonParams(const Param& body, const RequestContext& context,
                             std::string_view council = "");

std::optional<uint32_t> ReadTokenLimit(const Param& limit);
std::vector<std::string> ReadStopStrings(const Param& stop);

// A long key becomes its digest, because a hint never makes a request fail.
std::string ReadCacheKey(const Param& key);

// The text of JSON that each answering node parses again. `source`: its place in the request.
std::string SchemaText(const Json& schema, const Param& source);

}  // namespace decentd
