#include "node/proof/history/note.h"

#include <algorithm>

#include "absl/strings/escaping.h"
#include "node/base/text/text.h"
#include "node/core/bytes.h"

namespace decentd::history {
namespace {

constexpr std::string_view kLogName = "decentd/log/", kWitnessName = "decentd/witness/";
constexpr std::string_view kDash = "\xE2\x80\x94 ";  // begins the line of a signature
constexpr std::string_view kOwnerType = "\x01", kWitnessType = "\x04";
constexpr size_t kKeyIdBytes = 4, kCosignedAtBytes = 8;

std::string KeyId(std::string_view name, std::string_view type, const PublicKey& key) {
  return std::string(Sha256(Concat(name, "\n", type, key.View())).View().substr(0, kKeyIdBytes));
}

std::string SignatureLine(std::string_view name, std::string_view type, const PublicKey& key,
                          std::string_view signature) {
  return Concat(kDash, name, " ", ToBase64(Concat(KeyId(name, type, key), signature)));
}

std::string OwnerLine(const Origin& origin, std::string_view signature) {
  return SignatureLine(origin.Text(), kOwnerType, origin.owner, signature);
}

std::string WitnessLine(const PublicKey& witness, std::string_view cosignature) {
  return SignatureLine(Concat(kWitnessName, witness.Hex()), kWitnessType, witness, cosignature);
}

std::string CosignedText(const Checkpoint& checkpoint, uint64_t unix_seconds) {
  return Concat("cosignature/v1\ntime ", unix_seconds, "\n", checkpoint.Text());
}

bool IsCosignature(const Checkpoint& checkpoint, const PublicKey& witness, std::string_view bytes) {
  return bytes.size() > kCosignedAtBytes &&
         Ed25519VerifyRaw(witness, CosignedText(checkpoint, ByteReader(bytes).U64()),
                          bytes.substr(kCosignedAtBytes));
}

std::optional<Checkpoint> ParseCheckpoint(std::string_view origin, std::string_view size,
                                          std::string_view root) {
  const std::vector<std::string_view> parts = Split(origin, '/');
  if (parts.size() != 5) return std::nullopt;
  Checkpoint checkpoint;
  checkpoint.origin.owner = PublicKey::FromHex(parts[2]).value_or(PublicKey{});
  const std::optional<Digest> digest = Digest::FromBytes(FromBase64(root).value_or(""));
  if (!digest || !ParseNumber(parts[3], checkpoint.origin.began_unix_ms) ||
      !ParseNumber(parts[4], checkpoint.origin.database) || !ParseNumber(size, checkpoint.size) ||
      checkpoint.origin.Text() != origin || Concat(checkpoint.size) != size) {
    return std::nullopt;
  }
  checkpoint.root = *digest;
  return checkpoint;
}

// The witness in a signature's name. A bulletin repeats one name in all its notes.
struct NamedWitness {
  std::string_view name{};
  std::optional<PublicKey> key{};
  std::string key_id{};
};

NamedWitness ParseWitness(std::string_view name) {
  const std::optional<PublicKey> key = PublicKey::FromHex(Split(name, '/').back());
  if (!key || name != Concat(kWitnessName, key->Hex())) return {name};
  return {name, key, KeyId(name, kWitnessType, *key)};
}

// `origin` is the first line of the note. REQUIRES: `line` starts with kDash.
bool ParseSignature(std::string_view line, std::string_view origin, NamedWitness& witness,
                    Note& note) {
  const size_t space = line.find(' ', kDash.size());
  if (space == std::string_view::npos) return false;
  const std::string_view name = line.substr(kDash.size(), space - kDash.size());
  const std::optional<std::string> bytes = FromBase64(line.substr(space + 1));
  if (!bytes || bytes->size() <= kKeyIdBytes) return false;
  if (name == origin) {
    const std::string key_id = KeyId(name, kOwnerType, note.checkpoint.origin.owner);
    if (bytes->starts_with(key_id)) note.signature = bytes->substr(kKeyIdBytes);
    return true;
  }
  if (name != witness.name) witness = ParseWitness(name);
  if (witness.key && bytes->starts_with(witness.key_id)) {
    note.cosignatures[*witness.key] = bytes->substr(kKeyIdBytes);
  }
  return true;
}

}  // namespace

std::string ToBase64(std::string_view bytes) { return absl::Base64Escape(std::string(bytes)); }

std::optional<std::string> FromBase64(std::string_view text) {
  std::string bytes;
  if (!absl::Base64Unescape(std::string(text), &bytes) || ToBase64(bytes) != text)
    return std::nullopt;
  return bytes;
}

std::string Origin::Text() const {
  return Concat(kLogName, owner.Hex(), "/", began_unix_ms, "/", database);
}

std::string Checkpoint::Text() const {
  return Concat(origin.Text(), "\n", size, "\n", ToBase64(root.View()), "\n");
}

// The texts begin with other words than the signed bytes of the protocol, so one key can sign both.
Note Note::Sign(const Checkpoint& checkpoint, const Ed25519Identity& owner) {
  return {checkpoint, owner.key().SignRaw(checkpoint.Text())};
}

Note Note::CosignedBy(const Ed25519Identity& witness, int64_t unix_ms) const {
  const auto seconds = static_cast<uint64_t>(std::max<int64_t>(unix_ms / 1000, 1));
  ByteWriter out;
  out.U64(seconds);
  out.Raw(witness.key().SignRaw(CosignedText(checkpoint, seconds)));
  return {checkpoint, signature, {{witness.public_key(), out.bytes()}}};
}

bool Note::SignedByOwner() const {
  return Ed25519VerifyRaw(checkpoint.origin.owner, checkpoint.Text(), signature);
}

bool Note::WitnessedIn(const Roster& roster) const {
  return roster.quorum() <= std::ranges::count_if(roster.nodes(), [&](const RosterNode& node) {
           return node.key == checkpoint.origin.owner || cosignatures.contains(node.key);
         });
}

std::string Note::Text() const {
  std::string text = Concat(checkpoint.Text(), "\n", OwnerLine(checkpoint.origin, signature), "\n");
  for (const auto& [witness, bytes] : cosignatures) Append(text, WitnessLine(witness, bytes), "\n");
  return text + "\n";
}

std::optional<std::vector<Note>> ParseNotes(std::string_view text) {
  std::vector<std::string_view> lines;
  for (const std::string_view line : Split(text, '\n')) {
    if (!IsBlank(line)) lines.push_back(Trim(line));
  }
  std::vector<Note> notes;
  NamedWitness witness;
  for (size_t i = 0; i < lines.size();) {
    if (lines.size() - i < 3) return std::nullopt;
    const std::string_view origin = lines[i];
    const auto checkpoint = ParseCheckpoint(origin, lines[i + 1], lines[i + 2]);
    if (!checkpoint) return std::nullopt;
    Note& note = notes.emplace_back(Note{*checkpoint});
    for (i += 3; i < lines.size() && lines[i].starts_with(kDash); ++i) {
      if (!ParseSignature(lines[i], origin, witness, note)) return std::nullopt;
    }
    if (note.signature.empty()) return std::nullopt;
  }
  return notes;
}

bool Book::Add(const Note& note) {
  const Checkpoint& checkpoint = note.checkpoint;
  if (!notes_.contains(checkpoint) && !note.SignedByOwner()) return false;
  Note& kept = notes_.try_emplace(checkpoint, Note{checkpoint, note.signature}).first->second;
  bool valid = true;
  for (const auto& [witness, bytes] : note.cosignatures) {
    if (kept.cosignatures.contains(witness)) continue;
    if (IsCosignature(checkpoint, witness, bytes)) {
      kept.cosignatures[witness] = bytes;
    } else {
      valid = false;
    }
  }
  return valid;
}

std::vector<const Note*> Book::Of(const PublicKey& owner) const {
  std::vector<const Note*> notes;
  for (auto it = notes_.lower_bound({{owner}});
       it != notes_.end() && it->first.origin.owner == owner; ++it) {
    notes.push_back(&it->second);
  }
  return notes;
}

const Note* Book::Witnessed(const Origin& origin, const Roster& roster) const {
  const Note* largest = nullptr;
  for (const Note* note : Of(origin.owner)) {
    if (note->checkpoint.origin == origin && note->WitnessedIn(roster)) largest = note;
  }
  return largest;
}

std::string Book::Text() const {
  std::string text;
  for (const auto& [checkpoint, note] : notes_) text += note.Text();
  return text;
}

}  // namespace decentd::history
