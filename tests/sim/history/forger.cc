#include "tests/sim/history/forger.h"

#include <algorithm>
#include <utility>

#include "node/core/check.h"
#include "node/runtime/database/keys.h"
#include "tests/sim/cluster.h"

namespace decentd::sim {

absl::StatusOr<std::string> AskHistorian(Historian& historian, std::string_view path, Now now) {
  path.remove_prefix(std::string_view("/v1/history/").size());
  const std::string_view what = path.substr(0, path.find('?'));
  return historian.Serve(what, path.substr(std::min(path.size(), what.size() + 1)), now);
}

FalseLog::FalseLog(const Ed25519Identity& self, const std::string& binding, int64_t began_unix_ms,
                   const std::vector<history::Leaf>& leaves, LogOracle& oracle) {
  WriteBatch writes;
  writes.Put(std::string(keys::kBinding), binding);
  absl::Status status = store_.WriteSynced(writes);
  const auto open = [&] { return Historian::Open(store_, self, {}, {0, began_unix_ms}).value(); };
  const uint32_t database = open().standing().checkpoint.origin.database;
  history::Log log = history::Log::Open(store_, self.public_key(), database, 0).value();
  status.Update(log.Append(leaves, {}));
  Require(status.ok(), "a store in memory can be written");
  historian_.emplace(open());
  bulletin_.notes = {history::Note::Sign(log.checkpoint(), self)};
  LogOracle::Leaves encoded;
  for (const history::Leaf& leaf : leaves) {
    bulletin_.proofs[encoded.size()] = log.Consistency(encoded.size(), leaves.size()).value();
    encoded.push_back(leaf.Encode());
  }
  oracle.Learn(std::move(encoded));
}

absl::StatusOr<std::string> FalseLog::Get(const std::string& path) {
  if (path.ends_with("/bundle")) return absl::NotFoundError("no proof");
  return AskHistorian(*historian_, path, {});
}

Forger::Forger(const Ed25519Identity& self, LogOracle& oracle, Random random)
    : self_(self),
      oracle_(oracle),
      random_(random),
      tricks_(random_.Chance(800) ? random_.Next() : 0),
      viewers_(random_.Next()) {
  for (Face& face : faces_) face.began_unix_ms = kEpochMs;
}

void Forger::Act(const std::vector<history::Leaf>& decided) {
  for (history::Leaf leaf : decided) {
    if (!appended_.insert(leaf.Id()).second || random_.Chance(200)) continue;
    if (random_.Chance(200)) leaf.verdict = "lie from the start";
    for (Face& face : faces_) {
      face.leaves.push_back(leaf);
      face.log = nullptr;
    }
  }
  for (int trick = 0; trick < static_cast<int>(Trick::kCount); ++trick) {
    if ((tricks_ >> trick & 1) == 0 || !random_.Chance(300)) continue;
    Play(static_cast<Trick>(trick), faces_[random_.Below(2)]);
  }
}

void Forger::Play(Trick trick, Face& face) {
  std::vector<history::Leaf>& leaves = face.leaves;
  if (leaves.empty()) trick = Trick::kInvent;
  const auto any = [&] { return leaves.begin() + random_.Index(static_cast<int>(leaves.size())); };
  const std::string lie = "lie " + std::to_string(random_.Next());
  if (trick == Trick::kOmit) leaves.erase(any());
  if (trick == Trick::kReorder) std::swap(*any(), leaves.back());
  if (trick == Trick::kReplace) any()->verdict = lie;
  if (trick == Trick::kInvent) leaves.push_back({.round = {Sha256(lie)}, .verdict = lie});
  if (trick == Trick::kReset) face.began_unix_ms = kEpochMs + random_.Between(0, 2);
  if (trick == Trick::kSwitchFaces) viewers_ = random_.Next();
  face.log = nullptr;
}

FalseLog& Forger::LogFor(uint64_t viewer) {
  Face& face = faces_[viewers_ >> viewer & 1];
  if (!face.log) {
    face.log = std::make_unique<FalseLog>(self_, "", face.began_unix_ms, face.leaves, oracle_);
  }
  return *face.log;
}

// The falsified ones would accuse their owner, if somebody did not verify its signature.
history::Note Forger::Cosign(history::Note note) {
  if (random_.Chance(150)) note.checkpoint.root = Sha256("another root");
  if (random_.Chance(100)) ++note.checkpoint.size;
  if (random_.Chance(100)) ++note.checkpoint.origin.began_unix_ms;
  return note.CosignedBy(self_, kEpochMs);
}

void Forger::Hear(const Roster& roster, const history::Bulletin& bulletin) {
  heard_[roster.cluster_id()].push_back(bulletin.bytes);
  const PublicKey& author = roster.node(bulletin.author).key;
  if (author != self_.public_key() && !bulletin.notes.empty()) seen_[author] = bulletin.notes[0];
}

std::string Forger::BulletinFor(const Roster& roster, NodeIndex peer) {
  history::Bulletin own = LogFor(peer.value).bulletin();
  if (random_.Chance(800)) {  // then no peer forwards it to one that sees the other face
    for (int i = 0; i < roster.n(); ++i) own.linked.Add(Index(i));
  }
  for (const auto& [owner, note] : seen_) {
    if (roster.FindKey(owner)) own.notes.push_back(Cosign(note));
  }
  history::BulletinRelay relay;
  relay.Publish(own, roster, self_, ++sequence_);
  return relay.kept().begin()->second.bulletin.bytes;
}

std::optional<std::string> Forger::Replay(const Roster& roster) {
  const std::vector<std::string>& heard = heard_[roster.cluster_id()];
  if (heard.empty()) return std::nullopt;
  return heard[random_.Below(heard.size())];
}

absl::StatusOr<std::string> Forger::Get(const std::string& path) {
  if (!path.ends_with("/checkpoints")) return LogFor(63).Get(path);
  std::string text;
  for (const auto& [owner, note] : seen_) text += Cosign(note).Text();
  return text;
}

}  // namespace decentd::sim
