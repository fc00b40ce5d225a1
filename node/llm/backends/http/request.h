// The body of one request: the client's call, the operator's settings and the model's requirements.
// Pure.
#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "nlohmann/json.hpp"
#include "node/llm/backends/wire_format.h"

namespace decentd::llm {

// A property of a request that a server can reject.
enum class Trait : uint8_t {
  kAny,
  kTools,
  kCalls,  // in the conversation
  kNullText,
  kForcedCall,
  kStrictTools,
  kPhase,
  kSystem,
  kLateSystem,
  kImages,
  kForm,
  kEffort,
  kUnstreamed,
};

// The facts that the reader of the reply needs.
struct SentRequest {
  nlohmann::ordered_json fields{};  // the body without the conversation
  std::set<Trait> traits{};
  uint64_t token_limit = 0, context_tokens = 0;  // 0: not set
  std::string effort{};

  bool Has(Trait trait) const { return trait == Trait::kAny || traits.contains(trait); }
};

struct ModelRequest {
  nlohmann::ordered_json body;
  SentRequest sent;
};

// Only `learnt` requirements change extra_body.
ModelRequest MakeRequest(const WireFormat& format, const OpenAiBackend& options,
                         const ModelCall& call, const Requirements& learnt = {});

}  // namespace decentd::llm
