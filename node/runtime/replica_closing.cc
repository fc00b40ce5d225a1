// The end of an open round at a replica: certified here, taken over from a peer, or given up.
#include <algorithm>
#include <string>
#include <utility>

#include "node/core/query_weight.h"
#include "node/history/leaf.h"
#include "node/proof/bundle.h"
#include "node/proof/causes.h"
#include "node/runtime/database/keys.h"
#include "node/runtime/database/split_record.h"
#include "node/runtime/replica.h"
#include "node/runtime/round_event.h"
#include "node/runtime/database/texts.h"

namespace decentd {
namespace {

Bundle MakeBundle(const Roster& roster, const Round& round) {
  Bundle bundle;
  bundle.roster = roster.CanonicalBytes();
  bundle.query = round.query().envelope();
  for (Phase phase : {Phase::kAnswer, Phase::kSheet}) {
    if (!round.set(phase).ended()) continue;
    for (const auto& [author, digest] : round.set(phase).agreed()) {
      const Broadcast& broadcast = *round.set(phase).broadcast(author);
      BundleSlot slot{{phase, author}, broadcast.payload()->envelope(), {}};
      for (const auto& votes : broadcast.certificate()) slot.certificate.push_back(votes.envelope());
      bundle.slots.push_back(std::move(slot));
    }
  }
  for (const auto& decision : round.EqualDecisions()) {
    bundle.decisions.push_back(decision.envelope());
  }
  return bundle;
}

}  // namespace

bool Replica::IsAwaited(const OpenRound& open) const {
  const auto stays = [this](NodeIndex sponsor) { return !IsRemoved(sponsor); };
  return !removed_ || removed_->Empty() || std::ranges::any_of(open.funding.sponsors, stays);
}

void Replica::CloseFinished() {
  while (!finished_.empty() || budget_freed_) {
    for (const RoundId& id : std::exchange(finished_, {})) CloseCertified(id);
    // Rounds that waited for the budget of a sponsor join and sign within this batch.
    if (std::exchange(budget_freed_, false)) {
      for (const RoundId& id : admission_.Waiting()) TryJoin(id);
      StartDeferred();
    }
    SignStatements();
  }
}

void Replica::CloseCertified(const RoundId& id) {
  const auto it = rounds_.find(id);
  if (it == rounds_.end()) return;
  const Round& round = it->second.round;
  Close(it, *round.outcome(), round.agreed_answers(), MakeBundle(roster_, round));
}

void Replica::TakeOver(const input::Record& record) {
  const CheckedBundle& proof = *record.bundle;
  const RoundId& id = proof.round;
  const auto [it, unknown] = rounds_.try_emplace(id, roster_, self_, record.query);
  OpenRound& open = it->second;
  if (unknown) {
    open.started_unix_ms = now_.unix_ms;
    out_.writes().Put(std::string(keys::kLastRound), id.Hex());
    open.round.Silence();
    if (!IsAwaited(open)) ++awaited_ended_;  // the node catches up, and a record names no sponsor
    admission_.Forget(id);
    EndQueryFetch(id);
    StoreParts(open);
  }
  const Outcome outcome = proof.verdict.outcome;
  const bool decided = outcome == Outcome::kDecided;
  if (!open.round.outcome()) {
    AddEvent(open, {.type = decided ? Notice::Type::kDecided : Notice::Type::kFailed,
                    .detail = decided ? "" : std::string(OutcomeName(outcome))});
  }
  Notice certified{.type = Notice::Type::kCertified};
  if (!decided) {
    const Phase failed = FailedPhase(outcome);
    certified.detail = DescribeCauses(CausesOf(proof, failed), proof.roster, failed);
  }
  AddEvent(open, certified);
  out_.Then(action::Report{false, "round taken over",
                           ShortName(id) + " taken over decided from " +
                               roster_.node(record.from).name,
                           id, record.from});
  SlotSet answers;
  if (proof.input) {
    for (const auto& one : proof.input->answers) answers.emplace_back(one.author, one.digest);
  }
  Close(it, proof.verdict, answers, *DecodeBundle(proof.bytes));
}

void Replica::Close(OpenRounds::iterator it, const Verdict& verdict, const SlotSet& answers,
                    Bundle bundle) {
  const auto& [id, open] = *it;
  if (IsAwaited(open)) ++awaited_ended_;
  NameToDependants(open.round, bundle);
  store::v1::RoundSummary summary;
  summary.set_round_id(std::string(id.digest.View()));
  summary.set_started_unix_ms(open.started_unix_ms);
  summary.set_finished_unix_ms(now_.unix_ms);
  summary.set_question(QuestionForLists(*open.round.query()));
  summary.set_sponsor(SponsorName(open));
  summary.set_outcome(static_cast<uint32_t>(verdict.outcome));
  summary.set_answers(verdict.answer_count);
  summary.set_sheets(verdict.sheet_count);
  std::string record;
  if (open.root) {
    summary.set_bytes_in_parts(bundle.query->body.size());
    record = split_record::Encode(std::move(bundle), *open.root);
    summary.set_bundle_bytes(split_record::BundleBytes(record) + summary.bytes_in_parts());
  } else {
    record = EncodeBundle(bundle);
    summary.set_bundle_bytes(record.size());
  }
  summary.set_expiry_unix_ms(open.round.query()->expiry_unix_ms);
  if (verdict.outcome == Outcome::kDecided) {
    for (const auto& [author, digest] : answers) {
      if (digest == verdict.winner) summary.set_winner(author.value);
    }
  }
  for (const RoundEvent& event : open.events) *summary.add_events() = ToStored(event);
  archive_.AddRecord(id, summary, open.round.query()->expiry_unix_ms, std::move(record),
                     &out_.writes());
  QueueLeaf(open, verdict.Encode());
  if (record_fetch_.Forget(id)) out_.Then(action::DropRecord{id});
  Remove(it);
}

// All seats share one log, so the Historian gives the leaf its index later.
void Replica::QueueLeaf(const OpenRound& open, std::string verdict) {
  const history::Leaf leaf{.cluster_id = roster_.cluster_id(),
                           .round = open.round.id(),
                           .unix_ms = now_.unix_ms,
                           .expiry_unix_ms = open.round.query()->expiry_unix_ms,
                           .verdict = std::move(verdict)};
  out_.writes().Put(keys::OfPart(keys::kQueued, leaf.Id()), leaf.Encode());
}

Replica::OpenRounds::iterator Replica::GiveUp(OpenRounds::iterator it, const std::string& why) {
  auto& [id, open] = *it;
  archive_.AddTombstone(id, open.round.query()->expiry_unix_ms, &out_.writes());
  AddEvent(open, {.type = Notice::Type::kGivenUp, .detail = why});
  out_.Then(action::Report{true, "round given up",
                           "gave up " + ShortName(id) + " undecided: " + why, id, std::nullopt});
  return Remove(it);
}

Replica::OpenRounds::iterator Replica::Remove(OpenRounds::iterator it) {
  const auto& [id, open] = *it;
  const std::string prefix = keys::OfRound(keys::kJournal, id);
  if (open.next_record > 0) out_.writes().DeleteRange(prefix, PrefixEnd(prefix));
  if (open.sponsor) {
    admission_.EndSponsored(*open.sponsor, QueryWeight(open.round.query()));
    budget_freed_ = true;
  }
  ReportSponsor(open);
  timers_.CancelRound(id);
  waiting_.Forget(id);
  exchange_.Remove(id);
  out_.Call(action::CancelModels{id});
  touched_.erase(id);
  return rounds_.erase(it);
}

}  // namespace decentd
