// Tool calls that models write as XML elements. Pure.
#pragma once

#include <string>
#include <vector>

#include "node/core/message.h"

namespace decentd::llm {

// The calls with which a text begins, up to its first words.
struct CallsInText {
  std::vector<ToolCall> calls;
  std::string rest;  // after the calls; can begin with their closing markup
};

// Reads <function=a>, <invoke name="a"> and <tool_call>a, with one element for each parameter:
// <parameter=b>, <parameter name="b"> or <arg_key>b</arg_key><arg_value>. `text` begins with the
// markup. If the end of a value is unclear, the arguments of the last call are not valid JSON.
CallsInText ElementCalls(const ToolOffer& offer, const std::string& text);

}  // namespace decentd::llm
