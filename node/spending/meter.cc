#include "node/spending/meter.h"

#include <array>

#include "node/base/text/unicode.h"

namespace decentd::spending {
namespace {

// Tokenizers join the letters of words. Digits, signs and other scripts need more tokens.
constexpr int TenthsOfTokenPerByte(char32_t code) {
  if (code == ' ' || (code >= 'a' && code <= 'z')) return 3;
  // Many vocabularies lack the alphabets in these ranges, and emoji. They spell them in bytes.
  const bool is_rare = (code >= 0x980 && code < 0x2000) || code > 0xFFFF;
  return code < 0x80 || is_rare ? 7 : 4;
}

// The processor cannot predict the comparisons above.
constexpr auto kTenthsOfAscii = [] {
  std::array<int, 0x80> tenths{};
  for (char32_t code = 0; code < tenths.size(); ++code) tenths[code] = TenthsOfTokenPerByte(code);
  return tenths;
}();

}  // namespace

int64_t PromptTokens(std::string_view text) {
  int64_t tenths = 0;
  while (!text.empty()) {
    const int64_t bytes = std::ssize(text);
    const char32_t code = TakeCharacter(text);
    const int per_byte = code < 0x80 ? kTenthsOfAscii[code] : TenthsOfTokenPerByte(code);
    tenths += per_byte * (bytes - std::ssize(text));
  }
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
