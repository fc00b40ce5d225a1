// The reply of a review, which the verdict signs (SPEC.md, "The signed text of a review"). Its
// bytes are frozen: any change invalidates stored proofs, and splits a council of two releases.
// Displays use node/questions/report/review_words.h instead.
#pragma once

#include <string>

#include "node/core/review.h"

namespace decentd {

std::string SignedReviewText(const FindingList& list);

}  // namespace decentd
