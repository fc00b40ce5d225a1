#include "node/core/long_answers.h"

#include <algorithm>
#include <functional>

#include "node/core/candidates.h"
#include "node/core/equal_answers.h"

namespace decentd {

size_t AnswerBytes(std::string_view text, std::span<const ToolCall> calls) {
  size_t bytes = text.size();
  for (const ToolCall& call : calls) bytes += call.name.size() + call.arguments.size();
  return bytes;
}

Digest JudgedDigest(const std::string& text, const std::vector<ToolCall>& calls) {
  return Sha256(std::string(ResultOf(text, {}).View()).append(ResultOf("", calls).View()));
}

std::vector<bool> TooLongAnswers(std::span<const SizedAnswer> answers, size_t max_faulty) {
  std::vector<size_t> sizes;
  for (const SizedAnswer& one : answers) {
    if (!IsCandidate(one.author)) sizes.push_back(one.bytes);
  }
  std::vector<bool> too_long(answers.size());
  if (sizes.size() <= max_faulty) return too_long;
  std::ranges::sort(sizes, std::greater());
  // An honest answer has at least the size `sizes[max_faulty]`.
  const size_t max_bytes = kAlwaysReadBytes + 2 * sizes[max_faulty];
  for (size_t i = 0; i < answers.size(); ++i) {
    too_long[i] = std::ranges::none_of(answers, [&](const SizedAnswer& one) {
      return one.judged == answers[i].judged && (one.bytes <= max_bytes || IsCandidate(one.author));
    });
  }
  return too_long;
}

}  // namespace decentd
