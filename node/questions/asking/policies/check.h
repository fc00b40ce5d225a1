// "decent-check" gives a second opinion on a conversation's last answer. The members answer the
// question without seeing this text. Then they judge it among their own answers, as in a second
// pass (node/core/second_pass.h). node/questions/report/check_report derives the outcome. Pure,
// thread-safe.
#pragma once

#include "absl/status/status.h"
#include "node/core/roster.h"
#include "node/core/second_pass.h"
#include "node/questions/asking/inquiry.h"

namespace decentd {

// Turns a conversation into the check of its last answer. Later messages only trigger the check,
// and are dropped. An error is INVALID_ARGUMENT, and leaves the request unusable.
absl::Status AskToCheck(InquiryRequest& request);

// INVALID_ARGUMENT if too few members would answer or judge. Call it after the choice.
absl::Status CheckHasEnoughMembers(const Roster& roster, const Query& query);

}  // namespace decentd
