// The gate before a replica's model calls: it chooses the sponsor that a round is charged to, or
// abstains (SPEC.md, section 3). The node's votes do not depend on it.
#include <algorithm>
#include <utility>

#include "node/runtime/database/texts.h"
#include "node/runtime/prospects.h"
#include "node/runtime/replica.h"
#include "node/spending/spending.h"
#include "node/text/text.h"

namespace decentd {
namespace {

constexpr int64_t kMaxSponsorWaitMs = 1'000;

// The abstention must arrive while the others still wait. A guard can allow a missing judge.
int64_t SponsorWaitMs(const Round& round) {
  const Phase phase = round.NeedsAnswer() ? Phase::kAnswer : Phase::kSheet;
  const int64_t others_wait_ms =
      std::min<int64_t>(round.roster().parameters().patience_min_ms, round.set(phase).soft_ms());
  return std::min(kMaxSponsorWaitMs, others_wait_ms / 4);
}

spending::Payer PayerOf(const Roster& roster, NodeIndex self, std::optional<NodeIndex> sponsor) {
  spending::Payer payer{.is_self = sponsor == self, .roster_nodes = roster.n()};
  if (sponsor) payer.account = {roster.node(*sponsor).key.Hex(), roster.node(*sponsor).name};
  return payer;
}

// `present` includes this node.
void AddOtherMembers(const Round& round, NodeIndex self, const NodeSet& present,
                     spending::RoundCalls& calls) {
  const Roster& roster = round.roster();
  const bool is_answering = round.query()->candidates.empty() && !round.NeedsSheet();
  int answers = 0, sheets = 0;
  present.ForEach([&](NodeIndex node) {
    spending::RoundMember member{roster.node(node).name,
                                 is_answering && roster.panel(Phase::kAnswer).Has(node),
                                 roster.panel(Phase::kSheet).Has(node)};
    answers += member.answers;
    sheets += member.judges;
    if (node != self && (member.answers || member.judges))
      calls.others.push_back(std::move(member));
  });
  int spare = sheets - roster.minimum(Phase::kSheet);
  if (is_answering) spare = std::min(spare, answers - FewestUsefulAnswers(round));
  calls.spare_members = std::max(0, spare);
}

}  // namespace

void Replica::AddSponsor(OpenRound& open, NodeIndex sponsor) {
  Funding& funding = open.funding;
  if (std::ranges::count(funding.sponsors, sponsor) > 0) return;
  funding.sponsors.push_back(sponsor);
  if (funding.resume_at_ms) funding.resume_at_ms = now_.monotonic_ms;
  if (funding.reservation && !IsRemoved(sponsor)) {
    funding.reservation->AddPayer(PayerOf(roster_, self_, sponsor));
  }
}

std::string Replica::SponsorName(const OpenRound& open) const {
  const std::optional<NodeIndex> sponsor = open.funding.named();
  return sponsor ? roster_.node(*sponsor).name : "";
}

absl::Status Replica::Charge(OpenRound& open, std::optional<NodeIndex> sponsor) {
  Funding& funding = open.funding;
  if (sponsor && sponsor != funding.payer && IsRemoved(*sponsor)) {
    return absl::PermissionDeniedError("the council has removed " + roster_.node(*sponsor).name);
  }
  if (!sponsor && removed_) {
    return absl::PermissionDeniedError("the round has no sponsor, and its roster is closing");
  }
  if (options_.spending != nullptr) {
    const Round& round = open.round;
    spending::RoundCalls calls{*round.query(), round.NeedsAnswer() && open.allowed.answer};
    if (round.roster().panel(Phase::kSheet).Has(self_) && open.allowed.judge) {
      calls.judged_answers = std::max(round.roster().panel_size(Phase::kAnswer),
                                      static_cast<int>(calls.query.candidates.size()));
    }
    calls.round = round.id();
    if (options_.spending->shares_ledger()) AddOtherMembers(round, self_, Present(now_), calls);
    auto reserved = options_.spending->Reserve(PayerOf(roster_, self_, sponsor), calls);
    if (!reserved.ok()) return reserved.status();
    funding.reservation = *std::move(reserved);
    for (const NodeIndex other : funding.sponsors) {
      if (!IsRemoved(other)) funding.reservation->AddPayer(PayerOf(roster_, self_, other));
    }
  }
  funding.granted = true;
  if (sponsor && sponsor != funding.payer) {
    funding.payer = sponsor;
    open.record.set_payer(sponsor->value);
    touched_.insert(open.round.id());
  }
  return absl::OkStatus();
}

absl::Status Replica::Fund(OpenRound& open) {
  Funding& funding = open.funding;
  if (funding.granted) return absl::OkStatus();
  if (funding.sponsors.empty()) {
    const bool limited = options_.spending != nullptr && options_.spending->limits().any();
    if (limited && !funding.HasWaited(now_.monotonic_ms)) return absl::NotFoundError("no sponsor");
    return Charge(open, std::nullopt);
  }
  absl::Status first_refusal;
  for (const NodeIndex sponsor : funding.sponsors) {
    first_refusal.Update(Charge(open, sponsor));
    if (funding.granted) return absl::OkStatus();
  }
  return first_refusal;
}

void Replica::StartModels(OpenRound& open, const Effects& effects) {
  Funding& funding = open.funding;
  if (funding.resume_at_ms) return;
  const bool held = now_.monotonic_ms < open.held_until_ms;
  const bool needed = effects.start_answer || effects.start_sheet;
  const bool prepares = !effects.prepare.empty() && open.allowed.judge &&
                        open.round.roster().panel(Phase::kSheet).Has(self_);
  if (!needed && !prepares) return;
  if (!held && Fund(open).ok()) return CallModels(open, effects);
  if (needed) funding.resume_at_ms = now_.monotonic_ms;
}

void Replica::ResumeModels(OpenRound& open) {
  Funding& funding = open.funding;
  const int64_t now_ms = now_.monotonic_ms;
  funding.resume_at_ms.reset();
  Effects needs;
  needs.start_answer = open.round.NeedsAnswer();
  needs.start_sheet = open.round.NeedsSheet();
  if ((!needs.start_answer && !needs.start_sheet) || open.round.outcome()) return;
  if (!funding.wait_until_ms) funding.wait_until_ms = now_ms + SponsorWaitMs(open.round);
  const absl::Status funded = Fund(open);
  if (funded.ok()) return CallModels(open, needs);
  const bool beyond_total = absl::IsOutOfRange(funded);  // a further sponsor would not help
  if (!beyond_total && !funding.HasWaited(now_ms)) {
    funding.resume_at_ms = funding.wait_until_ms;
    return;
  }
  AbstainOverBudget(open, needs.start_answer ? Phase::kAnswer : Phase::kSheet, MessageOf(funded));
}

void Replica::AbstainOverBudget(OpenRound& open, Phase phase, const std::string& why) {
  const RoundId& id = open.round.id();
  const std::optional<NodeIndex> sponsor = open.funding.named();
  if (options_.spending != nullptr) {
    options_.spending->CountRefusal(PayerOf(roster_, self_, sponsor).account);
  }
  out_.Then(action::Report{true, "over budget",
                           Concat("this node abstains in ", ShortName(id), ": ", why), id,
                           sponsor});
  input::ModelFinished abstention{id, phase, Abstain{AbstainReason::kOverBudget, why}};
  On(abstention);
}

std::string Replica::SpentLimit() const {
  if (options_.spending == nullptr || !options_.spending->limits().any()) return "";
  std::vector<spending::Payer> payers;
  for (NodeIndex member{0}; member.value < roster_.n(); ++member.value) {
    payers.push_back(PayerOf(roster_, self_, member));
  }
  return options_.spending->SpentLimit(payers);
}

}  // namespace decentd
