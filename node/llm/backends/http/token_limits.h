// Finds the token limit that a server accepts, from the numbers in its error. Pure.
#pragma once

#include <cstdint>
#include <optional>

#include "nlohmann/json.hpp"
#include "node/llm/backends/http/rejections.h"

namespace decentd::llm {

inline constexpr const char* kTokenLimitNames[] = {"max_tokens", "max_completion_tokens",
                                                   "max_output_tokens"};

// These functions return 0 if the fields of a request have no such value.
uint64_t TokenLimitIn(const nlohmann::ordered_json& fields);
uint64_t ThinkingBudget(const nlohmann::ordered_json& fields);
// Of all places from which servers read it. 0 also if one of them lifts the limit.
uint64_t HighestTokenLimit(nlohmann::ordered_json& fields);

inline constexpr uint64_t kMinThinkingBudget = 1'024;  // that Anthropic accepts

// Lowers each token limit of the fields to `cap`.
void CapTokenLimits(uint64_t cap, nlohmann::ordered_json& fields);
// Lowers the thinking budgets that leave no room for an answer. Drops the members that would remove
// the limit, or multiply it.
void FitExtraToCap(uint64_t cap, nlohmann::ordered_json& extra);

// Whether the error names the sent limit or a lower one, and not only the parameter.
bool ConcernsLimitValue(const ErrorFacts& error, const SentRequest& sent);

// These functions return no change if the error's numbers or the sent limit contradict it.
std::optional<Remedy> HalveLimit(const ErrorFacts& error, const SentRequest& sent);
std::optional<Remedy> LowerLimit(const ErrorFacts& error, const SentRequest& sent);
std::optional<Remedy> LowerToNamedLimit(const ErrorFacts& error, const SentRequest& sent);
std::optional<Remedy> FitLimitToRate(const ErrorFacts& error, const SentRequest& sent);
std::optional<Remedy> AffordableLimit(const ErrorFacts& error, const SentRequest& sent);
std::optional<Remedy> RaiseAboveBudget(const ErrorFacts& error, const SentRequest& sent);
std::optional<Remedy> RaiseToMinimum(const ErrorFacts& error, const SentRequest& sent);

}  // namespace decentd::llm
