// Whether a round would have ended differently without one member. Pure, thread-safe. REQUIRES of
// all functions: the round is decided.
#pragma once

#include <cstddef>

#include "node/proof/verify.h"

namespace decentd::members {

// Whether the answer has the winner's result, also in other words. Its author does not matter.
bool HasWinningResult(const AggregateResult& result, size_t answer);

// Whether the sheet gives this answer or an equal one fewer points than min_call_score.
bool ObjectsTo(const Roster& roster, const AggregateInput& input, const AggregateSheet& sheet,
               size_t answer);

// The members without whose answer and sheet another result wins under the round's rule, or the
// delivery differs. One answer and one sheet suffice: a council without the member would have lower
// minimums, or would wait for another judge.
NodeSet DecisiveAmong(const CheckedBundle& proof, const NodeSet& members);

}  // namespace decentd::members
