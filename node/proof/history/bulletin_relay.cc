#include "node/proof/history/bulletin_relay.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "node/base/text/text.h"
#include "node/proof/notice_form.h"

namespace decentd::history {
namespace {

constexpr std::string_view kBulletinKind = Bulletin::kStart.substr(0, Bulletin::kStart.size() - 1);
// For one author on all links together. Bounds the traffic that a faulty author can cause.
constexpr size_t kBulletinBytesPerMs = 128;

bool ReadPayload(std::string_view text, const Roster& roster, Bulletin& bulletin) {
  const std::string_view linked = TakeLine(text);
  if (linked.size() != roster.nodes().size()) return false;
  for (NodeIndex peer{0}; peer.value < roster.n(); ++peer.value) {
    if (linked[peer.value] == '1') bulletin.linked.Add(peer);
  }
  for (std::string_view line = TakeLine(text); !line.empty(); line = TakeLine(text)) {
    const std::vector<std::string_view> words = Split(line, ' ');
    const std::optional<std::string> bytes = FromBase64(words.back());
    const std::optional<Hashes> proof = bytes ? SplitHashes(*bytes) : std::nullopt;
    uint64_t from = 0;
    if (words.size() != 2 || !proof || !ParseNumber(words[0], from)) return false;
    bulletin.proofs[from] = *proof;
  }
  std::optional<std::vector<Note>> notes = ParseNotes(text);
  if (!notes) return false;
  bulletin.notes = *std::move(notes);
  // At most one note for each member, with no cosignature of others.
  NodeSet owners;
  const PublicKey& author = roster.node(bulletin.author).key;
  return std::ranges::all_of(bulletin.notes, [&](const Note& note) {
    const std::optional<NodeIndex> owner = roster.FindKey(note.checkpoint.origin.owner);
    return owner && owners.Add(*owner) &&
           note.cosignatures.size() == note.cosignatures.count(author);
  });
}

}  // namespace

std::string Bulletin::Payload(const Roster& roster) const {
  std::string text;
  for (NodeIndex peer{0}; peer.value < roster.n(); ++peer.value)
    text += linked.Has(peer) ? '1' : '0';
  for (const auto& [from, proof] : proofs)
    Append(text, "\n", from, " ", ToBase64(JoinHashes(proof)));
  text += "\n\n";
  for (const Note& note : notes) text += note.Text();
  return text;
}

std::optional<Bulletin> Bulletin::Read(std::string bytes, const Roster& roster) {
  const std::optional<NoticeForm> form = NoticeForm::Parse(bytes);
  if (!form || form->kind != kBulletinKind || form->cluster_id != roster.cluster_id())
    return std::nullopt;
  const std::optional<NodeIndex> author = roster.FindKey(form->author);
  if (!author || !form->Verify()) return std::nullopt;
  Bulletin bulletin{.author = *author, .sequence = form->sequence};
  // The sender may only have forwarded it, so a wrong payload is no fault. It says nothing.
  if (!ReadPayload(form->payload, roster, bulletin))
    bulletin = {.author = *author, .sequence = form->sequence};
  bulletin.bytes = std::move(bytes);
  return bulletin;
}

bool Bulletin::Replaces(const Bulletin& other) const {
  return std::tie(sequence, bytes) > std::tie(other.sequence, other.bytes);
}

bool BulletinRelay::Offer(Bulletin bulletin) {
  Kept& kept = kept_[bulletin.author];
  if (!bulletin.Replaces(kept.bulletin)) return false;
  kept.delivered = {};
  kept.delivered.Add(bulletin.author);
  kept.bulletin = std::move(bulletin);
  return true;
}

void BulletinRelay::OnLink(NodeIndex peer) {
  for (auto& [author, kept] : kept_) kept.delivered.Remove(peer);
}

void BulletinRelay::Publish(const Bulletin& own, const Roster& roster, const Signer& self,
                            int64_t unix_ms) {
  const std::optional<NodeIndex> index = roster.FindKey(self.public_key());
  if (!index) return;
  const Bulletin& last = kept_[*index].bulletin;
  const std::string payload = own.Payload(roster);
  // A proof that no peer needs any longer is harmless. Its removal would send all notes again.
  const Bulletin unchanged{.linked = last.linked, .proofs = own.proofs, .notes = last.notes};
  if (std::ranges::includes(last.proofs, own.proofs) && payload == unchanged.Payload(roster)) {
    return;
  }
  const uint64_t sequence = std::max(last.sequence + 1, static_cast<uint64_t>(unix_ms));
  std::optional<Bulletin> next = Bulletin::Read(
      NoticeForm::Sign(self, kBulletinKind, roster.cluster_id(), sequence, payload), roster);
  if (next) Offer(*std::move(next));
}

void BulletinRelay::DelayForwarding(NodeIndex self, const NodeSet& linked, int64_t monotonic_ms,
                                    int64_t wait_ms) {
  for (auto& [author, kept] : kept_) {
    if (author == self || (kept.bulletin.linked | kept.delivered).ContainsAll(linked)) {
      kept.lacked_since_ms.reset();
      continue;
    }
    kept.lacked_since_ms = kept.lacked_since_ms.value_or(monotonic_ms);
    kept.held_until_ms = std::max(kept.held_until_ms, *kept.lacked_since_ms + wait_ms);
  }
}

// A bulletin has n notes. If all nodes forwarded all bulletins, a change would cost n^4.
void BulletinRelay::Flush(NodeIndex self, const NodeSet& linked, int64_t monotonic_ms,
                          const Send& send) {
  for (auto& entry : kept_) {
    Kept& kept = entry.second;
    if (monotonic_ms < kept.held_until_ms) continue;
    size_t sent = 0;
    const NodeSet direct = entry.first == self ? NodeSet() : kept.bulletin.linked;
    (linked - direct - kept.delivered).ForEach([&](NodeIndex peer) {
      if (!send(peer, kept.bulletin.bytes)) return;
      kept.delivered.Add(peer);
      sent += kept.bulletin.bytes.size();
    });
    kept.lacked_since_ms.reset();
    kept.held_until_ms = monotonic_ms + static_cast<int64_t>(sent / kBulletinBytesPerMs);
  }
}

}  // namespace decentd::history
