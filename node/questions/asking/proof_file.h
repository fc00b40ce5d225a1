// The proof of a question as one file: a bundle, or the bundles of both passes of decent-merge one
// after the other (MERGE.md). Pure, thread-safe.
#pragma once

#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "node/questions/asking/inquiry.h"

namespace decentd {

std::string ProofFileOf(const InquiryResult& result);

// As VerifyBundleOrLocal. Two bundles must also pass the check `parent`.
absl::StatusOr<InquiryResult> VerifyProofFile(std::string_view bytes, const Roster* trusted);

// Runs the check `parent`. The result's proof is the round whose reply the client receives.
absl::StatusOr<InquiryResult> JoinPasses(CheckedBundle first, CheckedBundle second);

InquiryResult ResultOfOneRound(CheckedBundle round);

}  // namespace decentd
