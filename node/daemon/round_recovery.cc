#include "node/daemon/round_recovery.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <utility>
#include <vector>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/escaping.h"
#include "node/base/mutex_lock.h"
#include "node/base/text/text.h"
#include "node/config/earlier_rosters.h"
#include "node/config/roster_file.h"
#include "node/daemon/round_cache.h"
#include "node/runtime/database/texts.h"

namespace decentd {
namespace {

constexpr std::chrono::seconds kRecoveryStepTime{5};
constexpr size_t kRecoveryStepBytes = 4 << 20;  // the votes of open rounds wait behind a write

}  // namespace

// One step through the list of one peer.
class RoundRecovery::Step {
 public:
  Step(RoundRecovery& recovery, const Roster& present, const PublicKey& peer,
       const std::vector<SeatRecord>& stored)
      : recovery_(recovery), environment_(recovery.environment_), present_(present), peer_(peer) {
    for (const std::string& file : EarlierRosterFiles(environment_.config.roster)) {
      const absl::StatusOr<Roster> roster = LoadRoster(file);
      if (roster.ok() && IsEarlierAndOwn(*roster)) trusted_.emplace(roster->cluster_id(), *roster);
    }
    for (const SeatRecord& seat : stored) Trust(seat.roster);
  }

  // After an error, the result still has the progress.
  absl::Status FetchSome(std::string after) {
    after.resize(ArchiveExchange::kPositionBytes);  // an empty cursor would end the list
    const auto positions = environment_.archives->List(peer_, after);
    if (!positions.ok()) return positions.status();
    const auto deadline = std::chrono::steady_clock::now() + kRecoveryStepTime;
    result_.cursor = absl::Base64Escape(after);
    std::vector<RoundId> postponed;
    size_t done = 0;
    while (done < positions->size()) {
      const std::string& position = (*positions)[done++];
      const RoundId round = round_cache::RoundAt(position);
      const absl::StatusOr<Need> need = FetchIfNeeded(round, Turn::kOnlyAlone);
      if (!need.ok()) return need.status();
      if (*need == Need::kPostponed) postponed.push_back(round);
      if (postponed.empty()) result_.cursor = absl::Base64Escape(position);
      const size_t bytes = std::max(bytes_, recovery_.fetched_.unstored_bytes());
      if (bytes >= kRecoveryStepBytes || std::chrono::steady_clock::now() >= deadline) break;
    }
    // The peers that were sending these rounds can be slow or faulty.
    for (const RoundId& round : postponed) {
      const absl::StatusOr<Need> need = FetchIfNeeded(round, Turn::kAlsoBesideOthers);
      if (!need.ok()) return need.status();
    }
    const bool is_end = done == positions->size() && done < ArchiveExchange::kMaxListed;
    result_.cursor = is_end ? "" : absl::Base64Escape((*positions)[done - 1]);
    return absl::OkStatus();
  }

  const RecoveryStep& result() const { return result_; }

 private:
  using Need = FetchedProofs::Need;
  using Turn = FetchedProofs::Turn;

  // Returns only the errors that end the step.
  absl::StatusOr<Need> FetchIfNeeded(const RoundId& round, Turn turn) {
    const std::stop_source superseded;
    const Need need = recovery_.fetched_.Begin(peer_, round, turn, superseded);
    if (need != Need::kFetch) return need;
    const absl::Cleanup end = [this] { recovery_.fetched_.End(peer_); };
    absl::Status status = Fetch(round, superseded.get_token());
    if (absl::IsDataLoss(status) || absl::IsInvalidArgument(status)) {
      ++result_.rejected;
      result_.rejection = Concat(ShortName(round), ": ", OneLine(MessageOf(status), 300));
      return need;
    }
    // NOT_FOUND: the peer has discarded the round meanwhile.
    if (status.ok() || absl::IsNotFound(status) || superseded.stop_requested()) return need;
    return status;
  }

  absl::Status Fetch(const RoundId& round, const std::stop_token& superseded) {
    int nodes = 0;
    for (const auto& [cluster_id, roster] : trusted_) nodes = std::max(nodes, roster.n());
    const auto bytes =
        environment_.archives->Fetch(peer_, round, limits::MaxBundleBytes(nodes), superseded);
    if (!bytes.ok()) return bytes.status();
    bytes_ += bytes->size();
    absl::StatusOr<CheckedBundle> proof = VerifyBundle(*bytes, /*trusted=*/nullptr);
    if (!proof.ok()) return proof.status();
    if (proof->round != round) return InvalidArgument("the proof belongs to another round");
    if (absl::Status trusted = TrustRosterOf(*proof); !trusted.ok()) return trusted;
    const Roster& roster = trusted_.at(proof->roster.cluster_id());
    if (recovery_.fetched_.Add(roster, *std::move(proof))) ++result_.recovered;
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
    Trust(roster);
    return absl::OkStatus();
  }

  // A read-only folder does not stop the recovery, because the node itself needs no such file.
  void Trust(const Roster& roster) {
    const bool is_new = trusted_.emplace(roster.cluster_id(), roster).second;
    if (!is_new || !IsEarlierAndOwn(roster)) return;
    const MutexLock lock(recovery_.mutex_);
    // One unreadable file would stop each client of the folder.
    absl::Status status = ParseRoster(RenderRoster(roster), "the roster").status();
    if (status.ok()) status = KeepEarlierRoster(environment_.config.roster, roster);
    if (status.ok()) return;
    environment_.logger->warn("cannot keep {} for clients: {}", Named(roster), MessageOf(status));
  }

  RoundRecovery& recovery_;
  const SeatEnvironment& environment_;
  const Roster& present_;
  const PublicKey peer_;
  std::map<Digest, Roster> trusted_;  // by cluster_id
  size_t bytes_ = 0;
  RecoveryStep result_;
};

absl::StatusOr<RecoveryStep> RoundRecovery::RunStep(const std::string& peer,
                                                    const std::string& cursor) {
  std::string after;
  if (!absl::Base64Unescape(cursor, &after)) {
    return InvalidArgument("expected the cursor of the previous reply");
  }
  const Roster present = seats_.present();
  const std::optional<NodeIndex> index = present.FindName(peer);
  if (!index) return InvalidArgument("the roster has no member '", OneLine(peer, 80), "'");
  const PublicKey& key = present.node(*index).key;
  const std::lock_guard turn(TurnWith(key));
  const absl::StatusOr<std::vector<SeatRecord>> stored = fetched_.ReadSeats();
  if (!stored.ok()) return stored.status();

  Step step(*this, present, key, *stored);
  const absl::Status fetched = step.FetchSome(std::move(after));
  if (absl::Status status = fetched_.StoreAll(); !status.ok()) return status;
  if (step.result().recovered > 0) {
    environment_.logger->info("recovered {} rounds from {}", step.result().recovered, peer);
  } else if (!fetched.ok()) {  // after progress, the next step tries again
    return absl::FailedPreconditionError(fetched.message());
  }
  return step.result();
}

std::mutex& RoundRecovery::TurnWith(const PublicKey& peer) {
  const MutexLock lock(mutex_);
  return turns_[peer];
}

}  // namespace decentd
