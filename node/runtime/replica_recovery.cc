// Restores a replica from the store. Replaying the journals of the open rounds repeats the node's
// earlier statements, and adds none (SPEC.md, section 11).
#include <algorithm>
#include <utility>

#include "node/codec/peer_codec.h"
#include "node/core/query_weight.h"
#include "node/runtime/database/journal.h"
#include "node/runtime/database/keys.h"
#include "node/runtime/database/message_event.h"
#include "node/runtime/replica.h"
#include "node/runtime/database/texts.h"

namespace decentd {
namespace {

// A replayed round can have been cancelled or decided meanwhile, so its calls wait for the peers.
constexpr int64_t kMaxHearingMs = 10'000;

bool IsSame(const Statement& statement, const Envelope& envelope) {
  return std::visit(
      [&](const auto& value) {
        return KindOf(value) == envelope.kind && EncodeBody(value) == envelope.body;
      },
      statement);
}

}  // namespace

absl::StatusOr<std::unique_ptr<Replica>> Replica::Recover(const Roster& roster,
                                                          const Options& options,
                                                          const Signer& signer,
                                                          const Verifier& verifier,
                                                          const Store& store, Now now,
                                                          Output* first) {
  absl::StatusOr<Archive> archive = Archive::Open(store);
  if (!archive.ok()) return archive.status();
  absl::StatusOr<EvidenceLog> evidence = EvidenceLog::Open(store);
  if (!evidence.ok()) return evidence.status();
  std::unique_ptr<Replica> replica(new Replica(roster, options, signer, verifier, store,
                                               *std::move(archive), *std::move(evidence), now));
  if (absl::Status status = replica->ReplayAll(store); !status.ok()) return status;
  *first = replica->Finish();
  return replica;
}

absl::Status Replica::ReplayAll(const Store& store) {
  const absl::StatusOr<std::string> halted = store.Get(keys::kHalted);
  if (halted.ok()) halted_ = *halted;
  std::map<RoundId, std::vector<store::v1::JournalRecord>> journals;
  std::map<RoundId, uint64_t> next_record;
  absl::Status damage;
  const absl::Status status = store.Scan(
      keys::kJournal, PrefixEnd(keys::kJournal), false,
      [&](std::string_view key, std::string_view value) {
        const auto round = keys::RoundOf(key);
        store::v1::JournalRecord record;
        if (!round || !record.ParseFromArray(value.data(), static_cast<int>(value.size()))) {
          damage = absl::DataLossError("a journal record does not decode");
          return false;
        }
        journals[*round].push_back(std::move(record));
        next_record[*round] = keys::FromBigEndian(key.substr(key.size() - 8)) + 1;
        return true;
      });
  if (!status.ok()) return status;
  if (!damage.ok()) return damage;

  const auto lifetime_ms = static_cast<int64_t>(roster_.parameters().longest_lifetime_ms);
  const int64_t latest = now_.unix_ms + lifetime_ms;
  const absl::Status opened =
      receivers_.Open(store, options_.receivers, lifetime_ms, now_.unix_ms, out_.writes());
  if (!opened.ok()) return opened;

  // Rounds of another roster: this node never votes in them again.
  const std::string cluster(roster_.cluster_id().View());
  const absl::StatusOr<std::string> previous = store.Get(keys::kCluster);
  const bool other_roster = previous.ok() && *previous != cluster;
  if (!previous.ok() || other_roster) out_.writes().Put(std::string(keys::kCluster), cluster);
  for (auto& [id, records] : journals) {
    if (other_roster) {
      archive_.AddTombstone(id, latest, &out_.writes());
      const std::string prefix = keys::OfRound(keys::kJournal, id);
      out_.writes().DeleteRange(prefix, PrefixEnd(prefix));
      continue;
    }
    const absl::Status replayed = ReplayRound(store, id, std::move(records));
    if (!replayed.ok()) return replayed;
    rounds_.at(id).next_record = next_record[id];
  }
  AfterReplay();
  return absl::OkStatus();
}

absl::Status Replica::ReplayRound(const Store& store, const RoundId& id,
                                  std::vector<store::v1::JournalRecord> records) {
  const auto damaged = [&](std::string_view why) {
    return absl::DataLossError("the journal of round " + id.Hex() + " is damaged: " +
                               std::string(why));
  };
  const auto root = journal::RestoreQuery(store, id, &records.front());
  if (!root.ok()) return damaged(std::string(root.status().message()));
  replaying_ = true;
  const Now now = now_;
  OpenRound* open = nullptr;
  std::vector<Statement> expected;  // of the replayed round, and not found in the journal yet
  const auto expect_requested = [&] {
    for (Unsigned& next : std::exchange(unsigned_, {})) {
      expected.push_back(std::move(next.statement));
    }
  };
  for (const store::v1::JournalRecord& record : records) {
    now_.unix_ms = record.unix_ms();
    auto entries = journal::Decode(record, id, verifier_);
    if (!entries.ok()) return damaged(std::string(entries.status().message()));
    for (journal::Entry& entry : *entries) {
      if (auto* query = std::get_if<Verified<Query>>(&entry)) {
        if (open != nullptr || RoundId{query->body_digest()} != id) return damaged("a second query");
        open = &rounds_.try_emplace(id, roster_, self_, *query).first->second;
        open->root = *root;
        open->started_unix_ms = record.unix_ms();
        open->allowed = receivers_.AllowedBy(record);
        if (record.has_sponsor()) {
          open->sponsor = NodeIndex{static_cast<uint16_t>(record.sponsor())};
          admission_.BeginSponsored(*open->sponsor, QueryWeight(*query));
        }
        Apply(*open, open->round.Start(open->sponsor == self_));
      } else if (open == nullptr) {
        return damaged("the query is not its first entry");
      } else if (auto* event = std::get_if<Event>(&entry)) {
        if (auto* timer = std::get_if<event::TimerFired>(event)) timers_.Cancel(id, timer->timer);
        Apply(*open, open->round.Step(*event));
      } else {
        expect_requested();
        ReplayOwn(*open, std::get<journal::Own>(entry).statement, expected);
      }
      expect_requested();
    }
    if (open != nullptr && record.has_unsent()) open->unsent = record.unsent();
    if (open != nullptr && record.has_payer()) {
      Funder::RestorePayer(open->funding, NodeIndex{static_cast<uint16_t>(record.payer())});
    }
  }
  if (open == nullptr) return damaged("it is empty");
  for (const std::optional<NodeIndex>& first : {open->funding.payer, open->sponsor}) {
    if (first && first->value >= roster_.n()) return damaged("its sponsor is no member");
    if (first) AddSponsor(*open, *first);
  }
  for (const auto& [author, sponsor] : open->round.sponsors()) AddSponsor(*open, author);
  // A journal ends with a batch, and at the end of a batch no vote is due. If something is left,
  // another version wrote the journal, and this version could contradict it.
  const bool due = open->round.has_votes() && open->round.MaxHoldMs() == 0;
  if (!expected.empty() || due) open->round.Silence();
  if (!halted_.empty()) open->round.Silence();
  now_ = now;
  replaying_ = false;
  return absl::OkStatus();
}

void Replica::ReplayOwn(OpenRound& open, const AnyVerified& statement,
                        std::vector<Statement>& expected) {
  const std::optional<Event> event = ToEvent(statement);
  if (!event) return open.round.Silence();
  // A flush can produce several Votes. They are all expected from the first one on.
  if (std::holds_alternative<Verified<Votes>>(statement) &&
      (expected.empty() || !std::holds_alternative<Votes>(expected.front()))) {
    Effects flushed = open.round.Flush();
    expected.insert(expected.begin(), flushed.say.begin(), flushed.say.end());
  }
  if (std::holds_alternative<Verified<Sponsor>>(statement)) {
    const Effects late = open.round.SponsorToo();
    expected.insert(expected.begin(), late.say.begin(), late.say.end());
  }
  const auto envelope = std::visit([](const auto& m) { return m.envelope(); }, statement);
  if (!expected.empty() && IsSame(expected.front(), *envelope)) {
    expected.erase(expected.begin());
  } else {
    // Another version wrote this journal. Its statements stay valid, and this version adds none.
    open.round.Silence();
  }
  Apply(open, open.round.Step(*event));
}

// Publishes the replayed events, and starts the model calls whose results are not in the journal.
void Replica::AfterReplay() {
  touched_.clear();
  unsigned_.clear();
  for (const auto& [id, open] : rounds_) {
    for (const RoundEvent& event : open.events) out_.Then(action::Publish{id, event});
  }
  for (auto& [id, open] : rounds_) {
    exchange_.Add(open.round, now_.monotonic_ms);
    if (open.round.has_votes()) open.flush_by_ms = now_.monotonic_ms;
    if (roster_.voters() > 1 && !open.unsent) open.held_until_ms = now_.monotonic_ms + kMaxHearingMs;
    Effects effects;
    effects.start_answer = open.round.NeedsAnswer();
    effects.start_sheet = open.round.NeedsSheet();
    StartModels(open, effects);
    if (open.round.silent()) {
      out_.Then(action::Report{
          true, "silent round",
          "this node stays silent in " + ShortName(id) +
              ", because this version could contradict the journal of an earlier version",
          id, std::nullopt});
    }
  }
}

// A peer sends a cancellation before its list. Behind a hub, the node's only peer speaks for the
// others.
void Replica::OnListed(OpenRound& open, NodeIndex peer) {
  const int64_t now_ms = now_.monotonic_ms;
  if (open.held_until_ms <= now_ms) return;
  open.listed_by.Add(peer);
  const bool by_quorum = open.listed_by.Size() + 1 >= roster_.needed_voters();
  const bool by_all_links = (reachability_.linked() - open.listed_by).Empty();
  if (by_quorum || (by_all_links && reachability_.HasQuorum(now_ms))) open.held_until_ms = now_ms;
}

}  // namespace decentd
