// Tool calls as judges see them (SPEC.md, section 7). Pure functions.
#pragma once

#include <string>

#include "node/llm/models.h"

namespace decentd::llm {

// The names, descriptions and schemas. Empty without tools.
std::string DescribeTools(const ToolOffer& offer);

// The rules for calls. Empty if the client sets none.
std::string DescribeToolUse(const ToolOffer& offer);

// The calls and the text of an answer. If tools are offered, the first line states whether the
// answer calls one, so that no text can look like a call.
std::string DescribeAnswer(const ToolOffer& offer, const CandidateAnswer& answer);

// A message of the conversation, with its calls. `text` replaces its content.
std::string DescribeMessage(const ChatMessage& message, const std::string& text);

}  // namespace decentd::llm
