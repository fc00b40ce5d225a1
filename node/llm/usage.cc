#include "node/llm/usage.h"

#include <cstdint>

namespace decentd::llm {

void AddUsage(const Usage& more, std::optional<Usage>& sum) {
  if (!sum) sum = Unbilled();
  for (const auto count :
       {&Usage::prompt_tokens, &Usage::completion_tokens, &Usage::cost_micro_usd}) {
    std::optional<uint64_t>& total = *sum.*count;
    total = total && more.*count ? std::optional(*total + *(more.*count)) : std::nullopt;
  }
  // An unknown count has no parts.
  const auto add_part = [&](uint64_t Usage::*part, const std::optional<uint64_t>& whole) {
    *sum.*part = whole ? *sum.*part + more.*part : 0;
  };
  add_part(&Usage::cached_tokens, sum->prompt_tokens);
  add_part(&Usage::discarded_prompt_tokens, sum->prompt_tokens);
  add_part(&Usage::discarded_completion_tokens, sum->completion_tokens);
}

Usage Discarded(Usage usage) {
  usage.discarded_prompt_tokens = usage.prompt_tokens.value_or(0);
  usage.discarded_completion_tokens = usage.completion_tokens.value_or(0);
  return usage;
}

std::optional<Usage> IfBilled(std::optional<Usage> sum) {
  return sum && sum->prompt_tokens == 0U && sum->completion_tokens == 0U ? std::nullopt : sum;
}

Usage KeptTokens(const Usage& usage) {
  Usage kept;
  if (usage.prompt_tokens)
    kept.prompt_tokens = *usage.prompt_tokens - usage.discarded_prompt_tokens;
  if (usage.completion_tokens) {
    kept.completion_tokens = *usage.completion_tokens - usage.discarded_completion_tokens;
  }
  return kept;
}

}  // namespace decentd::llm
