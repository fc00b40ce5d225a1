// Asks the council of a drill one question, and waits for the decision or the timeout.
#pragma once

#include <functional>
#include <string>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "crypto/ed25519_signer.h"
#include "tools/decentctl/operate/drill/attack.h"
#include "tools/decentctl/operate/drill/faulty_nodes.h"
#include "tools/decentctl/operate/drill/scratch_council.h"

namespace decentd::drill {

struct Asking {
  Attack attack;
  std::string question, lie;
  absl::Duration timeout;  // of the round
  std::function<void(const std::string& waits_for)> still_waiting;  // every 10 s
  Interrupted interrupted;
};

// Asks an honest node, and compares the verified decisions of all honest nodes. For kMerge, it does
// so for both passes, and describes the reply that the client receives. A failed round and
// a timeout are results, not errors. CANCELLED if interrupted, UNAVAILABLE if a daemon has ended,
// INTERNAL if an honest node sends an invalid proof.
absl::StatusOr<DrillRound> AskRound(ScratchCouncil& council, const Ed25519Identity& client,
                                    const Asking& asking);

}  // namespace decentd::drill
