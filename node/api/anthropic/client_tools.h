// Tools that Anthropic defines and the client runs. Requests have no schema for them, because
// Anthropic's models know it. Pure.
#pragma once

#include <optional>
#include <string_view>

#include "node/core/message.h"

namespace decentd {

// The description and the schema for a type such as "bash_20250124". Empty for other types.
std::optional<Tool> AnthropicClientTool(std::string_view type);

}  // namespace decentd
