// Costs of questions, and the committees that a limit allows. Pure, thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/core/message.h"

namespace decentd {

class Roster;

// The answers and score sheets of one question together. Unknown values are absent.
struct Cost {
  std::optional<double> total_tokens, usd;
};

// Of text in most languages.
inline constexpr double kTokensPerByte = 0.3;

// Of the messages, the tools and the requested format. Each model counts differently.
uint64_t EstimatedTokens(const Conversation& conversation);
// The size of the query's `body`, in which each picture counts like a text of as many tokens.
// With the roster of the asked members, these are the mean tokens for their models.
size_t QuestionBytes(const Query& query, std::string_view body, const Roster* asked = nullptr);

// Of each member's own calls in one question, by its name.
using MemberCosts = std::map<std::string, Cost>;

// A clause for a refusal, because one member's false report can exhaust any limit. It begins with
// "; ", and is empty unless at least two members can be compared.
std::string NoteOnMostExpensive(const MemberCosts& members, bool by_tokens);

struct CostEstimate {
  uint32_t committee = 0;  // as in Query: 0 = all members
  Cost cost;               // of the committee's most expensive members
  // Only the estimate for all members has the following fields.
  MemberCosts members{};
  bool includes_thinking = true;  // a round has measured each member
};

struct CostLimits {
  std::optional<double> max_total_tokens = {}, max_cost_usd = {};

  bool any() const { return max_total_tokens || max_cost_usd; }
  // Unknown costs are within each limit.
  bool Allow(const Cost& cost) const;
  bool ExceededInTokens(const Cost& cost) const { return !Allow({cost.total_tokens, {}}); }
};

// The estimate for the largest committee that the limits allow. It has at most `committee` members
// (0: all), and at least three, unless `committee` is smaller. It also stays large enough to
// tolerate `faulty` members, with or without the roster's `majority`. The limits may exclude
// this one too. If the costs are unknown, it is the smallest committee.
// REQUIRES: `estimates` are from CostEstimator::Estimate.
CostEstimate LargestWithin(const std::vector<CostEstimate>& estimates, uint32_t committee,
                           const CostLimits& limits, int faulty = 0, bool majority = false);

}  // namespace decentd
