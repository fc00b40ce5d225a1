#include "node/runtime/historian.h"

#include <algorithm>
#include <utility>

#include "node/base/http/query.h"
#include "node/base/text/text.h"
#include "node/core/council_size.h"
#include "node/runtime/database/keys.h"

namespace decentd {
namespace {

constexpr int64_t kExtendEveryMs = 60'000;
constexpr int64_t kSequencesPerWrite = 1000;
constexpr int64_t kWavesBeforeForwarding = 20;  // an author may send a bulletin in about 16
constexpr size_t kMaxProofsInBulletin = 64;     // the other peers follow in the next one

struct HistoryQuery {
  std::optional<uint64_t> from, size;
  bool fresh = false, sign = false;
};

absl::StatusOr<HistoryQuery> ReadHistoryQuery(std::string_view text) {
  HistoryQuery query;
  for (const auto& [name, value] : QueryParameters(text)) {
    if (name == "from" || name == "size") {
      if (ParseNumber(value, (name == "from" ? query.from : query.size).emplace())) continue;
      return InvalidArgument("'", name, "' must be an integer of at least 0");
    }
    if (name == "fresh") {
      query.fresh = value == "true";
      if (!query.fresh && value != "false")
        return InvalidArgument("'fresh' can be 'true' or 'false'");
    } else if (name == "nonce") {
      query.sign = true;
    } else {
      return InvalidArgument("unknown parameter: '", OneLine(name, 64), "'");
    }
  }
  return query;
}

}  // namespace

Historian::Historian(Store& store, const Ed25519Identity& self,
                     const history::StatedRetention& retention, history::Log log,
                     history::Witness witness)
    : store_(&store),
      self_(&self),
      retention_(retention),
      log_(std::move(log)),
      witness_(std::move(witness)) {}

absl::StatusOr<Historian> Historian::Open(Store& store, const Ed25519Identity& self,
                                          const history::StatedRetention& retention, Now now) {
  const absl::StatusOr<std::string> binding = store.Get(keys::kBinding);
  if (!binding.ok() && !absl::IsNotFound(binding.status())) return binding.status();
  const Digest database = Sha256(Split(binding.value_or(""), ' ').front());  // without the counter
  auto log =
      history::Log::Open(store, self.public_key(), ByteReader(database.View()).U32(), now.unix_ms);
  if (!log.ok()) return log.status();
  auto witness = history::Witness::Open(store, self);
  if (!witness.ok()) return witness.status();
  const absl::StatusOr<std::string> reserved = store.Get(history::kSequenceKey);
  if (!reserved.ok() && !absl::IsNotFound(reserved.status())) return reserved.status();
  Historian historian(store, self, retention, *std::move(log), *std::move(witness));
  historian.sequence_ = static_cast<int64_t>(keys::FromBigEndian(reserved.value_or("")));
  return historian;
}

void Historian::OnBulletin(const Digest& cluster_id, history::Bulletin bulletin) {
  changed_ |= relays_[cluster_id].Offer(std::move(bulletin));
}

void Historian::OnLink(const Digest& cluster_id, NodeIndex peer) {
  relays_[cluster_id].OnLink(peer);
}

absl::Status Historian::Extend(Now now) {
  const uint64_t size = log_.checkpoint().size;
  absl::StatusOr<bool> more = collector_.AppendSome(*store_, log_, now.unix_ms);
  if (!more.value_or(true)) more = log_.Prune(retention_.leaves);
  changed_ |= log_.checkpoint().size != size;
  busy_ = more.value_or(false);
  if (more.ok()) extended_minute_ = now.unix_ms / kExtendEveryMs;
  return more.status();
}

absl::Status Historian::Step(const std::vector<Served>& served, Now now) {
  // All nodes extend their logs at the full minute, so that one bulletin can cosign all of them.
  absl::Status status;
  if (busy_ || extended_minute_ != now.unix_ms / kExtendEveryMs) status = Extend(now);
  std::map<Digest, NodeSet> linked;
  for (const Served& one : served) linked[one.roster->cluster_id()] = one.linked;
  for (const auto& [cluster_id, peers] : linked_) {
    if (!linked.contains(cluster_id)) relays_.erase(cluster_id);
  }
  if (std::exchange(changed_, false) || linked != linked_) {
    for (const Served& one : served) {
      status.Update(witness_.Observe(relays_[one.roster->cluster_id()], *one.roster, now.unix_ms));
    }
    for (const Served& one : served)
      status.Update(Publish(one, relays_[one.roster->cluster_id()], now));
    changed_ = !status.ok();
  }
  linked_ = std::move(linked);
  for (const Served& one : served) {
    const NodeIndex self = one.roster->FindKey(self_->public_key()).value_or(NodeIndex{});
    history::BulletinRelay& relay = relays_[one.roster->cluster_id()];
    relay.DelayForwarding(self, one.linked, now.monotonic_ms,
                          kWavesBeforeForwarding * WaveMs(one.roster->n()));
    relay.Flush(self, one.linked, now.monotonic_ms, one.send);
  }
  return status;
}

absl::Status Historian::Publish(const Served& served, history::BulletinRelay& relay, Now now) {
  const Roster& roster = *served.roster;
  const history::Checkpoint head = log_.checkpoint();
  history::Bulletin own{.linked = served.linked, .notes = {history::Note::Sign(head, *self_)}};
  for (const auto& [owner, held] : witness_.held()) {
    if (roster.FindKey(owner)) own.notes.push_back(held.newest);
  }
  history::Book cosigned;
  if (witnessed_) cosigned.AddVerified(*witnessed_);
  cosigned.Add(own.notes.front());
  for (const auto& [author, kept] : relay.kept()) {
    for (const history::Note& note : kept.bulletin.notes) {
      const uint64_t size = note.checkpoint.size;
      if (note.checkpoint.origin != head.origin || note.cosignatures.empty()) continue;
      if (!cosigned.Add(note) || size >= head.size || own.proofs.size() == kMaxProofsInBulletin)
        continue;
      absl::StatusOr<history::Hashes> proof = log_.Consistency(size, head.size);
      if (!proof.ok()) return proof.status();
      own.proofs[size] = *std::move(proof);
    }
  }
  const history::Note* witnessed = cosigned.Witnessed(head.origin, roster);
  if (witnessed != nullptr && (!witnessed_ || witnessed->checkpoint >= witnessed_->checkpoint)) {
    witnessed_ = *witnessed;
  }
  absl::Status status = AdvanceSequence(now);
  if (status.ok()) relay.Publish(own, roster, *self_, sequence_);
  return status;
}

// The clock alone is not enough. If it is earlier after a restart, a peer without a direct link
// would ignore this node's bulletins until the clock has caught up.
absl::Status Historian::AdvanceSequence(Now now) {
  sequence_ = std::max(sequence_ + 1, now.unix_ms);
  if (sequence_ <= reserved_sequence_) return absl::OkStatus();
  const int64_t reserved = sequence_ + kSequencesPerWrite;
  WriteBatch writes;
  writes.Put(std::string(history::kSequenceKey), keys::BigEndian(static_cast<uint64_t>(reserved)));
  absl::Status status = store_->WriteSynced(writes);
  if (status.ok()) reserved_sequence_ = reserved;
  return status;
}

history::Book Historian::KnownNotes() const {
  history::Book book;
  book.Add(history::Note::Sign(log_.checkpoint(), *self_));
  if (witnessed_) book.Add(*witnessed_);
  for (const auto& [owner, held] : witness_.held()) {
    book.Add(held.newest);
    for (const history::Note& note : held.earlier) book.Add(note);
    for (const history::Note& note : held.conflict) book.Add(note);
  }
  for (const auto& [cluster_id, relay] : relays_) {
    for (const auto& [author, kept] : relay.kept()) {
      for (const history::Note& note : kept.bulletin.notes) book.Add(note);
    }
  }
  return book;
}

absl::StatusOr<std::string> Historian::ServeRange(std::string_view what, uint64_t from,
                                                  uint64_t size) const {
  if (what == "leaves") {
    absl::StatusOr<history::Page> page = log_.Read(from, size);
    const absl::Status status = page.ok() ? AddStoredProofs(*store_, *page) : page.status();
    if (!status.ok()) return status;
    return page->Encode();
  }
  const auto proof =
      what == "inclusion" ? log_.Inclusion(from, size) : log_.Consistency(from, size);
  if (!proof.ok()) return proof.status();
  return history::JoinHashes(*proof);
}

absl::StatusOr<std::string> Historian::Serve(std::string_view what, std::string_view query_text,
                                             Now now) {
  const absl::StatusOr<HistoryQuery> query = ReadHistoryQuery(query_text);
  if (!query.ok()) return query.status();
  for (bool more = query->fresh; more; more = busy_) {
    if (absl::Status status = Extend(now); !status.ok()) return status;
  }
  const history::Checkpoint head = log_.checkpoint();
  absl::StatusOr<std::string> body;
  if (what == "checkpoint" || what == "checkpoints") {
    body = what == "checkpoint" ? history::Note::Sign(head, *self_).Text() : KnownNotes().Text();
    body->pop_back();  // other programs reject an empty line after a note
  } else if (what == "deleted") {
    body = DeletedRounds(*store_);
  } else if (what == "retention") {
    body = retention_.Encode();
  } else {
    body = ServeRange(what, query->from.value_or(0), query->size.value_or(head.size));
  }
  if (!body.ok() || !query->sign) return body;
  const std::string request = Concat(what, "?", query_text);
  return *body +
         self_->Sign(history::kReplyKind, {}, history::SignedOfReply(head.origin, request, *body));
}

Historian::Standing Historian::standing() const {
  Standing standing{log_.checkpoint(), log_.pruned(), witnessed_ ? witnessed_->checkpoint.size : 0};
  for (const auto& [owner, held] : witness_.held()) {
    if (held.IsRewritten()) standing.rewritten.insert(owner);
    if (!held.earlier.empty()) standing.reset.insert(owner);
  }
  return standing;
}

}  // namespace decentd
