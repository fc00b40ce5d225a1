#include "node/llm/output/loops.h"

#include <algorithm>
#include <string>
#include <string_view>

namespace decentd::llm {
namespace {

// The length of the passage that fills the end of the text with its repetitions, or 0.
size_t LoopBytes(std::string_view text) {
  constexpr size_t kMinEndBytes = 512, kMaxEndBytes = 8'192, kMinRepetitions = 4;
  constexpr size_t kCutBytes = 8;  // the limit can split a character
  const size_t size = std::min(text.size() / 2, kMaxEndBytes);
  if (size < kMinEndBytes) return 0;
  const std::string_view end = text.substr(text.size() - kCutBytes - size, size);
  for (size_t period = 1; period <= size / kMinRepetitions; ++period) {
    if (end.starts_with(end.substr(period))) return period;
  }
  return 0;
}

}  // namespace

bool IsCutLoop(const ModelCall& call, const RawReply& reply) {
  if (reply.ending != Ending::kCut) return false;
  // An answer can be data that repeats a short value, such as a matrix of zeros.
  constexpr size_t kMinSentenceBytes = 12;
  const size_t min_bytes = call.judge ? 1 : kMinSentenceBytes;
  const auto loops = [&](std::string_view text) { return LoopBytes(text) >= min_bytes; };
  if (!reply.calls.empty()) return loops(reply.calls.back().arguments);
  return reply.text.empty() ? reply.thoughts_loop : loops(reply.text);
}

bool HasLoopingThoughts(const nlohmann::json& body) {
  if (!body.is_structured()) return false;
  for (const auto& member : body.items()) {
    const auto* text = member.value().get_ptr<const std::string*>();
    const bool is_thought = member.key().starts_with("reasoning") || member.key() == "thinking";
    if (is_thought && text != nullptr && LoopBytes(*text) > 0) return true;
    if (HasLoopingThoughts(member.value())) return true;
  }
  return false;
}

}  // namespace decentd::llm
