// The findings in the proof of a review, and their JSON (API.md). Pure, thread-safe.
#pragma once

#include "node/core/review.h"
#include "node/proof/verify.h"
#include "node/questions/report/json.h"

namespace decentd {

FindingList FindingsOf(const CheckedBundle& proof);

// `with_texts` adds each member's words, and the judges' points and reasons.
Json FindingsJson(const FindingList& list, bool with_texts);
Json ReviewersJson(const FindingList& list);

}  // namespace decentd
