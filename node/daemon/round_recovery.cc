#include "node/daemon/round_recovery.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "node/config/earlier_rosters.h"
#include "node/config/roster_file.h"
#include "node/daemon/round_cache.h"
#include "node/runtime/database/texts.h"
#include "node/text/text.h"

namespace decentd {
namespace {

constexpr std::chrono::seconds kRecoveryStepTime{5};
constexpr size_t kRecoveryStepBytes = 4 << 20;  // the votes of open rounds wait behind a write

// The state of one step.
class RoundRecovery {
 public:
  RoundRecovery(const SeatEnvironment& environment, Seats& seats, std::vector<SeatRecord> stored)
      : environment_(environment),
        seats_(seats),
        present_(seats.present()),
        stored_(std::move(stored)) {
    for (const SeatRecord& seat : stored_) trusted_.emplace(seat.roster.cluster_id(), seat.roster);
    for (const std::string& file : EarlierRosterFiles(environment.config.roster)) {
      const absl::StatusOr<Roster> roster = LoadRoster(file);
      if (!roster.ok() || !IsEarlierAndOwn(*roster)) continue;
      trusted_.emplace(roster->cluster_id(), *roster);
      in_files_.push_back(roster->cluster_id());
    }
  }

  absl::StatusOr<RecoveryStep> Run(const std::string& peer, const std::string& after) {
    const std::optional<NodeIndex> index = present_.FindName(peer);
    if (!index) return InvalidArgument("the roster has no member '", OneLine(peer, 80), "'");
    const absl::Status fetched = FetchSome(present_.node(*index).key, after);
    WriteRosterFiles();
    for (auto& [cluster_id, proofs] : proofs_) {
      step_.recovered += proofs.size();
      absl::Status stored = seats_.Import(trusted_.at(cluster_id), std::move(proofs));
      if (!stored.ok()) return stored;
    }
    if (step_.recovered > 0) {
      environment_.logger->info("recovered {} rounds from {}", step_.recovered, peer);
    } else if (!fetched.ok()) {  // after progress, the next step tries again
      return absl::FailedPreconditionError(fetched.message());
    }
    return step_;
  }

 private:
  absl::Status FetchSome(const PublicKey& peer, const std::string& after) {
    const auto positions = environment_.archives->List(peer, after);
    if (!positions.ok()) return positions.status();
    const auto deadline = std::chrono::steady_clock::now() + kRecoveryStepTime;
    for (const std::string& position : *positions) {
      const RoundId round = round_cache::RoundAt(position);
      absl::Status status = Lacks(round) ? Fetch(peer, round) : absl::OkStatus();
      if (absl::IsDataLoss(status) || absl::IsInvalidArgument(status)) {
        ++step_.rejected;
        step_.rejection = Concat(ShortName(round), ": ", OneLine(MessageOf(status), 300));
      } else if (!status.ok() && !absl::IsNotFound(status)) {  // NOT_FOUND: discarded meanwhile
        return status;
      }
      step_.cursor = absl::Base64Escape(position);
      if (bytes_ >= kRecoveryStepBytes || std::chrono::steady_clock::now() >= deadline) {
        return absl::OkStatus();
      }
    }
    if (positions->size() < ArchiveExchange::kMaxListed) step_.cursor.clear();
    return absl::OkStatus();
  }

  // Only saves a transfer. The archive decides again when it stores the round.
  bool Lacks(const RoundId& round) const {
    return std::ranges::none_of(stored_, [&](const SeatRecord& seat) {
      const Keyspace store(environment_.store, seat.keyspace);
      return archive::ReadSummary(store, round).ok() ||
             archive::ReadTombstone(store, round).value_or(Tombstone::kNone) ==
                 Tombstone::kDiscarded;
    });
  }

  absl::Status Fetch(const PublicKey& peer, const RoundId& round) {
    int nodes = 0;
    for (const auto& [cluster_id, roster] : trusted_) nodes = std::max(nodes, roster.n());
    const auto bytes = environment_.archives->Fetch(peer, round, limits::MaxBundleBytes(nodes));
    if (!bytes.ok()) return bytes.status();
    bytes_ += bytes->size();
    absl::StatusOr<CheckedBundle> proof = VerifyBundle(*bytes, /*trusted=*/nullptr);
    if (!proof.ok()) return proof.status();
    if (proof->round != round) return InvalidArgument("the proof belongs to another round");
    if (absl::Status trusted = TrustRosterOf(*proof); !trusted.ok()) return trusted;
    const Digest cluster_id = proof->roster.cluster_id();
    proofs_[cluster_id].push_back(*std::move(proof));
    return absl::OkStatus();
  }

  bool IsEarlierAndOwn(const Roster& roster) const {
    return roster.epoch() < present_.epoch() && roster.FindKey(environment_.identity.public_key());
  }

  absl::Status TrustRosterOf(const CheckedBundle& proof) {
    if (trusted_.contains(proof.roster.cluster_id())) return absl::OkStatus();
    // The checked proof has only the panels of its round.
    const Roster roster = *Roster::FromCanonicalBytes(DecodeBundle(proof.bytes)->roster);
    if (!IsEarlierAndOwn(roster)) {
      return InvalidArgument(Named(roster), " is not an earlier roster of this node");
    }
    NodeSet signers;
    for (const Verified<Decision>& decision : proof.decisions) {
      if (const auto member = present_.FindKey(roster.node(decision.author()).key)) {
        signers.Add(*member);
      }
    }
    const NodeIndex self = *present_.FindKey(environment_.identity.public_key());
    if (!signers.Has(self) && signers.Size() <= present_.f()) {
      return InvalidArgument("too few present members have signed under ", Named(roster),
                             "; if you trust it, put its file into ", environment_.config.roster,
                             ".earlier");
    }
    trusted_.emplace(roster.cluster_id(), roster);
    return absl::OkStatus();
  }

  // A read-only folder does not stop the recovery, because the node itself needs no such file.
  void WriteRosterFiles() const {
    for (const auto& [cluster_id, roster] : trusted_) {
      if (!IsEarlierAndOwn(roster) || std::ranges::count(in_files_, cluster_id) > 0) continue;
      // One unreadable file would stop each client of the folder.
      absl::Status status = ParseRoster(RenderRoster(roster), "the roster").status();
      if (status.ok()) status = KeepEarlierRoster(environment_.config.roster, roster);
      if (status.ok()) continue;
      environment_.logger->warn("cannot keep {} for clients: {}", Named(roster), MessageOf(status));
    }
  }

  const SeatEnvironment& environment_;
  Seats& seats_;
  const Roster present_;
  const std::vector<SeatRecord> stored_;
  std::map<Digest, Roster> trusted_;  // by cluster_id, like the next two
  std::vector<Digest> in_files_;
  std::map<Digest, std::vector<CheckedBundle>> proofs_;
  size_t bytes_ = 0;
  RecoveryStep step_;
};

}  // namespace

absl::StatusOr<RecoveryStep> RecoverRounds(const SeatEnvironment& environment, Seats& seats,
                                           const std::string& peer, const std::string& cursor) {
  std::string after;
  if (!absl::Base64Unescape(cursor, &after)) {
    return InvalidArgument("expected the cursor of the previous reply");
  }
  absl::StatusOr<std::vector<SeatRecord>> stored = seat_table::Read(environment.store);
  if (!stored.ok()) return stored.status();
  return RoundRecovery(environment, seats, *std::move(stored)).Run(peer, after);
}

}  // namespace decentd
