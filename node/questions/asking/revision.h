// A revision is the second pass of decent-merge for a round that has ended earlier (MERGE.md).
// Pure, thread-safe.
#pragma once

#include "absl/status/status.h"
#include "node/questions/asking/inquiry.h"

namespace decentd {

// Whether a client should offer to revise this round if judges object to its winner.
bool IsWorthRevising(const CheckedBundle& round);

// Turns the request into the revision of `round`. It keeps its cost limits, and the higher of both
// minimums. `roster`: the present one. An error is INVALID_ARGUMENT, and names the cause.
absl::Status Revise(SharedProof round, const Roster& roster, InquiryRequest& request);

}  // namespace decentd
