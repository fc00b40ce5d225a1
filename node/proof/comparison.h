// Which members of a round stand against a result that most others share (SPEC.md, section 8).
// Pure.
#pragma once

#include "node/core/aggregate.h"
#include "node/core/roster.h"

namespace decentd::members {

// Invariant: the sets are disjoint. The round does not count for any other member.
struct Comparison {
  NodeSet agreeing{}, outvoted{};
};

// The winner does not matter, because a lie can win. `roster` has the round's panels.
Comparison CompareResults(const Roster& roster, const AggregateInput& input);

}  // namespace decentd::members
