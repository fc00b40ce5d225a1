#include "node/daemon/folder_recovery.h"

#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "node/base/text/text.h"
#include "node/config/earlier_rosters.h"
#include "node/daemon/lost_seats.h"
#include "node/runtime/database/keys.h"
#include "node/runtime/database/texts.h"
#include "storage/rocksdb_peek.h"

namespace decentd {
namespace {

constexpr size_t kFolderStepRounds = 1'000;
constexpr size_t kFolderStepBytes = 4 << 20;  // the votes of open rounds wait behind a write

// The council's rounds or the local rounds of one roster in the folder.
struct FolderShelf {
  Roster roster;
  std::string keyspace;
  bool local = false;

  std::string FirstKey() const { return Concat(keyspace, keys::kSummary); }
};

// In the order of their keys, so that the last key of a step is its cursor.
std::vector<FolderShelf> ShelvesOf(const std::vector<SeatRecord>& records) {
  std::vector<FolderShelf> shelves;
  for (const SeatRecord& one : records) {
    shelves.push_back({one.roster, one.keyspace, false});
    shelves.push_back({one.roster, seat_table::TwinKeyspaceOf(one.keyspace), true});
  }
  std::ranges::sort(shelves, {}, &FolderShelf::FirstKey);
  return shelves;
}

// Reads some rounds of one shelf, and stores them.
class FolderStep {
 public:
  FolderStep(const SeatEnvironment& environment, Seats& seats, Store& folder, FolderShelf shelf)
      : environment_(environment),
        seats_(seats),
        folder_(folder),
        shelf_(std::move(shelf)),
        rounds_(folder, shelf_.keyspace) {}

  // The result has no cursor if the shelf has no key after this one.
  absl::StatusOr<RecoveryStep> Run(const std::string& after) {
    const std::string first = shelf_.FirstKey();
    size_t visited = 0;
    const auto visit = [&](std::string_view key, std::string_view /*summary*/) {
      result_.cursor = absl::Base64Escape(std::string(key));
      if (const auto round = keys::RoundOf(key.substr(shelf_.keyspace.size()))) Read(*round);
      return ++visited < kFolderStepRounds && bytes_ < kFolderStepBytes;
    };
    const absl::Status read =
        folder_.Scan(std::max(first, after + '\0'), PrefixEnd(first), false, visit);
    if (absl::Status stored = StoreAll(); !stored.ok()) return stored;
    if (read.ok()) return result_;
    // The other shelves can be intact.
    Reject("a round of " + Named(shelf_.roster), read);
    result_.cursor = absl::Base64Escape(PrefixEnd(first));
    return result_;
  }

 private:
  void Read(const RoundId& round) {
    if (HasProof(round)) return;
    absl::StatusOr<CheckedBundle> proof = Verify(round);
    if (!proof.ok()) return Reject(ShortName(round), proof.status());
    bytes_ += proof->bytes.size();
    proofs_.push_back(*std::move(proof));
  }

  bool HasProof(const RoundId& round) const {
    return seats_.GetRound(round).value_or(RoundSummary{}).bundle_bytes > 0;
  }

  absl::StatusOr<CheckedBundle> Verify(const RoundId& round) const {
    if (!IsRosterOfThisCouncil()) {
      return InvalidArgument(Named(shelf_.roster), " is not an earlier roster of this node");
    }
    const absl::StatusOr<std::string> bytes = archive::ReadBundle(rounds_, round);
    if (!bytes.ok()) return bytes.status();
    absl::StatusOr<CheckedBundle> proof = VerifyBundleOrLocal(*bytes, &shelf_.roster);
    if (!proof.ok()) return proof;
    if (proof->round != round || proof->query.local != shelf_.local) {
      return InvalidArgument("the stored proof belongs to another round");
    }
    if (shelf_.local && proof->roster.only_voter() != seats_.SelfIn(shelf_.roster)) {
      return InvalidArgument("it is a local round of another member");
    }
    return proof;
  }

  // A retired roster of a later epoch would keep the operator from approving this epoch.
  bool IsRosterOfThisCouncil() const {
    const auto is_same = [&](const SeatRecord& one) {
      return one.roster.cluster_id() == shelf_.roster.cluster_id();
    };
    if (std::ranges::any_of(adopted_, is_same)) return true;
    return shelf_.roster.epoch() < present_.epoch() && seats_.SelfIn(shelf_.roster).has_value();
  }

  absl::Status StoreAll() {
    if (proofs_.empty()) return absl::OkStatus();
    // Clients need this file to verify the rounds. The node does not, so it may be read-only.
    if (shelf_.roster.epoch() < present_.epoch()) {
      const absl::Status kept = KeepEarlierRoster(environment_.config.roster, shelf_.roster);
      if (!kept.ok()) environment_.logger->warn("{}", MessageOf(kept));
    }
    std::vector<RoundId> read;
    read.reserve(proofs_.size());
    for (const CheckedBundle& proof : proofs_) read.push_back(proof.round);
    const absl::Status status = seats_.Import(shelf_.roster, std::move(proofs_));
    // A round that the node has discarded or deleted does not return.
    result_.recovered =
        std::ranges::count_if(read, [&](const RoundId& one) { return HasProof(one); });
    return status;
  }

  void Reject(const std::string& subject, const absl::Status& why) {
    ++result_.rejected;
    result_.rejection = Concat(subject, ": ", OneLine(MessageOf(why), 300));
  }

  const SeatEnvironment& environment_;
  Seats& seats_;
  Store& folder_;
  const FolderShelf shelf_;
  const Keyspace rounds_;
  const Roster present_ = seats_.present();
  const std::vector<SeatRecord> adopted_ = seats_.Records();
  std::vector<CheckedBundle> proofs_;
  size_t bytes_ = 0;
  RecoveryStep result_;
};

}  // namespace

absl::StatusOr<RecoveryStep> RecoverFromFolder(const SeatEnvironment& environment, Seats& seats,
                                               const std::string& folder,
                                               const std::string& cursor) {
  std::string after;
  if (!absl::Base64Unescape(cursor, &after)) {
    return InvalidArgument("expected the cursor of the previous reply");
  }
  if (access((std::filesystem::path(folder) / "CURRENT").c_str(), R_OK) != 0) {
    return absl::FailedPreconditionError(
        Concat("the node finds no readable database in ", folder,
               "; expected a backup or a data directory that belongs to the node's user"));
  }
  if (std::error_code ignored;
      std::filesystem::equivalent(folder, environment.config.data_directory, ignored)) {
    return absl::FailedPreconditionError("it is the node's present data directory");
  }
  const absl::StatusOr<std::unique_ptr<Store>> store = OpenRocksDbForReading(folder);
  if (!store.ok()) return absl::FailedPreconditionError(store.status().message());
  const absl::StatusOr<std::vector<SeatRecord>> records = seat_table::Read(**store);
  if (!records.ok()) return absl::FailedPreconditionError(records.status().message());
  const absl::Status own =
      CheckOwnDatabase(**store, environment.identity.public_key(), environment.config.name);
  if (!own.ok()) return own;
  for (FolderShelf& shelf : ShelvesOf(*records)) {
    absl::StatusOr<RecoveryStep> step =
        FolderStep(environment, seats, **store, std::move(shelf)).Run(after);
    if (!step.ok() || !step->cursor.empty()) return step;
  }
  return RecoveryStep{};
}

}  // namespace decentd
