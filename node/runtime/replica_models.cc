// Starts a replica's model calls once the Funder has found a payer, or else abstains.
#include <algorithm>
#include <utility>

#include "node/base/text/text.h"
#include "node/runtime/database/texts.h"
#include "node/runtime/prospects.h"
#include "node/runtime/replica.h"
#include "node/spending/spending.h"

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
  const bool is_new = funder_.AddSponsor(open.funding, sponsor);
  if (is_new && open.resume_at_ms) open.resume_at_ms = now_.monotonic_ms;
}

spending::RoundCalls Replica::CallsOf(const OpenRound& open) const {
  const Round& round = open.round;
  spending::RoundCalls calls{*round.query(), round.NeedsAnswer() && open.allowed.answer};
  if (round.roster().panel(Phase::kSheet).Has(self_) && open.allowed.judge) {
    calls.judged_answers = std::max(round.roster().panel_size(Phase::kAnswer),
                                    static_cast<int>(calls.query.candidates.size()));
  }
  calls.round = round.id();
  if (options_.spending != nullptr && options_.spending->shares_ledger()) {
    AddOtherMembers(round, self_, Present(now_), calls);
  }
  return calls;
}

void Replica::JournalPayer(OpenRound& open, std::optional<NodeIndex> before) {
  if (open.funding.payer == before) return;
  open.record.set_payer(open.funding.payer->value);
  touched_.insert(open.round.id());
}

// A sponsor requests the draft of a round's only member before it sends the Query. But another
// peer's copy can arrive first, and a call that has begun cannot become a stream.
void Replica::HoldIfRelayed(OpenRound& open, NodeIndex from) {
  if (open.round.query()->members.size() != 1 || open.root) return;
  if (!open.sponsor || from == *open.sponsor || !reachability_.linked().Has(*open.sponsor)) return;
  open.awaits_sponsor = true;
  open.held_until_ms = now_.monotonic_ms + SponsorWaitMs(open.round);
}

void Replica::StartModels(OpenRound& open, const Effects& effects) {
  if (open.resume_at_ms) return;
  const bool held = now_.monotonic_ms < open.held_until_ms;
  const bool needed = effects.start_answer || effects.start_sheet;
  const bool prepares = !effects.prepare.empty() && open.allowed.judge &&
                        open.round.roster().panel(Phase::kSheet).Has(self_);
  if (!needed && !prepares) return;
  const std::optional<NodeIndex> payer = open.funding.payer;
  if (!held && funder_.TryFund(open.funding, CallsOf(open), now_.monotonic_ms)) {
    JournalPayer(open, payer);
    return CallModels(open, effects);
  }
  if (needed) open.resume_at_ms = now_.monotonic_ms;
}

void Replica::ResumeModels(OpenRound& open) {
  open.resume_at_ms.reset();
  Effects needs;
  needs.start_answer = open.round.NeedsAnswer();
  needs.start_sheet = open.round.NeedsSheet();
  if ((!needs.start_answer && !needs.start_sheet) || open.round.outcome()) return;
  const std::optional<NodeIndex> payer = open.funding.payer;
  const Funder::Result funded =
      funder_.Fund(open.funding, CallsOf(open), now_.monotonic_ms, SponsorWaitMs(open.round));
  JournalPayer(open, payer);
  switch (funded.outcome) {
    case Funder::Outcome::kGranted:
      return CallModels(open, needs);
    case Funder::Outcome::kWaits:
      open.resume_at_ms = open.funding.wait_until_ms;
      return;
    case Funder::Outcome::kRefused:
      return AbstainOverBudget(open, needs.start_answer ? Phase::kAnswer : Phase::kSheet,
                               funded.why);
  }
}

void Replica::AbstainOverBudget(OpenRound& open, Phase phase, const std::string& why) {
  const RoundId& id = open.round.id();
  out_.Then(action::Report{true, "over budget",
                           Concat("this node abstains in ", ShortName(id), ": ", why), id,
                           open.funding.named()});
  input::ModelFinished abstention{id, phase, Abstain{AbstainReason::kOverBudget, why}};
  On(abstention);
}

}  // namespace decentd
