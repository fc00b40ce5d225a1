// Copies the finished rounds that this node lacks from one of its backups or former databases. No
// peer has a local round, so only this restores one.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "node/council/recovery_step.h"
#include "node/daemon/seats.h"

namespace decentd {

// Continues after `cursor`, which is empty in the first step. Verifies each proof, and changes no
// file in `folder`. FAILED_PRECONDITION if the folder has no readable database. Thread-safe.
absl::StatusOr<RecoveryStep> RecoverFromFolder(const SeatEnvironment& environment, Seats& seats,
                                               const std::string& folder,
                                               const std::string& cursor);

}  // namespace decentd
