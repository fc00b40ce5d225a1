// The order and the labels of the answers in a judge's prompt. Both depend on a secret of the
// judging node, so that an author cannot write scores for the labels into its answer.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/digest.h"
#include "node/base/text/squeezed.h"

namespace decentd::llm {

// Numbers that only the owner of the seed can predict: SHA-256 in counter mode.
class SecretNumbers {
 public:
  explicit SecretNumbers(std::string seed) : seed_(std::move(seed)) {}
  uint64_t Below(uint64_t bound);  // uniform; REQUIRES: bound > 0

 private:
  uint64_t Next();

  std::string seed_;
  uint64_t counter_ = 0;
};

// A new random secret from the operating system.
Digest MakeJudgeSecret();

// A random permutation of 0 .. count - 1.
std::vector<size_t> RandomOrder(SecretNumbers& numbers, size_t count);

// Distinct labels of a few capital letters. The texts do not contain them, so quotations cannot
// contain them either. Four letters give 160,000 labels. REQUIRES: squeezed texts.
std::vector<std::string> RandomLabels(SecretNumbers& numbers, size_t count,
                                      const std::vector<std::string>& texts, size_t length = 4);

}  // namespace decentd::llm
