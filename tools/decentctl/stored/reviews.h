// Release 0.6 has recorded the rounds of its reviews without their clone, their receivers and their
// open findings. These functions recover them from the rounds' proofs.
#pragma once

#include <optional>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/decentctl/asking/receivers.h"
#include "tools/decentctl/base/online_setup.h"
#include "tools/decentctl/review/git.h"
#include "tools/decentctl/review/open_findings.h"

namespace decentd::review {

// The receivers of the rounds that have read this clone's code. If no such code is left, the newest
// round with one of the clone's paths counts: a wrong guess only causes a question.
absl::StatusOr<std::optional<JobAudience>> ReceiversInProofs(const Git& git,
                                                             const OnlineSetup& setup);

// The findings in pieces which the change still has.
std::vector<Finding> FindingsInProofs(const Division& division, const ProofSource& fetch);

}  // namespace decentd::review
