#include "node/llm/common_beginnings.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "node/base/text/text.h"

namespace decentd::llm {
namespace {

constexpr size_t kRememberedQuestions = 16, kMaxBeginnings = 8'192;
constexpr int64_t kRememberedMs = 300'000;
constexpr size_t kMinCommonBytes = 2'048;  // providers cache no less than 512 tokens
constexpr size_t kMinPieceBytes = 128, kBorderSearchBytes = 256;

struct Beginning {
  CommonBeginnings::Found found;
  size_t bytes = 0;
};

// The length of the text's first piece.
size_t PieceLength(std::string_view text) {
  if (text.size() <= kMinPieceBytes) return text.size();
  const std::string_view searched = text.substr(0, kMinPieceBytes + kBorderSearchBytes);
  for (const char border : {'\n', ' '}) {
    if (const size_t at = searched.find(border, kMinPieceBytes); at != text.npos) return at + 1;
  }
  return std::max<size_t>(1, Utf8Prefix(text, kMinPieceBytes).size());
}

std::vector<Beginning> BeginningsOf(const Conversation& question, std::string_view sponsor) {
  std::vector<Beginning> beginnings;
  uint64_t hash = ExtendedHash(ExtendedHash(0, sponsor), question.sampling.response_format);
  size_t bytes = 0;
  for (size_t i = 0; i < question.messages.size(); ++i) {
    const ChatMessage& message = question.messages[i];
    hash = ExtendedByFrame(hash, message);
    for (size_t at = 0; at < message.content.size() && beginnings.size() < kMaxBeginnings;) {
      const std::string_view rest = std::string_view(message.content).substr(at);
      const size_t length = message.images.empty() ? PieceLength(rest) : rest.size();
      hash = ExtendedHash(hash, rest.substr(0, length));
      at += length;
      bytes += length;
      beginnings.push_back({{{i, at}, hash}, bytes});
    }
  }
  return beginnings;
}

}  // namespace

uint64_t ExtendedHash(uint64_t hash, std::string_view more) {
  constexpr uint64_t kOddFactor = 0x9E37'79B9'7F4A'7C15;
  return hash * kOddFactor + std::hash<std::string_view>()(more);
}

uint64_t ExtendedByFrame(uint64_t hash, const ChatMessage& message) {
  hash = ExtendedHash(hash, message.role);
  for (const Image& image : message.images) hash = ExtendedHash(hash, image.bytes);
  for (const ToolCall& call : message.tool_calls) {
    hash = ExtendedHash(ExtendedHash(hash, call.name), call.arguments);
  }
  return hash;
}

std::optional<CommonBeginnings::Found> CommonBeginnings::Add(const Conversation& question,
                                                             std::string_view sponsor,
                                                             int64_t unix_ms) {
  const std::vector<Beginning> beginnings = BeginningsOf(question, sponsor);
  if (beginnings.empty() || beginnings.back().bytes < kMinCommonBytes) return std::nullopt;
  std::vector<uint64_t> hashes;
  for (const Beginning& beginning : beginnings) hashes.push_back(beginning.found.hash);
  // A repetition is no sign of further questions.
  std::erase_if(latest_, [&](const Question& other) {
    return other.hashes == hashes || other.unix_ms < unix_ms - kRememberedMs;
  });
  std::vector<size_t> shared;  // indices of `beginnings`
  for (const Question& other : latest_) {
    const auto equal =
        static_cast<size_t>(std::ranges::mismatch(hashes, other.hashes).in1 - hashes.begin());
    if (equal > 0 && beginnings[equal - 1].bytes >= kMinCommonBytes) shared.push_back(equal - 1);
  }
  if (latest_.size() == kRememberedQuestions) latest_.pop_front();
  latest_.push_back({std::move(hashes), unix_ms});
  if (shared.size() < 2) return std::nullopt;
  // The median stays in place if a few rows also share a part of their cells.
  std::ranges::sort(shared);
  return beginnings[shared[(shared.size() - 1) / 2]].found;
}

}  // namespace decentd::llm
