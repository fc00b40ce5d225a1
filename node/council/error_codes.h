// Codes of the API's errors on which the node's own clients act.
#pragma once

#include "absl/status/status.h"
#include "absl/strings/match.h"

namespace decentd {

// Also the code of a round's Obstacle while the node cannot write. The other nodes can continue.
inline constexpr char kNodeUnavailable[] = "node_unavailable";
// The API key's open questions could use the rest of its budget.
inline constexpr char kBudgetReserved[] = "budget_reserved";
// The end of the message of a NOT_FOUND for a round that was deleted on request.
inline constexpr char kWasDeleted[] = " was deleted";
inline bool ReportsDeletion(const absl::Status& status) {
  return absl::IsNotFound(status) && absl::EndsWith(status.message(), kWasDeleted);
}

// The payload of a submission's error if the node still has the question, and can start its round.
inline constexpr char kRoundCanStillStart[] = "decentd/round_can_still_start";

}  // namespace decentd
