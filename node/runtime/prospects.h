// Predicts the end of an open round's present phase, from the payloads that this node has received.
// The replica uses the predictions to stop a useless model call, and to report a failure early.
//
// For example, a phase needs two answers of three members. If two have answered, the others suffice
// for the third. If one has abstained and one is offline, the phase has a shortfall.
//
// Nodes can predict differently, so predictions affect only waits and costs, and no result. Pure.
#pragma once

#include "node/core/round.h"
#include "node/council/council.h"

namespace decentd {

// Whether this node's model is still working, and the present phase can do without it.
bool OthersSuffice(const Round& round);

// With fewer answers, the round fails, or misses the client's minimum of confidence.
int FewestUsefulAnswers(const Round& round);

// Whether the client demands the level high, which the present answers cannot reach, and the
// missing ones still can.
bool MinimumNeedsMoreAnswers(const Round& round);

// Why the present phase cannot reach its minimum, unless an `absent` member returns.
Obstacle ShortfallOf(const Round& round, const NodeSet& absent);

}  // namespace decentd
