// Tool calls that models write in Python's syntax. Pure.
#pragma once

#include <string_view>

#include "node/core/message.h"
#include "node/llm/output/element_calls.h"

namespace decentd::llm {

// Reads calls such as get_weather(city="Rome"), also in a list or inside print(). Without a list,
// they end at markup. Empty if the text has anything else, a tool that is not offered, or an
// argument without a name or a literal.
CallsInText PythonCalls(const ToolOffer& offer, std::string_view text);

}  // namespace decentd::llm
