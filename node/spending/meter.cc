#include "node/spending/meter.h"

namespace decentd::spending {
namespace {

// Tokenizers join the letters of words. Digits, signs and other scripts need more tokens.
constexpr int TenthsOfToken(unsigned char byte) {
  if (byte == ' ' || (byte >= 'a' && byte <= 'z')) return 3;
  if (byte >= 0x80) return 4;
  return 7;
}

}  // namespace

int64_t PromptTokens(std::string_view text) {
  int64_t tenths = 0;
  for (const char byte : text) tenths += TenthsOfToken(static_cast<unsigned char>(byte));
  return (tenths + 9) / 10;
}

int64_t PromptTokens(const Conversation& conversation) {
  int64_t tokens = PromptTokens(conversation.sampling.response_format);
  for (const ChatMessage& message : conversation.messages) {
    tokens += kFrameTokens + PromptTokens(message.content);
    for (const ToolCall& call : message.tool_calls) {
      tokens += kFrameTokens + PromptTokens(call.name) + PromptTokens(call.arguments);
    }
  }
  for (const auto* tools : {&conversation.offer.tools, &conversation.offer.other_tools}) {
    for (const Tool& tool : *tools) {
      tokens += kFrameTokens + PromptTokens(tool.name) + PromptTokens(tool.description) +
                PromptTokens(tool.parameters);
    }
  }
  return tokens;
}

}  // namespace decentd::spending
