// A list of tools that a user has written for `ask` or `evaluate`. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "node/core/message.h"

namespace decentd {

struct ToolList {
  ToolOffer offer;
  std::vector<std::string> warnings;  // one for each tool that no model will see
};

// INVALID_ARGUMENT also if the list has only unsupported tools.
absl::StatusOr<ToolList> ReadToolList(std::string_view json);

}  // namespace decentd
