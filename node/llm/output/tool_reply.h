// Reads tool calls from the replies of models. Pure functions.
#pragma once

#include <string>
#include <vector>

#include "node/llm/backend.h"
#include "node/llm/output/writer.h"

namespace decentd::llm {

// Why the client does not allow an answer with these calls, or empty.
std::string CallProblem(const ToolOffer& offer, const std::vector<ToolCall>& calls);

// Moves the calls of a reply to `completion->tool_calls`. `calls` are those that the server has
// read. Many models and servers write calls
// into the text instead. Returns the CallProblem, or empty. Changes nothing if the client offers no
// tools. REQUIRES: the finish reason "length" if the token limit cut the reply.
std::string TakeToolCalls(const Conversation& conversation, std::vector<ToolCall> calls,
                          Completion* completion, const Writer& writer = {});

}  // namespace decentd::llm
