// The members that have received the code of a clone (ADR 26). Its working trees share them.
#pragma once

#include <optional>

#include "absl/status/statusor.h"
#include "node/council/audience.h"
#include "tools/decentctl/asking/query_options.h"
#include "tools/decentctl/base/online_setup.h"
#include "tools/decentctl/review/git.h"

namespace decentd::review {

// No value before the clone's first review. A damaged record has no members. An error of the
// council, if only its proofs can tell.
absl::StatusOr<std::optional<Audience>> LoadReceivers(const Git& git, const OnlineSetup& setup);

absl::Status StoreReceivers(const Git& git, const Audience& audience);

// For a review without a change. The user can run it only to follow the hook's advice on --members.
void AddChosenReceivers(const Git& git, const AskOptions& options);

}  // namespace decentd::review
