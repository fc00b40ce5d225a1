#include "tools/decentctl/tables/budget.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/strings/str_format.h"
#include "node/base/text/text.h"
#include "node/proof/usage_gaps.h"

namespace decentd::evaluation {
namespace {

// Such a cost is incomplete because a request broke, and not because a price is missing.
bool HasBoundOfCost(const CheckedBundle& proof, NodeIndex member) {
  for (const Phase phase : {Phase::kAnswer, Phase::kSheet}) {
    const Propose* propose = ProposalOf(proof, phase, member);
    if (propose != nullptr && (GapsOf(*propose) & kCostHasGap) != 0) return true;
  }
  return false;
}

bool LacksPrices(const CheckedBundle& proof) {
  for (NodeIndex member{0}; member.value < proof.roster.n(); ++member.value) {
    if (HasBoundOfCost(proof, member)) continue;
    const Bill bill = BillOf(proof, member);
    if (!bill.cost_known && (bill.tokens_known || (bill.total_tokens() > 0 && !bill.any_cost)))
      return true;
  }
  return !BillOf(proof).usd();
}

void RaiseTo(const Bill& bill, Cost& largest) {
  if (bill.total_tokens() > 0) {
    largest.total_tokens =
        std::max(largest.total_tokens, std::optional<double>(bill.total_tokens()));
  }
  largest.usd = std::max(largest.usd, bill.usd());
}

}  // namespace

void Budget::Expect(const Cost& cost, MemberCosts members) {
  estimate_ = cost;
  members_estimate_ = std::move(members);
  unpriced_ = limits_.max_cost_usd && cost.total_tokens && !cost.usd;
}

void Budget::Add(const CheckedBundle& proof, bool stored, bool ends_question) {
  const Bill bill = BillOf(proof);
  const bool unpriced = limits_.max_cost_usd && proof.aggregate && LacksPrices(proof);
  spent_ += bill;
  any_decided_ |= proof.aggregate && !unpriced;
  if (ends_question && proof.aggregate && !unpriced) ++ended_;
  unpriced_ |= unpriced && !stored;
  RaiseTo(bill, largest_);
  for (NodeIndex member{0}; member.value < proof.roster.n(); ++member.value) {
    const Bill own = BillOf(proof, member);
    if (own.total_tokens() > 0 || own.any_cost) {
      RaiseTo(own, members_largest_[proof.roster.node(member).name]);
    }
  }
}

void Budget::AddUnproved() {
  ++unproved_;
  spent_ += {.tokens_known = false, .cost_known = false};
}

std::string Budget::Objection(size_t open) const {
  if (unpriced_) {
    return "recent rounds lack costs; replace --max-cost-usd with --max-total-tokens, or set the "
           "prices of all models and run 'decentctl ask' once";
  }
  if (any_decided_ && limits_.max_total_tokens && !largest_.total_tokens) {
    return "the members report no tokens; use --limit in place of --max-total-tokens";
  }
  if (limits_.any() && open > ended_ + 1) return "the cost of a question is unknown";
  const Cost& each = any_decided_ ? largest_ : estimate_;
  const auto count = static_cast<double>(open + unproved_);
  const Cost total{
      static_cast<double>(spent_.total_tokens()) + count * each.total_tokens.value_or(0),
      spent_.usd().value_or(0) + count * each.usd.value_or(0)};
  if (limits_.Allow(total)) return "";
  return Concat("the next question could exceed the budget; raise it to continue",
                NoteOnMostExpensive(any_decided_ ? members_largest_ : members_estimate_,
                                    limits_.ExceededInTokens(total)));
}

}  // namespace decentd::evaluation
