// Fetches, verifies and stores the finished rounds that a peer has and this node lacks.
//
// A faulty peer can invent a roster of its own keys and this node's key, with valid proofs. An
// unknown roster therefore counts only if an honest member has signed a decision under it: this
// node, or one of f + 1 present members. An honest node signs only under a roster that its
// operator has adopted.
#pragma once

#include <string>

#include "absl/status/statusor.h"
#include "node/council/recovery_step.h"
#include "node/daemon/seats.h"

namespace decentd {

// Continues after `cursor`, which is empty in the first step. Also writes the missing files of
// earlier rosters, with which clients verify the rounds. FAILED_PRECONDITION if the peer fails.
// REQUIRES: the environment has `archives`, and only one step runs at a time.
absl::StatusOr<RecoveryStep> RecoverRounds(const SeatEnvironment& environment, Seats& seats,
                                           const std::string& peer, const std::string& cursor);

}  // namespace decentd
