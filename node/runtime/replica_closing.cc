// The end of an open round at a replica: certified, taken over from a peer, given up or deleted.
#include <algorithm>
#include <string>
#include <utility>

#include "node/core/query_weight.h"
#include "node/proof/history/leaf.h"
#include "node/proof/bundle.h"
#include "node/runtime/database/keys.h"
#include "node/runtime/replica.h"
#include "node/runtime/database/texts.h"
#include "node/runtime/verdict_words.h"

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

// Not before the round's leaf, which the node writes when its last phase closes.
std::optional<int64_t> TimeOfOwnDecision(const Round& round, const std::vector<RoundEvent>& events) {
  using Type = RoundEvent::Type;
  std::optional<int64_t> unix_ms;
  for (const RoundEvent& event : events) {
    const bool is_outcome = event.type == Type::kDecided || event.type == Type::kFailed;
    if (is_outcome || (event.type == Type::kPhaseClosed && round.verdict())) unix_ms = event.unix_ms;
  }
  return unix_ms;
}

}  // namespace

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
  Close(it,
        {id, roster_.cluster_id(), *round.query(), *round.outcome(), round.agreed_answers(),
         MakeBundle(roster_, round)},
        now_.unix_ms);
}

void Replica::TakeOver(const input::Record& record) {
  const CheckedBundle& proof = *record.bundle;
  const RoundId& id = proof.round;
  const Disposition disposition = DispositionOf(proof);
  std::string line = ShortName(id) + " taken over decided from " + roster_.node(record.from).name;
  if (options_.spending != nullptr) {  // the simulator's nodes have no operator
    line += VerdictForLog(roster_, proof.verdict, CertifiedRound::Of(proof).answers, disposition);
  }
  const action::Report report{false, "round taken over", std::move(line), id, record.from};
  if (const auto it = rounds_.find(id); it != rounds_.end()) {
    CloseWithProof(it, proof, /*was_away=*/it->second.relinked.Has(record.from));
    return out_.Then(report);
  }
  const LocalFacts local = StoreMissed(proof);
  if (local.root) large_query_bytes_ += record.query.envelope()->body.size();
  for (const RoundEvent& event : local.events) {
    out_.Then(action::Publish{id, event, nullptr, event.last() ? disposition : Disposition::kNoAnswer});
  }
  out_.Then(report);
  NameToDependants(Round(roster_, self_, record.query), *DecodeBundle(proof.bytes));
}

// The rounds can be months old, so metrics and logs receive no events of them.
void Replica::On(input::Import& in) {
  for (const CheckedBundle& proof : *in.proofs) {
    if (!archive_.Lacks(proof.round)) continue;
    if (const auto it = rounds_.find(proof.round); it != rounds_.end()) {
      CloseWithProof(it, proof, /*was_away=*/true);
    } else {
      StoreMissed(proof);
    }
  }
  archive_.DiscardRecords(options_.retention, now_.ForDeletions(), &out_.writes());
  out_.Then(action::Submitted{in.ticket, RoundId{}});
}

void Replica::On(input::Delete& in) {
  for (const auto& [id, expiry_unix_ms] : in.expiries) {
    if (const auto waiting = std::ranges::find(deferred_, id, &Deferred::id);
        waiting != deferred_.end()) {
      Reject(*waiting, absl::InvalidArgumentError("the question was deleted before its round"));
      deferred_.erase(waiting);
    }
    if (const auto open = rounds_.find(id); open != rounds_.end()) {
      AddEvent(open->second, {.type = Notice::Type::kGivenUp, .detail = "the round was deleted"});
      Remove(open);
    }
    ForgetUnjoined(id);
    archive_.Delete(id, expiry_unix_ms, &out_.writes());
  }
  out_.Then(action::Submitted{in.ticket, RoundId{}});
}

void Replica::ForgetUnjoined(const RoundId& id) {
  admission_.Forget(id);
  EndQueryFetch(id);
  if (record_fetch_.Forget(id)) out_.Then(action::DropRecord{id});
}

LocalFacts Replica::StoreMissed(const CheckedBundle& proof) {
  const RoundId& id = proof.round;
  ++awaited_ended_;  // the node catches up, and a record names no sponsor
  ForgetUnjoined(id);
  LocalFacts local = StoreMissedRound(proof, now_.unix_ms, archive_, out_.writes());
  const auto began_later = [&](const auto& entry) {
    return entry.second.started_unix_ms > local.started_unix_ms;
  };
  if (archive_.IsNewest(id) && std::ranges::none_of(rounds_, began_later)) {
    out_.writes().Put(std::string(keys::kLastRound), id.Hex());
  }
  // If the round outlived a newer one, an audit would take that one for deleted. The limit of bytes
  // waits for Maintain, because a small old round could take the room of a large newer one.
  Retention by_order = options_.retention;
  by_order.bytes = 0;
  archive_.DiscardRecords(by_order, now_.ForDeletions(), &out_.writes());
  return local;
}

void Replica::CloseWithProof(OpenRounds::iterator it, const CheckedBundle& proof, bool was_away) {
  OpenRound& open = it->second;
  const std::optional<int64_t> decided = TimeOfOwnDecision(open.round, open.events);
  const int64_t finished = was_away ? decided.value_or(open.started_unix_ms) : now_.unix_ms;
  if (!open.round.outcome()) AddEvent(open, OutcomeNotice(proof));
  open.disposition = DispositionOf(proof);
  AddEvent(open, CertifiedNotice(proof));
  Close(it, CertifiedRound::Of(proof), finished);
}

void Replica::Close(OpenRounds::iterator it, CertifiedRound round, int64_t finished_unix_ms) {
  const auto& [id, open] = *it;
  if (funder_.IsAwaited(open.funding)) ++awaited_ended_;
  NameToDependants(open.round, round.bundle);
  const LocalFacts local{open.started_unix_ms, finished_unix_ms,
                         funder_.SponsorName(open.funding), open.events,
                         open.root};
  StoreFinishedRound(std::move(round), local, archive_, out_.writes());
  if (record_fetch_.Forget(id)) out_.Then(action::DropRecord{id});
  Remove(it);
}

// All seats share one log, so the Historian gives the leaf its index later.
void Replica::QueueLeaf(const OpenRound& open, std::string verdict) {
  if (roster_.only_voter()) return;  // peers read the log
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
  if (const std::optional<int64_t> decided = TimeOfOwnDecision(open.round, open.events)) {
    archive_.NoteDecision(id, *decided, &out_.writes());
  }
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
  ReportEnd(open);
  timers_.CancelRound(id);
  waiting_.Forget(id);
  exchange_.Remove(id);
  out_.Call(action::CancelModels{id});
  touched_.erase(id);
  return rounds_.erase(it);
}

}  // namespace decentd
