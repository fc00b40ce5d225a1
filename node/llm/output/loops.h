// Recognises a model that has repeated itself until its token limit. A higher limit would only pay
// for more repetitions. Pure.
#pragma once

#include "nlohmann/json.hpp"
#include "node/llm/output/clean_reply.h"

namespace decentd::llm {

inline constexpr char kRepeatedItself[] = "the model repeated itself until its token limit";

// False for a complete reply, which may repeat itself.
bool IsCutLoop(const ModelCall& call, const RawReply& reply);

// For RawReply::thoughts_loop. `body`: the reply, in any format.
bool HasLoopingThoughts(const nlohmann::json& body);

}  // namespace decentd::llm
