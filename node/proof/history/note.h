// Checkpoints as text, in the formats signed-note, tlog-checkpoint and tlog-cosignature of C2SP
// (SPEC.md, "History"). Each name contains its key, so a note can be verified alone. Pure.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/ed25519_signer.h"
#include "node/core/roster.h"

namespace decentd::history {

// The name of a log. A later log of the same owner compares as greater.
struct Origin {
  PublicKey owner{};
  uint64_t began_unix_ms = 0;
  uint32_t database = 0;  // from the binding of the owner's database

  friend auto operator<=>(const Origin&, const Origin&) = default;
  std::string Text() const;
};

struct Checkpoint {
  Origin origin{};
  uint64_t size = 0;
  Digest root{};

  friend auto operator<=>(const Checkpoint&, const Checkpoint&) = default;
  std::string Text() const;
  // If the owner has signed both, they prove that it has rewritten its log.
  bool Contradicts(const Checkpoint& other) const {
    return origin == other.origin && size == other.size && root != other.root;
  }
};

struct Note {
  Checkpoint checkpoint{};
  std::string signature{};                          // of the owner
  std::map<PublicKey, std::string> cosignatures{};  // the time, and the signature

  static Note Sign(const Checkpoint& checkpoint, const Ed25519Identity& owner);
  // The owner's signature, and the cosignature of this witness alone.
  Note CosignedBy(const Ed25519Identity& witness, int64_t unix_ms) const;
  bool SignedByOwner() const;
  // Whether a quorum has signed, including the owner. REQUIRES: the note comes from a Book.
  bool WitnessedIn(const Roster& roster) const;
  // With an empty line at the end, so that notes can follow each other.
  std::string Text() const;
};

// Checks only the form. Ignores the signatures of other programs, and space around lines.
std::optional<std::vector<Note>> ParseNotes(std::string_view text);

// Verified notes. Each checkpoint has all cosignatures that were added for it.
class Book {
 public:
  // Returns false if it has left out an invalid signature.
  bool Add(const Note& note);
  // Saves the signature checks. REQUIRES: the note comes from a Book.
  void AddVerified(const Note& note) { notes_.try_emplace(note.checkpoint, note); }
  const std::map<Checkpoint, Note>& notes() const { return notes_; }
  std::vector<const Note*> Of(const PublicKey& owner) const;  // ascending
  // The largest witnessed checkpoint of this log, or null.
  const Note* Witnessed(const Origin& origin, const Roster& roster) const;
  std::string Text() const;

 private:
  std::map<Checkpoint, Note> notes_;
};

std::string ToBase64(std::string_view bytes);
std::optional<std::string> FromBase64(std::string_view text);  // accepts only what ToBase64 creates

}  // namespace decentd::history
