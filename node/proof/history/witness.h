// The checkpoints of other members that a node has cosigned. Each must extend the previous one of
// its log. Two quorums of a roster share an honest node, so two witnessed checkpoints cannot
// conflict. Not thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "absl/status/statusor.h"
#include "node/proof/history/bulletin_relay.h"
#include "node/proof/history/note.h"
#include "storage/store.h"

namespace decentd::history {

class Witness {
 public:
  struct Held {
    Note newest;                   // with this node's cosignature
    std::vector<Note> earlier{};   // the last one of the member's previous log, after a reset
    std::vector<Note> conflict{};  // the last two that contradict each other, also after a reset

    bool IsRewritten() const {
      return !conflict.empty() && conflict[0].checkpoint.origin == newest.checkpoint.origin;
    }
  };

  // The arguments outlive the witness.
  static absl::StatusOr<Witness> Open(Store& store, const Ed25519Identity& self);

  // Cosigns the authors' checkpoints, and looks for contradictions in all notes. The changes are
  // visible only after they are durable: a forgotten cosignature would allow a fork.
  absl::Status Observe(const BulletinRelay& relay, const Roster& roster, int64_t unix_ms);

  const std::map<PublicKey, Held>& held() const { return held_; }

 private:
  Witness(Store& store, const Ed25519Identity& self) : store_(&store), self_(&self) {}
  // The member's new record, if the note changes it. `proofs`: null unless the owner sent the note.
  std::optional<Held> After(const Held* held, const Note& note,
                            const std::map<uint64_t, Hashes>* proofs, int64_t unix_ms) const;

  Store* store_;
  const Ed25519Identity* self_;
  std::map<PublicKey, Held> held_;
};

}  // namespace decentd::history
