// How much the client wants the models to think. Clients use the forms of many servers, whatever
// the format of their request is. Pure.
#pragma once

#include <string>

#include "node/api/json_request.h"

namespace decentd {

// One of kReasoningEfforts, or empty. A switch that is off decides first, then a level, then a
// budget of tokens, then a switch that is on.
std::string ReadThinking(const Param& body);

// Replaces `effort` if `level` is one of kReasoningEfforts.
void ReadEffort(const Param& level, std::string& effort);

}  // namespace decentd
