// The members that have received the code of a clone (ADR 26). Its working trees share them.
#pragma once

#include <optional>

#include "absl/status/statusor.h"
#include "tools/decentctl/asking/receivers.h"
#include "tools/decentctl/base/online_setup.h"
#include "tools/decentctl/review/git.h"

namespace decentd::review {

// No value before the clone's first review. A damaged record has no members. An error of the
// council, if only its proofs can tell.
absl::StatusOr<std::optional<JobAudience>> LoadReceivers(const Git& git, const OnlineSetup& setup);

absl::Status StoreReceivers(const Git& git, const JobAudience& audience);

// Makes the members of the options receivers of the clone, without a review.
enum class OtherMembers { kStay, kDeclined };
absl::Status ChooseReceivers(const Git& git, const OnlineOptions& options,
                             const std::vector<std::string>& members, OtherMembers others);

}  // namespace decentd::review
