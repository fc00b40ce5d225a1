#include "node/spending/tariff.h"

#include <algorithm>
#include <cmath>

namespace decentd::spending {
namespace {

constexpr uint64_t kMaxCountable = 1'000'000'000'000;
// A bill is one sum. Most providers charge a written token like 3 to 8 tokens of the prompt.
constexpr double kLowPriceRatio = 3, kHighPriceRatio = 8;

}  // namespace

int64_t Countable(uint64_t reported) {
  return static_cast<int64_t>(std::min(reported, kMaxCountable));
}

Amount Rates::Of(int64_t prompt_tokens, int64_t completion_tokens) const {
  const double cost = prompt * static_cast<double>(prompt_tokens) +
                      completion * static_cast<double>(completion_tokens);
  return {0, prompt_tokens + completion_tokens,
          std::llround(std::ceil(std::min<double>(cost, kMaxCountable)))};
}

Rates Tariff::RatesFor(int64_t prompt_tokens) const {
  return prices_ ? prices_(prompt_tokens) : billed_.value_or(assumed_);
}

std::optional<Amount> Tariff::Learn(const Usage& usage) {
  if (!usage.prompt_tokens || !usage.completion_tokens) return std::nullopt;
  const int64_t prompt = Countable(*usage.prompt_tokens);
  const int64_t reply = Countable(*usage.completion_tokens);
  Amount amount = Of(prompt, reply);
  if (usage.cost_micro_usd) amount.micro_usd = Countable(*usage.cost_micro_usd);
  if (amount == Amount()) return amount;  // the server has rejected the request
  amount.calls = 1;
  usual_reply_ = (3 * usual_reply_.value_or(reply) + reply) / 4;
  if (!usage.cost_micro_usd || amount.tokens == 0) return amount;
  const auto prompt_rate = [&](double ratio) {
    return static_cast<double>(amount.micro_usd) /
           (static_cast<double>(prompt) + ratio * static_cast<double>(reply));
  };
  const Rates before = billed_.value_or(Rates());
  billed_ = {std::max(before.prompt, prompt_rate(kLowPriceRatio)),
             std::max(before.completion, kHighPriceRatio * prompt_rate(kHighPriceRatio))};
  return amount;
}

}  // namespace decentd::spending
