#include "node/daemon/operator_actions.h"

#include <functional>
#include <utility>

#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "node/base/text/text.h"
#include "node/config/roster_file.h"
#include "node/daemon/backup_files.h"
#include "node/daemon/folder_recovery.h"
#include "node/daemon/logging.h"
#include "node/daemon/round_recovery.h"
#include "node/daemon/spending_setup.h"
#include "node/runtime/database/binding.h"
#include "node/spending/folder_ledger.h"
#include "node/spending/spending.h"

namespace decentd {
namespace {

// The ledger comes second, so it has the estimate of each open round in the copied database.
// Likewise, the files then have the roster of each copied round.
absl::StatusOr<uint64_t> WriteBackup(DiskStore& store, const SeatEnvironment& environment,
                                     const std::string& config_file, const std::string& directory) {
  absl::StatusOr<uint64_t> bytes = store.CopyTo(directory, CopyMark(absl::ToUnixMillis(absl::Now())));
  if (!bytes.ok()) return bytes;
  spending::FolderLedger copy(LedgerFolderIn(directory));
  absl::Status copied = MergeLedger(environment.spending->ledger(), copy);
  if (copied.ok()) copied = BackUpNodeFiles(config_file, environment.config, directory);
  if (copied.ok()) return bytes;
  return absl::InternalError(Concat(
      directory, " has the database, but not the whole ledger and all files: ", MessageOf(copied)));
}

}  // namespace

OperatorActions MakeOperatorActions(const SeatEnvironment& environment,
                                    const std::string& config_file, Seats& seats,
                                    RosterChanges& changes, DiskStore& store, Reloader& reloader) {
  const std::shared_ptr<spdlog::logger> logger = environment.logger;
  OperatorActions actions;
  actions.set_log_level = [logger](const std::string& level) -> absl::StatusOr<std::string> {
    const std::string before = LevelOf(*logger);
    if (absl::Status status = SetLevel(*logger, level); !status.ok()) return status;
    logger->info("log level changed from {} to {}", before, level);
    return before;
  };
  actions.backup = [&store, &environment, config_file, logger](const std::string& directory) {
    const absl::StatusOr<uint64_t> bytes = WriteBackup(store, environment, config_file, directory);
    if (bytes.ok()) {
      logger->info("copied the database to {} ({} bytes)", directory, *bytes);
    } else {
      logger->warn("cannot copy the database: {}", std::string(bytes.status().message()));
    }
    return bytes;
  };
  actions.compact = [&store, &seats, logger]() -> absl::StatusOr<Compaction> {
    const uint64_t before = store.ApproximateBytes();
    // Also after an error, the compaction can free the space of earlier deletions.
    const absl::StatusOr<uint64_t> unexpired = seats.ApplyRetention();
    if (absl::Status status = store.Compact(); !status.ok()) return status;
    const uint64_t after = store.ApproximateBytes();
    logger->info("compacted the database from {} to {} bytes", before, after);
    return Compaction{before, after, unexpired.value_or(0), MessageOf(unexpired.status())};
  };
  actions.adopt_roster = [&changes](const std::string& text) -> absl::StatusOr<RosterStatus> {
    const absl::StatusOr<Roster> roster = ParseRoster(text, "the roster");
    if (!roster.ok()) return roster.status();
    return changes.Adopt(*roster);
  };
  actions.retire_roster = [&seats](bool now, bool anyway) { return seats.Retire(now, anyway); };
  actions.propose_roster = std::bind_front(&RosterChanges::Propose, &changes);
  actions.withdraw_proposal = std::bind_front(&RosterChanges::Withdraw, &changes);
  actions.approve_roster = std::bind_front(&RosterChanges::Approve, &changes);
  actions.set_addresses = std::bind_front(&RosterChanges::SetAddresses, &changes);
  actions.proposals = std::bind_front(&RosterChanges::Proposals, &changes);
  actions.reload = std::bind_front(&Reloader::Reload, &reloader);
  actions.recover_rounds = std::bind_front(&RoundRecovery::RunStep,
                                           std::make_shared<RoundRecovery>(environment, seats));
  actions.recover_from_folder =
      std::bind_front(&RecoverFromFolder, std::cref(environment), std::ref(seats));
  return actions;
}

}  // namespace decentd
