#include "node/llm/backends/http/token_limits.h"

#include <algorithm>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/numbers.h"
#include "node/base/json/members.h"
#include "node/base/text/text.h"
#include "re2/re2.h"

namespace decentd::llm {
namespace {

constexpr uint64_t kSmallestTokenLimit = 64;  // is not reduced further
constexpr uint64_t kMaxThinkingBudget = 262'144;

std::set<uint64_t> NumbersInError(std::string_view words, long status) {
  // Numbers in the names of models do not count.
  static const re2::RE2 number("(?:^|[^-.\\w])([0-9]{1,3}(?:,[0-9]{3})+\\b|[0-9]+\\b)");
  re2::StringPiece left(words.data(), words.size());
  std::set<uint64_t> numbers;
  std::string digits;
  while (re2::RE2::FindAndConsume(&left, number, &digits)) {
    std::erase(digits, ',');
    if (uint64_t value = 0; absl::SimpleAtoi(digits, &value)) numbers.insert(value);
  }
  numbers.erase(static_cast<uint64_t>(status));
  return numbers;
}

Remedy LimitRemedy(Requirements needs, const SentRequest& sent, bool lasting) {
  if (sent.token_limit == 0) needs.quirks.insert(Quirk::kNeedsTokenLimit);
  return {{std::move(needs)}, lasting};
}

std::set<uint64_t> PossibleMinimums(const ErrorFacts& error, const SentRequest& sent) {
  std::set<uint64_t> numbers = NumbersInError(error.words, error.status);
  numbers.erase(sent.token_limit);
  numbers.erase(numbers.upper_bound(kMaxThinkingBudget), numbers.end());
  return numbers;
}

// The next number above the sent limit, or a guess.
uint64_t NextMinimum(const std::set<uint64_t>& numbers, uint64_t sent) {
  constexpr uint64_t kFirstGuess = 4'096;
  const auto above = numbers.upper_bound(sent);
  return above != numbers.end() ? *above : std::clamp(2 * sent, kFirstGuess, kMaxThinkingBudget);
}

// The last two are the names of llama.cpp and of Ollama.
std::vector<nlohmann::ordered_json*> PlacesOfLimits(nlohmann::ordered_json& fields) {
  std::vector<nlohmann::ordered_json*> places;
  const auto add = [&](nlohmann::ordered_json& object, const char* name) {
    if (object.contains(name)) places.push_back(&object[name]);
  };
  for (const char* name : kTokenLimitNames) add(fields, name);
  add(fields, "n_predict");
  if (fields.contains("options")) add(fields["options"], "num_predict");
  return places;
}

// The same places as in ThinkingBudget.
void LowerThinkingBudgets(uint64_t cap, bool nested, nlohmann::ordered_json& fields) {
  for (const auto& member : fields.items()) {
    const std::string& name = member.key();
    const bool is_budget = ContainsAny(LowerCase(name), {"budget"}) ||
                           (nested && std::ranges::count(kTokenLimitNames, name) > 0);
    if (member.value().is_object() && !name.ends_with("format")) {
      LowerThinkingBudgets(cap, true, member.value());
    } else if (is_budget && CountAt(member.value(), {}) >= cap) {
      member.value() = std::max(cap / 2, kMinThinkingBudget);
    }
  }
}

}  // namespace

uint64_t HighestTokenLimit(nlohmann::ordered_json& fields) {
  uint64_t highest = 0;
  for (const nlohmann::ordered_json* place : PlacesOfLimits(fields)) {
    const uint64_t limit = CountAt(*place, {}).value_or(0);
    if (limit == 0) return 0;
    highest = std::max(highest, limit);
  }
  return highest;
}

void CapTokenLimits(uint64_t cap, nlohmann::ordered_json& fields) {
  for (nlohmann::ordered_json* place : PlacesOfLimits(fields)) {
    const uint64_t limit = CountAt(*place, {}).value_or(0);
    if (limit == 0 || limit > cap) *place = cap;
  }
}

void FitExtraToCap(uint64_t cap, nlohmann::ordered_json& extra) {
  LowerThinkingBudgets(cap, false, extra);
  extra.erase("best_of");
  for (const char* name : kTokenLimitNames) {
    if (extra.contains(name) && extra[name].is_null()) extra.erase(name);
  }
}

uint64_t TokenLimitIn(const nlohmann::ordered_json& fields) {
  for (const char* name : kTokenLimitNames) {
    if (const auto limit = CountAt(fields, {name})) return *limit;
  }
  return 0;
}

// Each provider has another place for it.
uint64_t ThinkingBudget(const nlohmann::ordered_json& fields) {
  uint64_t budget = 0;
  for (const auto& member : fields.items()) {
    if (member.value().is_object() && !member.key().ends_with("format")) {
      budget = std::max({budget, ThinkingBudget(member.value()), TokenLimitIn(member.value())});
    } else if (ContainsAny(LowerCase(member.key()), {"budget"})) {
      budget = std::max(budget, CountAt(member.value(), {}).value_or(0));
    }
  }
  return std::min(budget, kMaxThinkingBudget);
}

// A guess does not last, because it could cut the next client's answer.
std::optional<Remedy> HalveLimit(const ErrorFacts&, const SentRequest& sent) {
  if (sent.token_limit <= kSmallestTokenLimit) return std::nullopt;
  return LimitRemedy({.max_tokens = sent.token_limit / 2}, sent, false);
}

// If the server rejects the largest lower number too, its next error leads to a smaller one.
std::optional<Remedy> LowerLimit(const ErrorFacts& error, const SentRequest& sent) {
  uint64_t maximum = 0;
  for (const uint64_t value : NumbersInError(error.words, error.status)) {
    if (value >= kSmallestTokenLimit && value < sent.token_limit) maximum = value;
  }
  return maximum > 0 ? LimitRemedy({.max_tokens = maximum}, sent, true) : HalveLimit(error, sent);
}

// For words that do not name the parameter. A small number is rather a position or a status.
std::optional<Remedy> LowerToNamedLimit(const ErrorFacts& error, const SentRequest& sent) {
  constexpr uint64_t kMinNamedLimit = 512;
  const std::set<uint64_t> numbers = NumbersInError(error.words, error.status);
  const auto named = numbers.lower_bound(kMinNamedLimit);
  if (named == numbers.end() || *named >= sent.token_limit) return std::nullopt;
  return LowerLimit(error, sent);
}

bool ConcernsLimitValue(const ErrorFacts& error, const SentRequest& sent) {
  const std::set<uint64_t> numbers = NumbersInError(error.words, error.status);
  const auto first = numbers.lower_bound(kSmallestTokenLimit);
  return first != numbers.end() && *first <= sent.token_limit;
}

// Some servers count the prompt and the reply's limit against their tokens per minute. No wait
// helps a request that exceeds this rate alone.
std::optional<Remedy> FitLimitToRate(const ErrorFacts& error, const SentRequest& sent) {
  constexpr uint64_t kMinReplyTokens = 512;  // with less room, the prompt is too long
  const auto number_after = [&](const char* word) {
    std::string digits;
    re2::RE2::PartialMatch(error.words, Concat(word, R"(\W{1,3}(\d[\d,]{0,12}))"), &digits);
    std::erase(digits, ',');
    uint64_t number = 0;
    return ParseNumber(digits, number) ? number : 0;
  };
  const uint64_t rate = number_after("limit"), requested = number_after("requested");
  uint64_t limit = 0;
  if (requested > rate && requested > sent.token_limit) {
    limit = rate - std::min(rate, requested - sent.token_limit);
  } else if (requested == 0 && error.status == 413) {
    limit = std::min(rate, sent.token_limit) / 2;
  }
  if (limit < kMinReplyTokens || limit >= sent.token_limit) return std::nullopt;
  return LimitRemedy({.max_tokens = limit}, sent, false);
}

// It does not last, because credit can be added.
std::optional<Remedy> AffordableLimit(const ErrorFacts& error, const SentRequest& sent) {
  const std::set<uint64_t> numbers = NumbersInError(error.words, error.status);
  const uint64_t limit = numbers.empty() ? 0 : *numbers.begin();
  if (limit < kSmallestTokenLimit || (sent.token_limit > 0 && limit >= sent.token_limit))
    return std::nullopt;
  return LimitRemedy({.max_tokens = limit}, sent, false);
}

std::optional<Remedy> RaiseAboveBudget(const ErrorFacts& error, const SentRequest& sent) {
  uint64_t budget = ThinkingBudget(sent.fields);
  if (budget == 0 || budget < sent.token_limit)
    budget = NextMinimum(PossibleMinimums(error, sent), sent.token_limit);
  return LimitRemedy({.thinking_tokens = budget}, sent, true);
}

std::optional<Remedy> RaiseToMinimum(const ErrorFacts& error, const SentRequest& sent) {
  const std::set<uint64_t> numbers = PossibleMinimums(error, sent);
  // A range such as "at least 1 and at most 8192" can also reject a limit that is too high.
  if (sent.token_limit == 0 || numbers.upper_bound(sent.token_limit) != numbers.begin())
    return std::nullopt;
  // Without a number, the cause can be this question.
  return LimitRemedy({.thinking_tokens = NextMinimum(numbers, sent.token_limit)}, sent,
                     !numbers.empty());
}

}  // namespace decentd::llm
