// The tokens and the money that members report for their calls. Pure, thread-safe.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "node/proof/verify.h"

namespace decentd {

// The sum of all attempts, also of those that failed.
struct Bill {
  uint64_t prompt_tokens = 0, completion_tokens = 0;
  uint64_t cached_tokens = 0;     // part of the prompt tokens
  uint64_t discarded_tokens = 0;  // part of all tokens: of attempts without a usable reply
  uint64_t cost_micro_usd = 0;
  bool tokens_known = true, cost_known = true;  // false: the sum lacks at least one call
  bool any_cost = false;                        // at least one call has a known cost
  bool in_plan = false;  // at least one call counts as 0, although its plan can bill for it

  uint64_t total_tokens() const { return prompt_tokens + completion_tokens; }
  // No value if models were called, and all their costs are unknown.
  std::optional<double> usd() const;
  Bill& operator+=(const Bill& other);
};

// "about $0.0042", "at least $0.0042", "$0" or "cost unknown". Each cost is an estimate, because
// members compute it from tokens and prices. Calls of plans are "in your plan".
std::string CostInWords(const Bill& bill);

// Whether an agent runs this model with its user's plan, as in "codex/NAME".
bool IsPlanModel(std::string_view model);

Bill BillOf(const CheckedBundle& bundle);
Bill BillOf(const CheckedBundle& bundle, NodeIndex member);

// The tokens of the attempt that produced the answer.
Bill LastAttempt(const Answer& answer);

// Without values that no call can have.
Usage Plausible(Usage usage);
// The plausible usage of an answer, a score sheet or an abstention.
Usage ReportedUsage(const Propose& propose);

// Whether the round expected an answer or a score sheet from the member.
bool WasAsked(const CheckedBundle& bundle, Phase phase, NodeIndex member);
// Null if the agreed set has no proposal of the member.
const Propose* ProposalOf(const CheckedBundle& bundle, Phase phase, NodeIndex member);

}  // namespace decentd
