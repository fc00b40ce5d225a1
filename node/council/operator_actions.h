// The operator's requests to a running node (API.md, "The operator's socket").
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "node/council/compaction.h"
#include "node/council/council.h"
#include "node/council/deletion.h"
#include "node/council/recovery_step.h"
#include "node/council/roster_proposal.h"

namespace decentd {

// The reason in the reply of GET /readyz after SIGTERM.
inline constexpr char kStoppingReason[] = "the node stops";
// The file in a backup that lists its files, and the secrets that it lacks.
inline constexpr char kBackupManifest[] = "backup.json";

// Called on any thread. They may take minutes.
struct OperatorActions {
  // To debug, info, warn or error. Returns the previous level.
  std::function<absl::StatusOr<std::string>(const std::string& level)> set_log_level;
  // Copies the database and the node's files into a new directory. Returns the database's bytes.
  std::function<absl::StatusOr<uint64_t>(const std::string& directory)> backup;
  std::function<absl::StatusOr<Compaction>()> compact;
  // `text`: a roster as in roster.yaml.
  std::function<absl::StatusOr<RosterStatus>(const std::string& text)> adopt_roster;
  // `now`: abandon its open rounds. `anyway`: even if too few nodes serve the new roster.
  std::function<absl::StatusOr<RosterStatus>(bool now, bool anyway)> retire_roster;
  // `line`: the roster. `base`: the id of the roster that it changes. Replaces this node's proposal.
  std::function<absl::StatusOr<RosterProposal>(const std::string& line, const std::string& base)>
      propose_roster{};
  std::function<absl::Status()> withdraw_proposal{};
  // NOT_FOUND for an unknown id. RESOURCE_EXHAUSTED until the previous change has finished.
  std::function<absl::StatusOr<RosterProposal>(const std::string& id_or_line)> approve_roster{};
  std::function<absl::Status(const std::vector<std::string>& addresses)> set_addresses{};
  // For all clients. Does not wait for the disk.
  std::function<std::vector<RosterProposal>()> proposals{};
  // Reads the keys and limits again. After an error, the previous ones apply. Returns the changed
  // settings that need a restart.
  std::function<absl::StatusOr<std::vector<std::string>>()> reload{};
  // Fetches some of the finished rounds that the node lacks. FAILED_PRECONDITION if the peer fails.
  std::function<absl::StatusOr<RecoveryStep>(const std::string& peer, const std::string& cursor)>
      recover_rounds{};
  // The same from a backup or a former data directory.
  std::function<absl::StatusOr<RecoveryStep>(const std::string& folder, const std::string& cursor)>
      recover_from_folder{};
  DeletionActions deletion{};
};

// The operator's socket in this data directory. INVALID_ARGUMENT if its path is too long for a
// socket.
absl::StatusOr<std::string> OperatorSocket(const std::string& data_directory);

}  // namespace decentd
