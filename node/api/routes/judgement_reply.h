// The reply to POST /v1/judgements: the scores of given answers. Everything comes from the verified
// bundle. Pure, thread-safe.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "node/api/round_result.h"

namespace decentd {

// `created`: seconds since 1970. REQUIRES: the round is decided.
Json JudgementJson(const RoundResult& result, const std::string& model,
                   std::optional<double> min_score, int64_t created);

}  // namespace decentd
