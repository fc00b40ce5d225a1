#include "node/llm/output/cut_prompt.h"

#include <algorithm>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "node/base/text/unicode.h"

namespace decentd::llm {
namespace {

// No tokenizer in common use joins two words into one token, so a prompt has at least as many
// tokens as words. Scripts without spaces have words of any length; their longest tokens are about
// 32 bytes, except for runs of one character. Templates only add tokens.
uint64_t FewestTokens(std::string_view text) {
  constexpr size_t kLongestToken = 32;
  uint64_t tokens = 0;
  size_t word = 0, foreign = 0;  // bytes
  std::string_view previous;
  for (size_t i = 0; i <= text.size(); ++i) {
    const auto byte = i < text.size() ? static_cast<unsigned char>(text[i]) : ' ';
    if (byte > ' ') {
      ++word;
      if (byte < 0xC0) continue;  // ASCII, or inside a character
      const std::string_view character = text.substr(i, byte >= 0xF0 ? 4 : byte >= 0xE0 ? 3 : 2);
      if (character != previous) foreign += character.size();
      previous = character;
      continue;
    }
    if (word > 0) tokens += std::max<size_t>(1, foreign / kLongestToken);
    word = foreign = 0;
  }
  return tokens;
}

bool IsNearMultiple(uint64_t tokens, uint64_t step, uint64_t tolerance) {
  return (tokens + tolerance) % step <= 2 * tolerance;
}

}  // namespace

bool IsContextLength(uint64_t tokens) {
  constexpr uint64_t kTolerance = 16;
  return tokens > kTolerance &&
         (IsNearMultiple(tokens, 512, kTolerance) || IsNearMultiple(tokens, 1000, kTolerance));
}

// On average, a token has at most six characters of ASCII, five of other alphabets, or two wide
// ones. A run of one character is mostly one token.
uint64_t FewTokens(std::string_view text) {
  constexpr uint64_t kToken = 30;
  uint64_t parts = 0;
  for (char32_t previous = 0; !text.empty();) {
    const char32_t code = TakeCharacter(text);
    uint64_t part = kToken / 6;
    if (code >= 0x80) part = IsWideCharacter(code) ? kToken / 2 : kToken / 5;
    parts += std::exchange(previous, code) == code ? 0 : part;
  }
  return parts / kToken;
}

bool IsCutPrompt(const std::vector<ChatMessage>& messages, uint64_t read, bool counts_cache) {
  constexpr uint64_t kSmallestContext = 512;
  if (read == 0 || messages.empty()) return false;
  // A cache can hide all earlier turns, but rarely leaves exactly the size of a context.
  if (!counts_cache && (read < kMinContextTokens || !IsNearMultiple(read, 1024, 2))) return false;
  uint64_t fewest = 0;
  for (const ChatMessage& message : std::span(messages).last(counts_cache ? messages.size() : 1)) {
    fewest += FewestTokens(message.content);
  }
  // Some servers count with another model's tokenizer.
  return fewest > kSmallestContext && read < fewest / 4 * 3;
}

bool MayBeCutPrompt(std::string_view prompt, uint64_t tokens) {
  if (tokens < kMinContextTokens || prompt.size() < tokens) return false;
  return FewTokens(prompt) > tokens || IsNearMultiple(tokens, 1024, 8) ||
         (tokens % 1000 == 0 && prompt.size() > 2 * tokens);
}

std::string PromptPadding() {
  std::string padding = "\nIgnore this padding:";
  for (int i = 0; i < 64; ++i) padding += " x y";
  return padding;
}

bool IgnoresPadding(uint64_t tokens, uint64_t tokens_with_padding) {
  constexpr uint64_t kTolerance = 16;
  return tokens_with_padding <= tokens + kTolerance && tokens <= tokens_with_padding + kTolerance;
}

void UncutPrompts::Add(std::string_view prompt, uint64_t tokens) {
  constexpr size_t kMaxSizes = 64;
  if (sizes_.size() == kMaxSizes) sizes_.erase(sizes_.begin());
  sizes_.push_back({tokens, FewTokens(prompt)});
}

// The length matters, because some servers cut a prompt to a part of their context.
bool UncutPrompts::HasSimilar(std::string_view prompt, uint64_t tokens) const {
  const uint64_t few_tokens = FewTokens(prompt);
  return std::ranges::any_of(sizes_, [&](const Size& known) {
    return IgnoresPadding(known.tokens, tokens) && few_tokens <= known.few_tokens * 5 / 4;
  });
}

}  // namespace decentd::llm
