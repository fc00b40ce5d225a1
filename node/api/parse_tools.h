// The only part of the API that decentctl uses, so that both accept the same tools. Pure.
#pragma once

#include <string_view>

#include "absl/status/statusor.h"
#include "node/core/message.h"

namespace decentd {

// A list of tools as in a chat's `tools`. INVALID_ARGUMENT names the problem.
absl::StatusOr<ToolOffer> ParseTools(std::string_view json);

}  // namespace decentd
