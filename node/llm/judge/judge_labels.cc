#include "node/llm/judge/judge_labels.h"

#include <algorithm>
#include <limits>
#include <numeric>
#include <random>
#include <utility>

#include "node/base/text/text.h"

namespace decentd::llm {
namespace {

// Without vowels, a label is rarely a word, which could influence the judge.
constexpr std::string_view kLabelLetters = "BCDFGHJKLMNPQRSTVWXZ";
constexpr int kMaxTaken = 32;

}  // namespace

// Rejects values of the last, incomplete interval.
uint64_t SecretNumbers::Below(uint64_t bound) {
  const uint64_t excess = (std::numeric_limits<uint64_t>::max() % bound + 1) % bound;
  uint64_t value;
  do {
    value = Next();
  } while (value > std::numeric_limits<uint64_t>::max() - excess);
  return value % bound;
}

uint64_t SecretNumbers::Next() {
  std::string block = seed_;
  for (int shift = 56; shift >= 0; shift -= 8) {
    block += static_cast<char>(counter_ >> shift & 0xFF);
  }
  ++counter_;
  const Digest digest = Sha256(block);
  uint64_t value = 0;
  for (int i = 0; i < 8; ++i) value = value << 8 | digest.bytes[i];
  return value;
}

Digest MakeJudgeSecret() {
  std::random_device random;
  Digest secret;
  for (uint8_t& byte : secret.bytes) byte = static_cast<uint8_t>(random());
  return secret;
}

std::vector<size_t> RandomOrder(SecretNumbers& numbers, size_t count) {
  std::vector<size_t> order(count);
  std::iota(order.begin(), order.end(), size_t{0});
  for (size_t i = count; i > 1; --i) std::swap(order[i - 1], order[numbers.Below(i)]);
  return order;
}

std::vector<std::string> RandomLabels(SecretNumbers& numbers, size_t count,
                                      const std::vector<std::string>& texts, size_t length) {
  std::vector<std::string> labels;
  int taken = 0;
  while (labels.size() < count) {
    std::string label;
    for (size_t i = 0; i < length; ++i) label += kLabelLetters[numbers.Below(kLabelLetters.size())];
    const std::string wanted = LowerCase(label);
    const auto holds = [](std::string_view part) {
      return [part](const std::string& text) { return text.find(part) != std::string::npos; };
    };
    if (std::none_of(texts.begin(), texts.end(), holds(wanted)) &&
        std::none_of(labels.begin(), labels.end(), holds(label))) {
      labels.push_back(std::move(label));
    } else if (++taken % kMaxTaken == 0) {
      ++length;  // a text can list many labels on purpose
    }
  }
  return labels;
}

}  // namespace decentd::llm
