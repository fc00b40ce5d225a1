#include "node/proof/history/witness.h"

#include <utility>

#include "node/base/text/text.h"
#include "node/proof/history/log.h"

namespace decentd::history {

absl::StatusOr<Witness> Witness::Open(Store& store, const Ed25519Identity& self) {
  Witness witness(store, self);
  absl::Status damage;
  const auto read = [&](std::string_view, std::string_view text) {
    const std::vector<Note> notes = ParseNotes(text).value_or(std::vector<Note>{});
    if (notes.empty() || notes.size() > 4) {
      damage = absl::DataLossError("a stored checkpoint of a peer does not decode");
      return false;
    }
    // The newest note, at most one earlier note, and perhaps a pair.
    const auto pair = notes.begin() + (notes.size() % 2 == 0 ? 2 : 1);
    witness.held_[notes[0].checkpoint.origin.owner] = {
        notes[0], {notes.begin() + 1, pair}, {pair, notes.end()}};
    return true;
  };
  const absl::Status status = store.Scan(kWitnessKeys, PrefixEnd(kWitnessKeys), false, read);
  if (!status.ok() || !damage.ok()) return status.ok() ? damage : status;
  return witness;
}

std::optional<Witness::Held> Witness::After(const Held* held, const Note& note,
                                            const std::map<uint64_t, Hashes>* proofs,
                                            int64_t unix_ms) const {
  const Checkpoint& next = note.checkpoint;
  if (held != nullptr && held->newest.checkpoint.Contradicts(next)) {
    if (held->IsRewritten() || !note.SignedByOwner()) return std::nullopt;
    return Held{held->newest, held->earlier, {held->newest, {next, note.signature}}};
  }
  if (proofs == nullptr || (held != nullptr && next <= held->newest.checkpoint))
    return std::nullopt;
  Held after;
  if (held != nullptr && held->newest.checkpoint.origin == next.origin) {
    const Checkpoint& last = held->newest.checkpoint;
    const auto proof = proofs->find(last.size);
    if (proof == proofs->end() ||
        !VerifyConsistency(last.size, last.root, next.size, next.root, proof->second)) {
      return std::nullopt;
    }
    after = *held;
  } else if (held != nullptr) {
    after.earlier = {held->newest};
    after.conflict = held->conflict;
  }
  if (!note.SignedByOwner()) return std::nullopt;
  after.newest = note.CosignedBy(*self_, unix_ms);
  return after;
}

absl::Status Witness::Observe(const BulletinRelay& relay, const Roster& roster, int64_t unix_ms) {
  std::map<PublicKey, Held> all = held_;
  WriteBatch writes;
  // The owners' notes come first, so that the others are compared with the newest ones.
  for (const bool of_owners : {true, false}) {
    for (const auto& [author, kept] : relay.kept()) {
      for (const Note& note : kept.bulletin.notes) {
        const PublicKey& owner = note.checkpoint.origin.owner;
        if (owner == self_->public_key() || (owner == roster.node(author).key) != of_owners)
          continue;
        const auto held = all.find(owner);
        std::optional<Held> after = After(held == all.end() ? nullptr : &held->second, note,
                                          of_owners ? &kept.bulletin.proofs : nullptr, unix_ms);
        if (!after) continue;
        std::string text = after->newest.Text();
        for (const Note& other : after->earlier) text += other.Text();
        for (const Note& other : after->conflict) text += other.Text();
        writes.Put(Concat(kWitnessKeys, owner.View()), std::move(text));
        all[owner] = *std::move(after);
      }
    }
  }
  absl::Status status = writes.empty() ? absl::OkStatus() : store_->WriteSynced(writes);
  if (status.ok()) held_ = std::move(all);
  return status;
}

}  // namespace decentd::history
