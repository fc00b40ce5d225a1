#include "node/runtime/funding.h"

#include <algorithm>
#include <utility>

#include "node/base/text/text.h"
#include "node/spending/spending.h"

namespace decentd {
namespace {

bool HasWaitedForSponsors(const Funding& funding, int64_t now_ms) {
  return funding.wait_until_ms && *funding.wait_until_ms <= now_ms;
}

}  // namespace

spending::Payer Funder::PayerOf(std::optional<NodeIndex> sponsor) const {
  spending::Payer payer{.is_self = sponsor == self_, .roster_nodes = roster_.n()};
  if (sponsor) payer.account = {roster_.node(*sponsor).key.Hex(), roster_.node(*sponsor).name};
  return payer;
}

bool Funder::HasLimits() const { return spending_ != nullptr && spending_->limits().any(); }

bool Funder::AddSponsor(Funding& funding, NodeIndex sponsor) const {
  if (std::ranges::count(funding.sponsors, sponsor) > 0) return false;
  funding.sponsors.push_back(sponsor);
  if (funding.reservation && !IsRemoved(sponsor)) funding.reservation->AddPayer(PayerOf(sponsor));
  return true;
}

absl::Status Funder::Charge(Funding& funding, const spending::RoundCalls& calls,
                            std::optional<NodeIndex> sponsor) const {
  if (sponsor && sponsor != funding.payer && IsRemoved(*sponsor)) {
    return absl::PermissionDeniedError("the council has removed " + roster_.node(*sponsor).name);
  }
  if (!sponsor && removed_) {
    return absl::PermissionDeniedError("the round has no sponsor, and its roster is closing");
  }
  if (spending_ != nullptr) {
    auto reserved = spending_->Reserve(PayerOf(sponsor), calls);
    if (!reserved.ok()) return reserved.status();
    funding.reservation = *std::move(reserved);
    for (const NodeIndex other : funding.sponsors) {
      if (!IsRemoved(other)) funding.reservation->AddPayer(PayerOf(other));
    }
  }
  funding.granted = true;
  if (sponsor) funding.payer = sponsor;
  return absl::OkStatus();
}

absl::Status Funder::ChargeAny(Funding& funding, const spending::RoundCalls& calls,
                               int64_t now_ms) const {
  if (funding.granted) return absl::OkStatus();
  if (funding.sponsors.empty()) {
    const bool may_get_one = !HasWaitedForSponsors(funding, now_ms);
    if (HasLimits() && may_get_one) return absl::NotFoundError("no sponsor");
    return Charge(funding, calls, std::nullopt);
  }
  absl::Status first_refusal;
  for (const NodeIndex sponsor : funding.sponsors) {
    first_refusal.Update(Charge(funding, calls, sponsor));
    if (funding.granted) return absl::OkStatus();
  }
  return first_refusal;
}

bool Funder::TryFund(Funding& funding, const spending::RoundCalls& calls, int64_t now_ms) const {
  return ChargeAny(funding, calls, now_ms).ok();
}

Funder::Result Funder::Fund(Funding& funding, const spending::RoundCalls& calls, int64_t now_ms,
                            int64_t wait_ms) const {
  if (!funding.wait_until_ms) funding.wait_until_ms = now_ms + wait_ms;
  const absl::Status charged = ChargeAny(funding, calls, now_ms);
  if (charged.ok()) return {Outcome::kGranted};
  const bool beyond_total = absl::IsOutOfRange(charged);  // a further sponsor would not help
  if (!beyond_total && !HasWaitedForSponsors(funding, now_ms)) return {Outcome::kWaits};
  if (spending_ != nullptr) spending_->CountRefusal(PayerOf(funding.named()).account);
  return {Outcome::kRefused, MessageOf(charged)};
}

bool Funder::IsAwaited(const Funding& funding) const {
  const auto stays = [this](NodeIndex sponsor) { return !IsRemoved(sponsor); };
  return !removed_ || removed_->Empty() || std::ranges::any_of(funding.sponsors, stays);
}

std::string Funder::SponsorName(const Funding& funding) const {
  const std::optional<NodeIndex> sponsor = funding.named();
  return sponsor ? roster_.node(*sponsor).name : "";
}

std::string Funder::SpentLimit() const {
  if (!HasLimits()) return "";
  std::vector<spending::Payer> payers;
  for (NodeIndex member{0}; member.value < roster_.n(); ++member.value) {
    payers.push_back(PayerOf(member));
  }
  return spending_->SpentLimit(payers);
}

}  // namespace decentd
