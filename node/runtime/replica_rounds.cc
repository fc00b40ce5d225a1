// Open rounds of a replica: joining, delivering events, journaling, signing.
#include <algorithm>
#include <utility>

#include "node/codec/peer_codec.h"
#include "node/core/candidates.h"
#include "node/core/council_size.h"
#include "node/core/nonce_marks.h"
#include "node/core/query_weight.h"
#include "node/core/second_pass.h"
#include "node/questions/asking/days.h"
#include "node/questions/asking/policies/solo.h"
#include "node/runtime/database/journal.h"
#include "node/runtime/database/keys.h"
#include "node/runtime/database/message_event.h"
#include "node/runtime/database/texts.h"
#include "node/runtime/own_round.h"
#include "node/runtime/pace.h"
#include "node/runtime/replica.h"
#include "node/runtime/round_event.h"
#include "node/spending/spending.h"

namespace decentd {
namespace {

std::shared_ptr<const Conversation> WithoutLastMessage(const Conversation& conversation) {
  const auto shorter = std::make_shared<Conversation>(conversation);
  shorter->messages.pop_back();
  return shorter;
}

constexpr int64_t kFirstHaveMs = 500;  // most rounds finish earlier

// Null for other notices, and for an abstention. Shares the memory of the proposal.
std::shared_ptr<const Answer> ReceivedAnswer(const Round& round, const Notice& notice) {
  if (notice.type != Notice::Type::kAnswerReceived) return nullptr;
  const Verified<Propose>* propose = round.set(Phase::kAnswer).broadcast(*notice.node)->first();
  if (propose == nullptr) return nullptr;
  return {propose->shared(), std::get_if<Answer>(&(*propose)->payload)};
}

}  // namespace

void Replica::TryJoin(const RoundId& id, std::optional<NodeIndex> from) {
  if (auto joined = admission_.TryJoin(id, now_.unix_ms, archive_.watermark())) {
    Join(*std::move(joined), /*sponsor=*/false, from);
  }
}

void Replica::Join(Admission::Joined joined, bool sponsor, std::optional<NodeIndex> from) {
  const RoundId id{joined.query.body_digest()};
  OpenRound& open = rounds_.try_emplace(id, roster_, self_, joined.query).first->second;
  exchange_.Add(open.round, now_.monotonic_ms + kFirstHaveMs);
  touched_.insert(id);
  open.sponsor = joined.sponsor;
  open.started_unix_ms = now_.unix_ms;
  out_.writes().Put(std::string(keys::kLastRound), id.Hex());
  receivers_.Record(id, *joined.query, now_.unix_ms, open.record);
  open.allowed = receivers_.AllowedBy(open.record);
  if (joined.sponsor) {
    admission_.BeginSponsored(*joined.sponsor, QueryWeight(joined.query));
    open.record.set_sponsor(joined.sponsor->value);
    AddSponsor(open, *joined.sponsor);
  }
  for (const Event& event : joined.events) {
    if (const auto* s = std::get_if<event::SponsorReceived>(&event)) AddSponsor(open, s->sponsor.author());
  }
  open.unsent =
      sponsor && roster_.voters() > 1 && reachability_.linked().Empty() && joined.events.empty();
  if (open.unsent) open.record.set_unsent(true);
  const bool cancelled = std::ranges::any_of(joined.events, [&](const Event& event) {
    const auto* held = std::get_if<event::CancellationReceived>(&event);
    return held != nullptr && open.round.IsOfAsker(*held->cancellation);
  });
  EndQueryFetch(id);
  std::vector<std::string> fresh = StoreParts(open);
  size_t new_bytes = open.root ? 0 : joined.query.envelope()->body.size();
  for (const std::string& part : fresh) new_bytes += part.size();
  if (joined.sponsor) admission_.OnStored(*joined.sponsor, new_bytes);
  if (open.root) {
    journal::AppendQueryWithoutBody(joined.query, &open.record);
    if (sponsor) {
      out_.Send(std::nullopt, exchange::OfferQuery(open.round, *open.root, std::move(fresh)));
    } else {
      OfferQuery(open, std::move(fresh), from);
    }
  } else {
    journal::AppendQuery(joined.query, &open.record);
    // Otherwise, the Query would overtake its cancellation. A request for it returns both.
    if (!cancelled) open.unrelayed.push_back(joined.query.envelope());
  }
  if (!halted_.empty()) open.round.Silence();
  if (from) HoldIfRelayed(open, *from);
  Effects started = open.round.Start(sponsor);
  if (cancelled) started.start_answer = started.start_sheet = false;
  Apply(open, std::move(started));
  const NodeSet absent = unlinked_.value_or(NodeSet()) | health_.SilentIn(*joined.query);
  if (!absent.Empty()) Deliver(open, event::UnlinkedChanged{absent});
  for (const Event& event : joined.events) {
    if (const auto* s = std::get_if<event::SponsorReceived>(&event)) {
      open.unrelayed.push_back(s->sponsor.envelope());
    }
    Receive(open, event, std::nullopt);
  }
  // A peer with a link to the sponsor needs this copy only if the sponsor is faulty.
  const bool is_awaited = !open.sponsor || !forwarding_.Dependants(*open.sponsor).Empty();
  if (is_awaited || open.round.silent()) RelayQuery(open);
}

void Replica::RelayQuery(OpenRound& open) {
  for (const auto& envelope : std::exchange(open.unrelayed, {})) out_.Relay(*envelope);
}

std::vector<std::string> Replica::StoreParts(OpenRound& open) {
  const std::string& body = open.round.query().envelope()->body;
  if (!roster_.Allows(Feature::kLargeQueries) || body.size() < parts::kMinBodyBytes) return {};
  PartStore::Added added = archive_.parts().Add(open.round.id(), body, &out_.writes());
  open.root = added.root;
  large_query_bytes_ += body.size();
  return std::move(added.fresh);
}

void Replica::EndQueryFetch(const RoundId& id) {
  if (query_fetch_.Forget(id)) out_.Then(action::DropRecord{id, /*only_query=*/true});
}

bool Replica::Deliver(OpenRound& open, const Event& event) {
  Effects effects = open.round.Step(event);
  const bool accepted = effects.accepted;
  if (accepted) {
    journal::Append(event, &open.record);
    exchange_.OnChange(open.round.id(), now_.monotonic_ms);
    if (const auto* s = std::get_if<event::SponsorReceived>(&event)) AddSponsor(open, s->sponsor.author());
  }
  Apply(open, std::move(effects));
  return accepted;
}

void Replica::Apply(OpenRound& open, Effects effects) {
  const RoundId& id = open.round.id();
  touched_.insert(id);
  for (Statement& statement : effects.say) unsigned_.push_back({id, std::move(statement)});
  for (const TimerRequest& timer : effects.timers) timers_.Set(id, timer);
  for (const Blame& blame : effects.blames) ++faults_[blame.author][blame.kind];
  for (const Evidence& evidence : effects.evidence) {
    ++faults_[evidence.author][FaultKind::kEquivocation];
    if (replaying_) continue;
    evidence_.Add(evidence, id, now_.unix_ms, &out_.writes());
    out_.Then(action::Report{true, "equivocation",
                             roster_.node(evidence.author).name +
                                 " signed two conflicting messages in " + ShortName(id) +
                                 "; the evidence is stored (decentctl evidence ls)",
                             id, evidence.author});
    out_.Relay(*evidence.first);
    out_.Relay(*evidence.second);
  }
  const int64_t now_ms = timers_.quorum_ms();
  for (Notice& notice : effects.notices) {
    // A cancelled round must not cost a member its patience in later rounds.
    if (!replaying_ && (!open.round.cancellation() || notice.type == Notice::Type::kPhaseStarted)) {
      waiting_.OnNotice(ProgressOf(open.round, notice.phase), notice, now_ms);
    }
    if (notice.type == Notice::Type::kCertified) notice.detail = CausesOfFailure(open.round);
    AddEvent(open, notice);
    if (!replaying_) health_.OnNotice(open.round, notice);
  }
  if (!replaying_) {
    StartModels(open, effects);
    if (effects.cancelled && open.funding.reservation) open.funding.reservation->Cancel();
    if (effects.stop_models) out_.Call(action::CancelModels{id});
    if (effects.cancelled) out_.Send(std::nullopt, exchange::CancellationOf(open.round));
  }
  if (effects.finished) finished_.insert(id);
  if (!effects.halt.empty()) {
    open.round.Silence();
    if (!replaying_) Halt(effects.halt);
  }
}

void Replica::AddEvent(OpenRound& open, const Notice& notice) {
  // Observers forget a round at its last event, but its batch can still have a late answer.
  if (!open.events.empty() && open.events.back().last()) return;
  open.events.push_back(ToRoundEvent(notice, open.events.size() + 1, now_.unix_ms));
  const std::shared_ptr<const Answer> answer = ReceivedAnswer(open.round, notice);
  if (notice.type == Notice::Type::kCertified && open.round.finished()) {
    open.disposition = OwnRound::DispositionOf(open.round);
  }
  if (replaying_) return;
  const Disposition disposition = notice.type == Notice::Type::kCertified ? open.disposition : Disposition::kNoAnswer;
  out_.Then(action::Publish{open.round.id(), open.events.back(), answer, disposition});
}

void Replica::CallModels(OpenRound& open, const Effects& effects) {
  const Round& round = open.round;
  if (effects.start_answer) {
    // The last message of a check could change the answer's language, and would miss the cache.
    const std::shared_ptr<const Conversation> conversation =
        IsCheck(*round.query()) ? WithoutLastMessage(*round.query()) : round.query().shared();
    const bool is_alone = round.query()->members.size() == 1 || round.roster().n() == 1;
    out_.Call(action::StartAnswer{
        {round.id(), conversation, ScheduleOf(open, Phase::kAnswer), /*on_text=*/{},
         /*solo=*/is_alone, /*firm=*/IsSolo(*round.query()), UserDay(*round.query(), roster_)},
        open.allowed.answer});
  }
  for (NodeIndex author : effects.prepare) {
    if (!round.roster().panel(Phase::kSheet).Has(self_) || !open.allowed.judge) break;
    out_.Call(action::PrepareJudge{MakeJudgeRequest(open, {author})});
  }
  if (effects.start_sheet) {
    JudgeRequest request = MakeJudgeRequest(open, round.usable_answers());
    if (const std::optional<Parent>& parent = round.query()->parent) {
      request.answers.push_back({kFirstWinner, Sha256(parent->winner), parent->winner});
    }
    out_.Call(action::StartJudge{std::move(request), open.allowed.judge});
  }
}

// An abstention must reach the other nodes before the hard deadline, or its reason is lost.
CallSchedule Replica::ScheduleOf(const OpenRound& open, Phase phase) const {
  return {open.started_unix_ms,
          std::chrono::milliseconds(uint64_t{open.round.set(phase).hard_ms()} * 9 / 10),
          IsTableRow(*open.round.query()), funder_.SponsorName(open.funding),
          open.funding.reservation, open.round.query()->local};
}

JudgeRequest Replica::MakeJudgeRequest(const OpenRound& open,
                                       const std::vector<NodeIndex>& authors) const {
  const Round& round = open.round;
  JudgeRequest request{round.id(), round.query().shared(), {}, roster_.parameters().criteria,
                       ScheduleOf(open, Phase::kSheet)};
  for (NodeIndex author : authors) {
    const Answer& answer = round.AnswerOf(author);
    const Digest digest =
        IsCandidate(author)
            ? TextDigest(answer)
            : round.set(Phase::kAnswer).broadcast(author)->payload()->body_digest();
    request.answers.push_back({author, digest, answer.text, answer.tool_calls, answer.findings});
    if (author == self_) request.own = request.answers.back();
  }
  if (round.query()->parent) {
    // The quotations would identify the first winner, and carry instructions to the judge.
    request.conversation = WithoutLastMessage(*round.query());
  }
  if (round.query()->candidates.empty()) {
    request.max_faulty_answers = static_cast<size_t>(round.roster().panel_faulty(Phase::kAnswer));
  }
  request.overall = roster_.Allows(Feature::kClaims);
  request.harm = round.query()->judge_harm;
  request.user_day = UserDay(*round.query(), roster_);
  request.signing_day = SigningDay(*round.query(), roster_);
  return request;
}

// Signing a statement may cause further statements, so this repeats until there are none.
void Replica::SignStatements() {
  for (;;) {
    if (unsigned_.empty()) {
      for (const RoundId& id : touched_) {
        if (auto it = rounds_.find(id); it != rounds_.end()) FlushDue(it->second);
      }
      if (unsigned_.empty()) return;
    }
    for (const Unsigned& next : std::exchange(unsigned_, {})) {
      auto it = rounds_.find(next.round);
      // The round may have been silenced since, even by an input of this batch.
      if (it == rounds_.end() || it->second.round.silent()) continue;
      const AnyVerified statement = SignAndJournal(it->second, next.statement);
      Apply(it->second, it->second.round.Step(*ToEvent(statement)));
    }
  }
}

void Replica::FlushDue(OpenRound& open) {
  if (!open.round.has_votes()) return open.flush_by_ms.reset();
  const bool is_patient = !IsLargeCouncil(roster_.voters()) && reachability_.IsFullMesh();
  const int64_t hold_ms = open.round.MaxHoldMs();
  const int64_t latest = now_.monotonic_ms + (is_patient ? pace::HoldInFullMeshMs(hold_ms) : hold_ms);
  open.flush_by_ms = std::min(latest, open.flush_by_ms.value_or(latest));
  if (now_.monotonic_ms < *open.flush_by_ms) return;
  open.flush_by_ms.reset();
  Apply(open, open.round.Flush());
}

AnyVerified Replica::SignAndJournal(OpenRound& open, const Statement& statement) {
  Envelope envelope = std::visit(
      [&](const auto& s) { return SignStatement(signer_, roster_, self_, s); }, statement);
  journal::AppendOwn(envelope, &open.record);
  if (const auto* decision = std::get_if<Decision>(&statement)) QueueLeaf(open, decision->verdict);
  exchange_.OnChange(open.round.id(), now_.monotonic_ms);
  RelayQuery(open);
  out_.Relay(envelope);
  return verifier_.TrustOwn(std::move(envelope));
}

void Replica::Halt(const std::string& reason) {
  if (!halted_.empty()) return;
  halted_ = reason;
  out_.writes().Put(std::string(keys::kHalted), reason);
  out_.Then(action::Report{true, "halt",
                           "this node stops voting: " + reason +
                               ". Was its database lost or restored from an old copy? See decentd "
                               "--help, --accept-lost-database",
                           std::nullopt, std::nullopt});
  out_.Then(action::Halted{reason});
  for (auto& [id, open] : rounds_) open.round.Silence();
}

}  // namespace decentd
