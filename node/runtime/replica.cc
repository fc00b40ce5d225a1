// One batch of a replica, from its inputs to its output.
#include "node/runtime/replica.h"

#include <algorithm>
#include <iterator>
#include <memory>
#include <utility>

#include "node/codec/peer_codec.h"
#include "node/runtime/database/journal.h"
#include "node/runtime/database/keys.h"
#include "node/runtime/database/texts.h"
#include "node/runtime/prospects.h"

namespace decentd {
namespace {

constexpr int64_t kMaintenanceMs = 60'000;

}  // namespace

Replica::Replica(const Roster& roster, const Options& options, const Signer& signer,
                 const Verifier& verifier, const Store& store, Archive archive,
                 EvidenceLog evidence, Now now)
    : roster_(roster),
      options_(options),
      self_(options.self),
      signer_(signer),
      verifier_(verifier),
      archive_(std::move(archive)),
      evidence_(std::move(evidence)),
      admission_(roster),
      waiting_(roster),
      reachability_(roster, options.self, now.monotonic_ms),
      forwarding_(roster, options.self, reachability_),
      exchange_(roster, archive_, admission_),
      record_fetch_(roster),
      query_fetch_(roster, /*retries=*/false),
      record_server_(archive_, store),
      now_(now) {
  // The timers that the replay sets run from now on.
  timers_.Advance(now.monotonic_ms, false);
  linking_until_ms_ = members_linking_until_ms_ = now.monotonic_ms + kLinkingAfterStartMs;
}

Output Replica::Process(std::vector<Input> inputs, Now now) {
  // If this process was paused, a quorum before the pause does not cover the pause.
  timers_.Advance(now.monotonic_ms, had_quorum_ && reachability_.HasQuorum(now.monotonic_ms));
  if (now_.confirmed_unix_ms == 0 && now.confirmed_unix_ms != 0) next_maintenance_ms_ = 0;
  now_ = now;
  budget_freed_ |= admission_.Advance(now.monotonic_ms) || !deferred_.empty();
  for (Input& in : inputs) {
    std::visit([this](auto& one) { On(one); }, in);
  }
  for (auto& [peer, part] : record_server_.TakeReplies(now.monotonic_ms)) {
    out_.Send(peer, std::move(part));
  }
  UpdateUnlinked();
  FireTimers();
  if (now.monotonic_ms >= reachability_.next_tick_ms()) InspectRounds();
  SendHeartbeat();
  for (const auto& [id, open] : rounds_) {
    if (open.flush_by_ms && *open.flush_by_ms <= now.monotonic_ms) touched_.insert(id);
  }
  for (auto& [peer, haves] : exchange_.TakeDue(self_, reachability_.linked(), now.monotonic_ms)) {
    out_.Send(peer, std::move(haves));
  }
  if (now.monotonic_ms >= next_maintenance_ms_) Maintain();
  for (auto& [id, open] : rounds_) {
    if (open.ResumeAtMs() <= now.monotonic_ms) ResumeModels(open);
  }
  SignStatements();
  EndWaits();
  SignStatements();
  CloseFinished();
  for (const RecordFetch::Ask& ask : record_fetch_.Due(now.monotonic_ms)) {
    out_.Then(action::AskRecord{ask.peer, ask.round});
  }
  for (const RecordFetch::Ask& ask : query_fetch_.Due(now.monotonic_ms)) {
    out_.Then(action::AskRecord{ask.peer, ask.round, /*only_query=*/true});
  }
  had_quorum_ = reachability_.HasQuorum(now.monotonic_ms);
  const int connected = reachability_.Connected(now.monotonic_ms).Size();
  if (connected >= roster_.needed_voters()) linking_until_ms_ = 0;
  if (connected == roster_.n()) members_linking_until_ms_ = 0;
  return Finish();
}

void Replica::UpdateUnlinked() {
  const NodeSet unlinked = reachability_.Unlinked(now_.monotonic_ms);
  if (!health_.Advance(now_.monotonic_ms) && unlinked_ == unlinked) return;
  unlinked_ = unlinked;
  for (auto& [id, open] : rounds_) {
    Deliver(open, event::UnlinkedChanged{unlinked | health_.SilentIn(*open.round.query())});
  }
}

void Replica::FireTimers() {
  for (const auto& [id, key] : timers_.TakeDue()) {
    if (auto it = rounds_.find(id); it != rounds_.end()) {
      Deliver(it->second, event::TimerFired{key});
    }
  }
}

// The round sees an early end of its soft deadline as any other timer.
void Replica::EndWaits() {
  for (const RoundId& id : touched_) {
    const auto it = rounds_.find(id);
    if (it == rounds_.end()) continue;
    const Round& round = it->second.round;
    const Phase phase = round.set(Phase::kAnswer).ended() ? Phase::kSheet : Phase::kAnswer;
    waiting_.Update(ProgressOf(round, phase), timers_.quorum_ms());
    if (it->second.limited != phase && OthersSuffice(round)) {
      it->second.limited = phase;
      out_.Call(action::LimitRetries{id, phase});
    }
  }
  for (const auto& [id, phase] : waiting_.TakeEnded(timers_.quorum_ms())) {
    const TimerKey soft{TimerType::kSoftDeadline, {phase, NodeIndex{0}}, 0};
    timers_.Cancel(id, soft);
    Deliver(rounds_.at(id), event::TimerFired{soft});
  }
}

// Also relays the heartbeats of other nodes, to peers that have no link with them.
void Replica::SendHeartbeat() {
  if (!rounds_.empty()) reachability_.OnOpenRound(now_.monotonic_ms);
  if (!reachability_.TakeTick(now_.monotonic_ms)) return;
  if (const std::optional<uint64_t> counter = reachability_.TakeHeartbeat(now_.monotonic_ms)) {
    auto frame = std::make_shared<peer::v1::Frame>();
    ToProto(SignStatement(signer_, roster_, self_, Heartbeat{options_.boot, *counter}),
            frame->mutable_envelopes()->add_envelopes());
    frame->mutable_envelopes()->set_linked(journal::EncodeNodes(reachability_.linked()));
    frame->mutable_envelopes()->set_forwards(true);
    out_.Send(std::nullopt, std::move(frame));
  }
  for (const auto& [peer, heartbeats] : reachability_.TakeRelays()) {
    auto relayed = std::make_shared<peer::v1::Frame>();
    for (const auto& other : heartbeats) {
      ToProto(*other, relayed->mutable_envelopes()->add_envelopes());
    }
    out_.Send(peer, std::move(relayed));
  }
}

void Replica::Maintain() {
  next_maintenance_ms_ = now_.monotonic_ms + kMaintenanceMs;
  const int64_t now_unix_ms = now_.ForDeletions();
  archive_.Retain(options_.retention, now_unix_ms, &out_.writes());
  out_.Send(std::nullopt, record_server_.NameRecent());
  const int64_t oldest = now_unix_ms - options_.retention.undecided_ms;
  for (auto it = rounds_.begin(); it != rounds_.end();) {
    const OpenRound& open = it->second;
    const bool keep = open.started_unix_ms >= oldest ||
                      open.round.query()->expiry_unix_ms >= now_unix_ms;
    it = keep ? std::next(it) : GiveUp(it, WhyUndecided(open.round));
  }
}

Output Replica::Finish() {
  for (const RoundId& id : touched_) {
    auto it = rounds_.find(id);
    if (it == rounds_.end()) continue;
    OpenRound& open = it->second;
    if (open.record.events().empty() && !open.record.has_unsent() && !open.record.has_payer()) continue;
    open.record.set_unix_ms(now_.unix_ms);
    out_.writes().Put(keys::OfRecord(id, open.next_record++), open.record.SerializeAsString());
    open.record.Clear();
  }
  touched_.clear();
  return out_.Take();
}

int64_t Replica::NextWakeMs() const {
  // The time of the latest batch, so that everything which became due since then stays due.
  const int64_t now_ms = now_.monotonic_ms;
  int64_t next = std::min(reachability_.next_tick_ms(), next_maintenance_ms_);
  for (const std::optional<int64_t>& due :
       {timers_.NextDueMs(had_quorum_), record_fetch_.NextDueMs(now_ms),
        query_fetch_.NextDueMs(now_ms), reachability_.NextChangeMs(now_ms), exchange_.NextDueMs()}) {
    next = std::min(next, due.value_or(next));
  }
  for (const auto& [id, open] : rounds_) next = std::min(next, open.flush_by_ms.value_or(next));
  for (const auto& [id, open] : rounds_) next = std::min(next, open.ResumeAtMs());
  const std::optional<int64_t> end_ms = had_quorum_ ? waiting_.NextEndMs() : std::nullopt;
  return end_ms ? std::min(next, now_ms + *end_ms - timers_.quorum_ms()) : next;
}

}  // namespace decentd
